// client.js SERVER INTERFACE READS: one connection to one server of NATS.
const {randomUUID} = require('node:crypto');
const {jetstreamManager} = require('@nats-io/jetstream');
const {Kvm} = require('@nats-io/kv');
const {nanos} = require('@nats-io/transport-node');
const {Fail, millisecondsLeft, serve} = require('cleave_client');
const {BUCKET, STREAM, connect, given} = require('./connection');

const [servers, type, reads] = process.argv.slice(2);
const WRONG_REVISION = [10071, 10164];

/** Returns the sequence number. `retries` counts the first attempt too. */
const publish = async (js, key, value) =>
  (await js.publish(`${STREAM}.${key ?? 'all'}`, JSON.stringify(value), {retries: 1})).seq;

const log = (js, manager) => ({
  send: (key, value) => publish(js, key, value),
  async poll(key, offset) {
    const records = [], query = {seq: Math.max(offset, 1), next_by_subj: `${STREAM}.${key}`};
    do {
      const message = await manager.direct.getMessage(STREAM, query);
      if (!message) break;
      records.push([message.seq, message.json()]);
      query.seq = message.seq + 1;
    } while (records.length < 200 && millisecondsLeft() > 200);
    return records;
  },
});

const set = (js, manager) => ({
  add(key, value) {
    this.servedBy = undefined;
    return publish(js, key, value);
  },
  // The consumer may be on a replica that lags, so it reads up to a fresh mark.
  async read(key) {
    const mark = randomUUID(), elements = [];
    await publish(js, key, mark);
    const info = await manager.consumers.add(STREAM, {
      name: mark, ack_policy: 'none', mem_storage: true, num_replicas: 1,
      inactive_threshold: nanos(3000)});
    // The names of a user's servers mean nothing to Cleave.
    if (!given('HOST')) this.servedBy = info.cluster?.leader;
    const consumer = js.consumers.getConsumerFromInfo(info);
    for await (const message of await consumer.fetch({max_messages: 1e6})) {
      if (message.info.deliverySequence !== elements.push(message.json())) break;
      if (message.json() === mark) return elements.filter(Number.isInteger);
    }
    throw new Error('a delivery was lost on its way');
  },
});

async function register(js) {
  const bucket = await new Kvm(js).open(BUCKET);
  // Revision 0 means that the key is absent. `update` refuses it.
  const replace = (key, entry, value) =>
    bucket.put(key, JSON.stringify(value), {previousSeq: entry?.revision ?? 0}).catch((error) => {
      throw WRONG_REVISION.includes(error.code) ? new Fail('conflict') : error;
    });
  return {
    write: (key, value) => bucket.put(key, JSON.stringify(value)),
    // A get may be stale, but only the newest revision can be replaced.
    async read(key) {
      const entry = await bucket.get(key), value = entry?.json() ?? null;
      if (reads === 'confirmed') await replace(key, entry, value);
      return value;
    },
    async cas(key, [old, value]) {
      const entry = await bucket.get(key);
      if ((entry?.json() ?? null) !== old) throw new Fail('conflict');  // no proof of a mismatch
      await replace(key, entry, value);
    },
  };
}

const drained = [];  // They are gone from the queue, so a drain that fails leaves them to the next.

async function queue(js) {
  const consumer = await js.consumers.get(STREAM, 'work');
  const abort = (error) => Promise.reject(new Fail('abort', {text: `${error}`, reconnect: true}));
  async function drain() {
    while (millisecondsLeft() > 7000) {
      const {num_pending, num_ack_pending} = await consumer.info(), before = drained.length;
      for await (const message of await consumer.fetch({max_messages: 1e5, expires: 1000})) {
        drained.push(message.json());
        message.ack();
      }
      if (!num_pending && !num_ack_pending && drained.length === before) return drained.splice(0);
    }
    throw new Error('the queue does not become empty');
  }
  return {
    enqueue: (key, value) => publish(js, key, value),
    async dequeue() {
      const message = await consumer.next({expires: 1000}).catch(abort);
      if (!message) throw new Fail('temporarily-unavailable', {text: 'nothing was delivered'});
      message.ack();
      return message.json();
    },
    drain: () => drain().catch((error) => drained.length ? Promise.reject(error) : abort(error)),
  };
}

serve(async () => {
  const connection = await connect({servers, reconnect: false, ignoreClusterUpdates: true});
  const close = () => connection.close();
  try {
    const manager = await jetstreamManager(connection, {checkAPI: false});
    return {...await {log, set, register, queue}[type](manager.jetstream(), manager), close};
  } catch (error) {
    await close();
    throw error;
  }
});
