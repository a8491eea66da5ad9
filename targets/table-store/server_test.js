// Tests the local server with the official SDK, which has its own code for everything on the wire:
// node --test server_test.js
'use strict';

const assert = require('assert');
const {spawn} = require('child_process');
const fs = require('fs');
const os = require('os');
const path = require('path');
const readline = require('readline');
const {after, before, test} = require('node:test');
const TableStore = require('tablestore');
const {codeOf, connect, LOCAL} = require('./connect');
const orders = require('./orders');
const {sleep} = require('./patience');

const {ComparatorType, Condition, Long, RowExistenceExpectation: Expect} = TableStore;
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'table-store-'));
const file = path.join(folder, 'tables.log');
let server, port, client;

async function start() {
  const program = path.join(__dirname, 'server.js');
  server = spawn(process.execPath, [program, '127.0.0.1', '0', file],
                 {stdio: ['ignore', 'pipe', 'inherit']});
  for await (const line of readline.createInterface({input: server.stdout})) {
    port = Number(line.split(' ')[1]);
    break;
  }
  client = connect('127.0.0.1', port);
}

async function kill() {
  const ended = new Promise((resolve) => server.once('exit', resolve));
  server.kill('SIGKILL');
  await ended;
}

before(async () => {
  await start();
  await orders.createOrders(client);
});
after(async () => {
  await kill();
  fs.rmSync(folder, {recursive: true});
});

const put = (id, columns, condition = orders.always()) => client.putRow({
  tableName: orders.TABLE, primaryKey: [{id: Long.fromNumber(id)}], attributeColumns: columns,
  condition});
const get = async (id) => (await client.getRow({
  tableName: orders.TABLE, primaryKey: [{id: Long.fromNumber(id)}]})).row;
const refused = (request, code) =>
  assert.rejects(request, (error) => assert.strictEqual(codeOf(error), code) === undefined);
const order = (id, version) => orders.putOrder({id, version, time: 1});

test('a row comes back with the values that were written', async () => {
  await put(-7, [{text: 'naïve \0 text'}, {number: Long.fromString('-9007199254740993')},
                 {double: -0.5}, {flag: true}, {bytes: Buffer.from([0, 255])}]);
  const {primaryKey, attributes} = await get(-7);
  assert.strictEqual(primaryKey[0].value.toNumber(), -7);
  const values = attributes.map(({columnValue: value}) =>
    (typeof value === 'object' && !Buffer.isBuffer(value) ? value.toString() : value));
  assert.deepStrictEqual(
    values, ['naïve \0 text', '-9007199254740993', -0.5, true, Buffer.from([0, 255])]);
});

test('a condition decides whether a write happens', async () => {
  const exists = new Condition(Expect.EXPECT_EXIST, null);
  await refused(put(1, [{a: 'x'}], exists), 'OTSConditionCheckFail');
  assert.deepStrictEqual(await get(1), {});
  await put(1, [{a: 'x'}], new Condition(Expect.EXPECT_NOT_EXIST, null));
  await refused(put(1, [{a: 'y'}], new Condition(Expect.EXPECT_NOT_EXIST, null)),
                'OTSConditionCheckFail');
  const is = (value) =>
    new TableStore.SingleColumnCondition('a', value, ComparatorType.EQUAL, false);
  const either = new TableStore.CompositeCondition(TableStore.LogicalOperator.OR);
  either.addSubCondition(is('v'));
  either.addSubCondition(is('x'));
  await put(1, [{a: 'z'}], new Condition(Expect.EXPECT_EXIST, either));
  await refused(put(1, [{a: 'w'}], new Condition(Expect.IGNORE, either)), 'OTSConditionCheckFail');
  assert.strictEqual((await get(1)).attributes[0].columnValue, 'z');
});

test('an update keeps the other columns, and a row without columns is gone', async () => {
  const update = (changes) => client.updateRow({
    tableName: orders.TABLE, primaryKey: [{id: Long.fromNumber(2)}], condition: orders.always(),
    updateOfAttributeColumns: [changes]});
  await put(2, [{a: 'x'}, {b: 'y'}]);
  await update({PUT: [{a: 'z'}]});
  assert.deepStrictEqual((await get(2)).attributes.map((column) => column.columnValue), ['z', 'y']);
  await update({DELETE_ALL: ['a', 'b']});
  assert.deepStrictEqual(await get(2), {});
});

test('the rows of a batch succeed or fail by themselves', async () => {
  const ids = Array.from({length: 200}, (_, i) => 1000 + i);
  const rows = ids.map((id) => order(id, 1));
  const {tables} = await client.batchWriteRow({tables: [{tableName: orders.TABLE, rows}]});
  const lost = ids.filter((_, i) => !tables[i].isOk);
  assert.strictEqual(lost.length, 10);
  assert.ok(tables.every(({isOk, errorCode}) => isOk || errorCode === 'OTSPartitionUnavailable'));
  const held = await orders.readOrders(client);
  assert.deepStrictEqual(ids.filter((id) => !held.has(id)), lost);
});

