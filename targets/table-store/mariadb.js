// The table `shop.orders` in MariaDB, from which the procedures take their rows. Table Store has no
// type for a time, so it becomes a number: microseconds since 1970.
'use strict';

const {execFile} = require('child_process');
const {patiently} = require('./patience');

const MICROSECONDS = 'CAST(UNIX_TIMESTAMP(updated_at) * 1000000 AS SIGNED)';
const MOST_OUTPUT = 1 << 30;  // bytes

/** The output of the command line client: a line for each row, with tabs between the columns. */
function query(sql) {
  const {SOURCE_HOST: host, SOURCE_PORT: port, SOURCE_USER: user} = process.env;
  const options = ['--no-defaults', `--host=${host}`, `--port=${port}`, `--user=${user}`,
                   '--batch', '--skip-column-names', '--execute', sql];
  const run = () => new Promise((resolve, reject) => {
    execFile('mariadb', options, {maxBuffer: MOST_OUTPUT},
             (error, text) => (error ? reject(error) : resolve(text)));
  });
  // Numbers from 2000 mean that the connection was lost, or that there was none.
  return patiently(run, (error) => /ERROR 2\d{3} /.test(error.message));
}

const numbers = (text) => text.split('\n').slice(0, -1).map((line) => line.split('\t').map(Number));

/** The orders changed at this time or later, as text. FROM_UNIXTIME(0) is NULL in MariaDB 11.8. */
const scanOrders = (since) => query(`SELECT id, version, ${MICROSECONDS} FROM shop.orders ` +
                                    `WHERE updated_at >= FROM_UNIXTIME(${since / 1e6 || 1})`);

const parseOrders = (text) => numbers(text).map(([id, version, time]) => ({id, version, time}));

/**
 * A time before which nothing changes any more. `updated_at` is the time of a statement, and its
 * transaction may commit much later. So a search for changes must begin at this time, which was
 * asked for before the last search. InnoDB's list of transactions may be 0.1 s old.
 */
async function oldestTransaction() {
  const [[time]] = numbers(await query(
    'SELECT UNIX_TIMESTAMP(LEAST(NOW() - INTERVAL 1 SECOND, COALESCE(MIN(trx_started), NOW()))) ' +
    '* 1000000 FROM information_schema.innodb_trx'));
  return time;
}

/** The ids of all orders. A deleted row has no time of change, so only its absence shows. */
const orderIds = async () => new Set(numbers(await query('SELECT id FROM shop.orders')).flat());

module.exports = {oldestTransaction, orderIds, parseOrders, scanOrders};
