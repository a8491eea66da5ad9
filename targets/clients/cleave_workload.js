// What a workload for Cleave is written with. See docs/your-own-workload.md.
// Cleave runs such a file with cleave_workload_host.js, which speaks the protocol.
'use strict';

const {Fail, millisecondsLeft} = require('./cleave_client');

/** The workload has misused this module. */
class Mistake extends Error {}

/** What a generator yields. */
class Request {
  constructor(fields) {
    this.fields = fields;
  }
}

/** Waits for the other threads of the key. */
const BARRIER = new Request({barrier: true});
/** What `step` returns for an operation that cannot happen in its state. */
const ILLEGAL = Symbol('ILLEGAL');

/** `settings: new Settings({batch: [1, 10]})` declares what --set may change. */
class Settings {
  constructor(declared) {
    Object.assign(this, declared);
  }
}

// The host sets and reads these.
const hosted = {offered: undefined, undelivered: new Map(), settings: {}, declared: {}};

const shown = (value) => require('node:util').inspect(value, {breakLength: Infinity}).slice(0, 80);

/** The value as JSON can hold it. Drivers return sets, maps, buffers, dates and big integers. */
function plain(value) {
  if (value === undefined || value === null) return null;
  if (['string', 'boolean'].includes(typeof value) || Number.isFinite(value)) return value;
  if (typeof value === 'bigint') {
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }
  if (typeof value !== 'object' || typeof value.then === 'function') {
    throw new Mistake(`${shown(value)} cannot be written as JSON`);
  }
  if (Buffer.isBuffer(value)) return value.toString();
  if (typeof value.toJSON === 'function') return value.toJSON();
  if (Array.isArray(value) || value instanceof Set) return Array.from(value, plain);
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.map(([key, item]) => [key, plain(item)]));
}

/** A text that is equal for equal values, whatever the order in their objects, maps and sets. */
function canonical(value) {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') throw new Mistake('a function cannot be part of a state');
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${Array.from(value, canonical)}]`;
  if (value instanceof Date) return value.toJSON();
  const parts = value instanceof Map || value instanceof Set ? value : Object.entries(value);
  return `{${Array.from(parts, canonical).sort()}}`;
}

/** Whether a recorded result is this value. JSON has a set as a list, in any order. */
function same(result, value) {
  if (result === (value ?? null)) return true;
  if (typeof value === 'bigint') return typeof result !== 'object' && `${result}` === `${value}`;
  if (typeof result === 'bigint') return Number.isInteger(value) && BigInt(value) === result;
  if (typeof value !== 'object' || value === null) return false;
  if (Buffer.isBuffer(value) || typeof value.toJSON === 'function') {
    return canonical(result) === canonical(plain(value));
  }
  if (typeof result !== 'object' || result === null) return false;
  if (Array.isArray(value)) {
    return Array.isArray(result) && result.length === value.length &&
        result.every((item, i) => same(item, value[i]));
  }
  if (value instanceof Set) return Array.isArray(result) && sameMembers(result, value);
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return !Array.isArray(result) && Object.keys(result).length === entries.length &&
      entries.every(([key, item]) => Object.hasOwn(result, key) && same(result[key], item));
}

function sameMembers(list, set) {
  if (list.length !== set.size) return false;
  const unmatched = new Set(set);
  const others = list.filter((item) => !unmatched.delete(item));
  return others.every((item) => {
    for (const member of unmatched) if (same(item, member)) return unmatched.delete(member);
    return false;
  });
}

/** An operation on the thread's key. Yield it to get the completed operation back. */
function op(f, value = null) {
  if (typeof f !== 'string' || !f) {
    throw new Mistake(`op() takes the name of a function first, such as 'read', not ${shown(f)}`);
  }
  if (hosted.offered && !hosted.offered.includes(f)) {
    throw new Mistake(`the client has no function '${f}', only ${hosted.offered.join(', ')}. ` +
                      'A class Client that this file exports can have any function');
  }
  return new Request({f, value: plain(value)});
}

/** Yield it to let this thread wait while the others go on. */
const sleep = (milliseconds) => new Request({sleep_ms: Math.max(0, milliseconds)});

/** An operation with its outcome. `type` is 'ok', 'fail' or 'info'. */
class Operation {
  constructor(fields) {
    Object.assign(this, fields);
    this.ok = fields.type === 'ok';
  }

  /** Whether this one had returned before the other was called. */
  before(other) {
    return this.ret < other.call;
  }

  /** Whether it may have returned this value. That is true if nobody knows its result. */
  returned(value) {
    return !Object.hasOwn(this, 'result') || same(this.result, value);
  }

  toString() {
    const value = this.value === null ? '' : ` ${JSON.stringify(this.value)}`;
    const result = this.returned(null) ? '' : ` = ${JSON.stringify(this.result)}`;
    return `${this.f}${value}${this.ok ? result : ` (${this.type})`}`;
  }
}

class Anomaly {
  constructor(fields) {
    this.fields = fields;
  }
}

/** A violation: its name, a sentence that says what happened, and the operations to show. */
function anomaly(name, ...evidence) {
  if (typeof name !== 'string' || !name) {
    throw new Mistake('anomaly() takes a name first, such as \'lost-write\'');
  }
  const parts = evidence.flat();
  const cited = parts.filter((part) => typeof part !== 'string');
  for (const part of cited) {
    if (part instanceof Operation && 'id' in part) continue;
    throw new Mistake(`anomaly() takes a sentence and operations, not ${shown(part)}`);
  }
  const text = parts.filter((part) => typeof part === 'string').join('\n');
  const found = new Anomaly({name, text, ops: cited.map((one) => one.id)});
  hosted.undelivered.set(found, new Mistake('this anomaly is never yielded: write `yield` first'));
  return found;
}

module.exports = {
  BARRIER, Fail, ILLEGAL, Settings, anomaly, millisecondsLeft, op, sleep,
  internal: {Anomaly, Mistake, Operation, Request, canonical, hosted, plain, shown},
};
