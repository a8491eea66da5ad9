// Cleave's client for Table Store: client.js IP PORT INTERFACE
//
// Each request is sent once. Tables are made when the first write needs them.
'use strict';

const {Fail, millisecondsLeft, serve} = require('cleave_client');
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
  read: getRegister,
  write: (key, value) => setRegister(key, value, orders.always()),
  cas: async (key, [old, value]) => {
    const observed = await getRegister(key);
    if (observed !== old) throw new Fail('mismatch', {observed});
    await setRegister(key, value, holds(old));
  },
};

/** Only the orders of the shop are kept here. */
const ELSEWHERE = {payments: null, tickets: null, products: null};

async function scan() {
  const rows = [...await orders.readOrders(client)].flat();
  return {[orders.TABLE]: rows, ...ELSEWHERE};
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
  },
};

const functions = {register: registers, rows}[type];

function definite(error) {
  const code = codeOf(error), text = code || error.message;
  if (code === 'OTSConditionCheckFail') return 'conflict';
  if (isBusy(error)) return 'temporarily-unavailable';
  if (code && error.code < 500) return 'abort';
  if (/ECONNREFUSED/.test(text)) return 'connection-refused';
  if (/EHOSTUNREACH|ENETUNREACH/.test(text)) return 'unreachable';
}

const withTable = (f) => async (key, value) => {
  client.config.httpOptions.timeout = millisecondsLeft();
  try {
    return await functions[f](key, value);
  } catch (error) {
    if (codeOf(error) !== 'OTSObjectNotExist') throw error;
  }
  if (!['write', 'cas'].includes(f)) return functions.absent;
  await functions.create();
  return functions[f](key, value);
};

serve(() => Object.fromEntries(Object.keys(functions).map((f) => [f, withTable(f)])), definite);
