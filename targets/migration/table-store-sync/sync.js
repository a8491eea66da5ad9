#!/usr/bin/env node
// Keeps the orders in Table Store equal to those in MariaDB: sync.js STEP SINCE DELETES
//
// "sync" runs until it is stopped. Each round monitors the source, transfers what changed, and
// verifies that nothing else is in Table Store. SINCE says where a search for changes begins: at
// the "oldest-transaction" that was open before the last search, or at the "last-change" that it
// saw. DELETES are "compared" or "ignored". The other steps are "prepare", "catch-up", which waits
// for some rounds, and "cutover", which waits for a last one.
'use strict';

const fs = require('fs');
const {connect} = require('../../table-store/connect');
const {writeDurably} = require('../../table-store/durable');
const {oldestTransaction, orderIds, parseOrders, scanOrders} =
  require('../../table-store/mariadb');
const orders = require('../../table-store/orders');
const {sleep} = require('../../table-store/patience');

/** Files in WORK, which all steps share. ROUNDS has a byte for each round. */
const ROUNDS = 'rounds', LAST_ROUND = 'last-round', DONE = 'done';
const FEWEST_ROUNDS = 10;  // A second or more, so that clients write meanwhile.
const PAUSE = 100;  // milliseconds

const [step, begin, deletes] = process.argv.slice(2);
const {DESTINATION_HOST: host, DESTINATION_PORT: port, WORK = '.'} = process.env;
process.chdir(WORK);
const client = connect(host, port);

/** Copies what has changed since this time, and returns where the next search begins. */
async function transfer(versions, since) {
  const oldest = await oldestTransaction();
  const changed = parseOrders(await scanOrders(since));
  const news = changed.filter(({id, version}) => versions.get(id) !== version);
  await orders.writeOrders(client, news.map(orders.putOrder));
  for (const {id, version} of news) versions.set(id, version);
  if (begin === 'oldest-transaction') return oldest;
  return changed.reduce((latest, {time}) => Math.max(latest, time + 1), since);
}

async function verify(versions) {
  const ids = await orderIds();
  const deleted = [...versions.keys()].filter((id) => !ids.has(id));
  await orders.writeOrders(client, deleted.map(orders.deleteOrder));
  for (const id of deleted) versions.delete(id);
}

/** Returns after the last round. */
async function synchronise() {
  const versions = await orders.readPatiently(client);  // what Table Store has, by id
  for (let since = 0, last = false; !last; await sleep(PAUSE)) {
    last = fs.existsSync(LAST_ROUND);
    since = await transfer(versions, since);
    if (deletes === 'compared') await verify(versions);
    fs.appendFileSync(ROUNDS, '.');
  }
  writeDurably(DONE, '');
}

const steps = {
  prepare: () => orders.prepareOrders(client),

  async sync() {
    for (;; await sleep(PAUSE)) {  // until it is stopped
      if (fs.existsSync(DONE)) continue;
      // After an error nobody knows what Table Store has, so everything begins again.
      await synchronise().catch((error) => console.error(error.message));
    }
  },

  async 'catch-up'() {
    const rounds = () => (fs.existsSync(ROUNDS) ? fs.statSync(ROUNDS).size : 0);
    while (rounds() < FEWEST_ROUNDS) await sleep(PAUSE);
  },

  async cutover() {
    writeDurably(LAST_ROUND, '');
    while (!fs.existsSync(DONE)) await sleep(PAUSE);
  },
};

steps[step]().then(() => process.exit(0));