test('a batch has limits', async () => {
  const write = (rows) => client.batchWriteRow({tables: [{tableName: orders.TABLE, rows}]});
  const rows = Array.from({length: 201}, (_, i) => order(i, 1));
  await refused(write(rows), 'OTSParameterInvalid');
  const large = (id) => ({...order(id, 1), attributeColumns: [{text: 'x'.repeat(1 << 20)}]});
  await refused(write([1, 2, 3, 4].map(large)), 'OTSParameterInvalid');
});

test('a range comes in pages and in the order of its keys', async () => {
  const tableName = 'names';
  await orders.createTable(
    client, tableName, [{name: 'n', type: 'INTEGER'}, {name: 's', type: 'STRING'}]);
  const keys = [[-300, 'b'], [-2, ''], [-2, 'a'], [-2, 'a\0'], [-2, 'ab'], [-2, 'é'], [0, 'a'],
                [256, 'a']];
  for (const [n, s] of [...keys].reverse()) {
    await client.putRow({tableName, primaryKey: [{n: Long.fromNumber(n)}, {s}],
                         attributeColumns: [{v: 1}], condition: orders.always()});
  }
  const found = [];
  let start = [{n: TableStore.INF_MIN}, {s: TableStore.INF_MIN}], pages = 0;
  for (; start; ++pages) {
    const {rows, nextStartPrimaryKey: next} = await client.getRange({
      tableName, direction: TableStore.Direction.FORWARD, limit: 3, inclusiveStartPrimaryKey: start,
      exclusiveEndPrimaryKey: [{n: TableStore.INF_MAX}, {s: TableStore.INF_MAX}]});
    found.push(...rows.map(({primaryKey: [n, s]}) => [n.value.toNumber(), s.value]));
    start = next && next.map(({name, value}) => ({[name]: value}));
  }
  assert.deepStrictEqual(found, keys);
  assert.strictEqual(pages, 3);
});

test('a wrong request is refused as by the service', async () => {
  const list = (account) => new TableStore.Client({
    endpoint: `http://127.0.0.1:${port}`, maxRetries: 0, ...LOCAL, ...account}).getRow({
    tableName: 'none', primaryKey: [{id: Long.fromNumber(1)}]});
  await refused(list({}), 'OTSObjectNotExist');
  await refused(list({accessKeySecret: 'wrong'}), 'OTSAuthFailed');
  await refused(list({accessKeyId: 'wrong'}), 'OTSAuthFailed');
  await refused(list({instancename: 'wrong'}), 'OTSAuthFailed');
  await refused(client.listTable({}), 'OTSParameterInvalid');  // not covered
  await refused(client.deleteRow({tableName: orders.TABLE, primaryKey: [{name: 'x'}],
                                  condition: orders.always()}), 'OTSInvalidPK');
});

test('what was acknowledged survives a kill', async () => {
  const ids = Array.from({length: 300}, (_, i) => 5000 + i);
  const acknowledged = [];
  const writes = ids.map((id) => put(id, [{version: Long.fromNumber(id)}]).then(
    () => acknowledged.push(id), () => {}));
  while (acknowledged.length < 20) await sleep(1);
  await kill();
  await Promise.all(writes);
  fs.appendFileSync(file, '["orders",null,"dQAA');  // a line that the kill cut off
  await start();
  const held = await orders.readOrders(client);
  assert.deepStrictEqual(acknowledged.filter((id) => held.get(id) !== id), []);
  await put(1, [{version: Long.fromNumber(1)}]);
  await kill();
  await start();
  assert.strictEqual((await get(1)).attributes[0].columnValue.toNumber(), 1);
});

const PASSING = ['OTSTimeout', 'OTSInternalServerError', 'OTSServerUnavailable'];
for (const [i, code] of PASSING.entries()) {
  test(`a copy repeats a request and a row after ${code}`, async () => {
    const fail = () => Promise.reject(new Error(code));
    const writes = [fail, () => ({tables: [{isOk: false, errorCode: code}]})], reads = [fail];
    const flaky = {
      batchWriteRow: (request) => writes.shift()?.() ?? client.batchWriteRow(request),
      getRange: (request) => reads.shift()?.() ?? client.getRange(request),
    };
    await orders.writeOrders(flaky, [orders.putOrder({id: 900000 + i, version: 7, time: 1})]);
    assert.strictEqual((await orders.readPatiently(flaky)).get(900000 + i), 7);
  });
}
