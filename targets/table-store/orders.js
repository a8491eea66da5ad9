// The table `orders` in Table Store, as the clients and the procedures use it. An order has an id,
// a version, and the time of its last change, in microseconds since 1970.
'use strict';

const TableStore = require('tablestore');
const {BUSY, UNCERTAIN, codeOf} = require('./connect');
const {patiently, sleep} = require('./patience');

const {Long} = TableStore;
const TABLE = 'orders';
const MOST_ROWS = 200;  // of a batch
const PAUSE = 10;  // milliseconds before refused rows are sent again

const always = () => new TableStore.Condition(TableStore.RowExistenceExpectation.IGNORE, null);

const orderKey = (id) => [{id: Long.fromNumber(id)}];
const putOrder = ({id, version, time}) => ({
  type: 'PUT', condition: always(), primaryKey: orderKey(id),
  attributeColumns: [{version: Long.fromNumber(version)}, {updated_at: Long.fromNumber(time)}]});
const deleteOrder = (id) => ({type: 'DELETE', condition: always(), primaryKey: orderKey(id)});

/** Creates a table unless it exists. The key is a list of {name, type}. */
async function createTable(client, tableName, primaryKey) {
  try {
    await client.createTable({tableMeta: {tableName, primaryKey},
                              reservedThroughput: {capacityUnit: {read: 0, write: 0}},
                              tableOptions: {timeToLive: -1, maxVersions: 1}});
  } catch (error) {
    if (codeOf(error) !== 'OTSObjectAlreadyExist') throw error;
  }
}

const createOrders = (client) => createTable(client, TABLE, [{name: 'id', type: 'INTEGER'}]);

/** The versions of all orders by id. Many rows take several requests, so it is no snapshot. */
async function readOrders(client) {
  const versions = new Map();
  for (let start = [{id: TableStore.INF_MIN}]; start;) {
    const {rows, nextStartPrimaryKey: next} = await client.getRange({
      tableName: TABLE, direction: TableStore.Direction.FORWARD, columnsToGet: ['version'],
      inclusiveStartPrimaryKey: start, exclusiveEndPrimaryKey: [{id: TableStore.INF_MAX}]});
    for (const {primaryKey: [id], attributes: [version]} of rows) {
      versions.set(id.value.toNumber(), version.columnValue.toNumber());
    }
    start = next && [{id: next[0].value}];
  }
  return versions;
}

const PASSING = [...BUSY, ...UNCERTAIN];

/** Without a code, the connection was lost, or there was none. */
const mayPass = (error) => PASSING.includes(codeOf(error)) || !codeOf(error);

const readPatiently = (client) => patiently(() => readOrders(client), mayPass);

/** For procedures. In the service, a new table is not ready for some seconds. */
async function prepareOrders(client) {
  await patiently(() => createOrders(client), mayPass);
  await readPatiently(client);
}

async function pauseUnlessFatal(results) {
  for (const {isOk, errorCode, errorMessage} of results) {
    if (!isOk && !PASSING.includes(errorCode)) throw new Error(`${errorCode}: ${errorMessage}`);
  }
  await sleep(PAUSE);
}

/**
 * Sends changes in batches. Table Store answers for each row, and some may be refused although the
 * request succeeded. These are repeated unless `repeat` is false.
 */
async function writeOrders(client, changes, {repeat = true, progress = () => {}} = {}) {
  for (let left = changes; left.length > 0;) {
    const rows = left.slice(0, MOST_ROWS);
    const {tables: results} = await patiently(
      () => client.batchWriteRow({tables: [{tableName: TABLE, rows}]}), mayPass);
    const refused = repeat ? rows.filter((_, i) => !results[i].isOk) : [];
    if (refused.length > 0) await pauseUnlessFatal(results);
    left = [...refused, ...left.slice(MOST_ROWS)];
    progress(changes.length - left.length, changes.length);
  }
}

module.exports = {TABLE, always, createOrders, createTable, deleteOrder, prepareOrders, putOrder,
                  readOrders, readPatiently, writeOrders};
