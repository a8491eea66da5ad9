// Cleave's client for Table Store: client.js IP PORT INTERFACE
//
// Each request is sent once. Tables are made when the first write needs them.
'use strict';

const readline = require('readline');
const TableStore = require('tablestore');
const {codeOf, connect, isBusy} = require('./connect');
const orders = require('./orders');

const [ip, port, type] = process.argv.slice(2);
const client = connect(ip, port);
const REGISTERS = 'registers';  // a name, and a value in JSON

const registerKey = (name) => [{name}];
const {Condition, ComparatorType, RowExistenceExpectation, SingleColumnCondition} = TableStore;

function setRegister(key, value, condition) {
  return client.updateRow({tableName: REGISTERS, primaryKey: registerKey(key), condition,
                           updateOfAttributeColumns: [{PUT: [{value: JSON.stringify(value)}]}]});
}

async function getRegister(key) {
  const {row} = await client.getRow({tableName: REGISTERS, primaryKey: registerKey(key)});
  return row.attributes ? JSON.parse(row.attributes[0].columnValue) : null;
}

/** The condition that a register still has this value. */
function holds(value) {
  if (value === null) return new Condition(RowExistenceExpectation.EXPECT_NOT_EXIST, null);
  const text = JSON.stringify(value);
  return new Condition(RowExistenceExpectation.EXPECT_EXIST,
                       new SingleColumnCondition('value', text, ComparatorType.EQUAL, false));
}

const registers = {
  create: () => orders.createTable(client, REGISTERS, [{name: 'name', type: 'STRING'}]),
  absent: null,
  read: async (key) => ({type: 'ok', value: await getRegister(key)}),
  write: async (key, value) => {
    await setRegister(key, value, orders.always());
    return {type: 'ok'};
  },
  cas: async (key, [old, value]) => {
    const observed = await getRegister(key);
    if (observed !== old) return {type: 'fail', error: 'mismatch', observed};
    await setRegister(key, value, holds(old));
    return {type: 'ok'};
  },
};

/** Only the orders of the shop are kept here. */
const ELSEWHERE = {payments: null, tickets: null, products: null};

async function scan() {
  const rows = [...await orders.readOrders(client)].flat();
  return {type: 'ok', value: {[orders.TABLE]: rows, ...ELSEWHERE}};
}

const rows = {
  create: () => orders.createOrders(client),
  absent: ELSEWHERE,
  scan,
  watch: scan,
  write: async (id, version) => {
    const {type: _, ...row} = version === null
      ? orders.deleteOrder(id)
      : orders.putOrder({id, version, time: Date.now() * 1000});
    await client[version === null ? 'deleteRow' : 'putRow']({tableName: orders.TABLE, ...row});
    return {type: 'ok'};
  },
};

const functions = {register: registers, rows}[type];

function failure(error) {
  const code = codeOf(error), text = code || error.message;
  if (code === 'OTSConditionCheckFail') return {type: 'fail', error: 'conflict', text};
  if (isBusy(error)) return {type: 'fail', error: 'temporarily-unavailable', text};
  if (code && error.code < 500) return {type: 'fail', error: 'abort', text};
  if (/ECONNREFUSED/.test(text)) return {type: 'fail', error: 'connection-refused', text};
  if (/EHOSTUNREACH|ENETUNREACH/.test(text)) return {type: 'fail', error: 'unreachable', text};
  if (error.code === 'TimeoutError') return {type: 'info', error: 'timeout', text};
  if (error.code === 'NetworkingError') return {type: 'info', error: 'connection-closed', text};
  return {type: 'info', error: 'crash', text};
}

async function answer({f, key, value}) {
  try {
    return await functions[f](key, value);
  } catch (error) {
    if (codeOf(error) !== 'OTSObjectNotExist') return failure(error);
  }
  if (!['write', 'cas'].includes(f)) return {type: 'ok', value: functions.absent};
  try {
    await functions.create();
    return await functions[f](key, value);
  } catch (error) {
    return failure(error);
  }
}

async function main() {
  for await (const line of readline.createInterface({input: process.stdin})) {
    const request = JSON.parse(line);
    // Earlier than Cleave's own deadline, because Cleave replaces a client that answers late.
    client.config.httpOptions.timeout = 0.8 * request.timeout_ms;
    console.log(JSON.stringify({id: request.id, ...await answer(request)}));
  }
  process.exit();
}

main();
