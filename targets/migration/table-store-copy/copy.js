#!/usr/bin/env node
// Moves the orders of a shop from MariaDB to Table Store: copy.js STEP REFUSED_ROWS
//
// The steps are prepare, scan, transform, load, catch-up, verify and cutover. Each leaves in the
// working directory what the next one needs. REFUSED_ROWS says what happens to the rows of a batch
// that Table Store refuses although it answers "200 OK": they are "repeated" or "ignored".
'use strict';

const fs = require('fs');
const {connect} = require('../../table-store/connect');
const {writeDurably} = require('../../table-store/durable');
const {oldestTransaction, orderIds, parseOrders, scanOrders} =
  require('../../table-store/mariadb');
const orders = require('../../table-store/orders');

const SCANNED = 'orders.tsv', TRANSFORMED = 'orders.json', SINCE = 'since';
const ROUNDS = 3;  // Each finds what changed during the one before, which is less and less.

const [step, refusedRows] = process.argv.slice(2);
const {DESTINATION_HOST: host, DESTINATION_PORT: port} = process.env;
const client = connect(host, port);

const write = (changes) => orders.writeOrders(client, changes, {
  repeat: refusedRows === 'repeated',
  progress: (rows, of) => console.log(JSON.stringify({rows, of}))});

/**
 * Runs a search for changes with the time where it begins, and remembers where the next one does.
 * That comes last, so that a step that was killed searches again.
 */
async function search(since, copy) {
  const next = await oldestTransaction();
  await copy(await scanOrders(since));
  writeDurably(SINCE, String(next));
}

const copyChanges = () => search(Number(fs.readFileSync(SINCE)),
                                 (text) => write(parseOrders(text).map(orders.putOrder)));

const steps = {
  prepare: () => orders.prepareOrders(client),

  scan: () => search(0, (text) => writeDurably(SCANNED, text)),

  transform() {
    const rows = parseOrders(fs.readFileSync(SCANNED, 'utf8'));
    writeDurably(TRANSFORMED, JSON.stringify(rows));
  },

  load: () => write(JSON.parse(fs.readFileSync(TRANSFORMED)).map(orders.putOrder)),

  async 'catch-up'() {
    for (let round = 0; round < ROUNDS; ++round) await copyChanges();
  },

  /** Only informs: while clients write, the numbers differ in any case. */
  async verify() {
    const [there, here] = [await orders.readPatiently(client), await orderIds()];
    console.error(`${there.size} orders in Table Store, ${here.size} in MariaDB`);
  },

  /** Nobody writes now. */
  async cutover() {
    await copyChanges();
    const ids = await orderIds();
    const there = await orders.readPatiently(client);
    const deleted = [...there.keys()].filter((id) => !ids.has(id));
    await write(deleted.map(orders.deleteOrder));
  },
};

Promise.resolve(steps[step]()).then(() => process.exit(0));
