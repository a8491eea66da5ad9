// The loop of a client for Cleave, with its deadlines, reconnections and outcomes.
// See docs/your-own-client.md. No operation is ever retried.
'use strict';

const readline = require('node:readline');

// Cleave replaces a client that answers late, so the answer must leave before the time is over.
const SHARE_OF_TIMEOUT = 0.85;
// The first connection gets all of this time. A later one gets a multiple of what the last one took,
// so that an attempt which a fault has stalled does not keep a quick driver away for long.
const MOST_CONNECT_MILLISECONDS = 30_000, CONNECT_MARGIN = 3;
const WITHOUT_VALUE = ['write', 'cas', 'delete', 'add', 'enqueue', 'transfer', 'insert', 'alter'];
// The functions of a description's own workloads may return anything, whatever their names.
const OWN_FUNCTIONS = 'CLEAVE_OWN_FUNCTIONS' in process.env;
const DEADLINE = new Error('no answer in time');

const NETWORK_ERRORS = ['ECONNREFUSED', 'ECONNRESET', 'EHOSTUNREACH', 'EPIPE', 'ETIMEDOUT'];
const logged = new Set();
let end = 0;

/** The operation did not happen, and never will. `fields` may hold `text` and `observed`. */
class Fail extends Error {
  constructor(error, {reconnect = false, ...fields} = {}) {
    super(error);
    this.answer = {type: 'fail', error, ...fields};
    this.reconnect = reconnect;
  }
}

/** The time until the current operation is abandoned. */
const millisecondsLeft = () => Math.max(0, Math.floor(end - performance.now()));

function inTime(promise, milliseconds = millisecondsLeft()) {
  let timer;
  const late = new Promise((_, reject) => timer = setTimeout(reject, milliseconds, DEADLINE));
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

/** The client's connection. An attempt to connect may outlast several operations. */
class Connection {
  #connect;
  #attempt;
  #patience = MOST_CONNECT_MILLISECONDS;

  constructor(connect) {
    this.#connect = connect;
  }

  /** Waits at most until the end of the current operation. */
  async client() {
    const isOwn = !this.#attempt;
    this.#attempt ??= this.#begin();
    const {client, error} = await inTime(this.#attempt);
    if (client !== undefined) return client;
    this.#attempt = undefined;
    if (isOwn || error !== DEADLINE) throw error;
    return this.client();  // A later operation gets its own attempt.
  }

  drop() {
    this.#attempt.then(({client}) => client.close()).catch(() => {});
    this.#attempt = undefined;
  }

  async #begin() {
    const began = performance.now(), opening = Promise.resolve().then(this.#connect);
    const result = await inTime(opening, Math.max(this.#patience, millisecondsLeft()))
        .then((client) => ({client: client ?? null}), (error) => ({error}));
    if (result.error === DEADLINE) opening.then((late) => late.close()).catch(() => {});
    // A refusal does not show how long it takes to connect.
    if ('client' in result || result.error === DEADLINE) {
      const took = performance.now() - began;
      this.#patience = Math.min(CONNECT_MARGIN * took, MOST_CONNECT_MILLISECONDS);
    }
    return result;
  }
}

async function invoke(client, {f, key, value}) {
  if (typeof client?.[f] !== 'function') throw new ReferenceError(`the client has no ${f}()`);
  const result = await client[f](key, value);
  if (f === 'cas' && (result === false || result === 0)) throw new Fail('mismatch');
  // Only the add of `monotonic` brings no value, and returns one.
  const silent = WITHOUT_VALUE.includes(f) && !(f === 'add' && value === null);
  return silent && !OWN_FUNCTIONS ? {type: 'ok'} : {type: 'ok', value: result ?? null};
}

function outcomeOf(error, sent, definite) {
  if (error instanceof Fail) return error.answer;
  // Mistakes in the client end it. Cleave then shows their stack instead of blaming the store.
  if (error instanceof ReferenceError) throw error;
  const text = String(error).slice(0, 300);
  // Faults cause timeouts and broken connections all the time, so those need no stack.
  const ordinary = error === DEADLINE || NETWORK_ERRORS.includes(error?.code);
  const kind = ordinary ? error.code ?? 'deadline' : error?.name;
  if (!logged.has(kind)) console.error(ordinary ? text : error);
  logged.add(kind);
  if (!sent) return {type: 'fail', error: 'unreachable', text};
  if (error === DEADLINE) return {type: 'info', error: 'timeout', text};
  const code = definite(error);
  if (code) return {type: 'fail', error: code, text};
  const closed = ['ECONNRESET', 'EPIPE'].includes(error?.code);
  return {type: 'info', error: closed ? 'connection-closed' : 'crash', text};
}

/**
 * Answers requests until the input ends, and then exits.
 *
 * `connect` returns an object with a method (key, value) for each function, and perhaps with
 * `close()` and `servedBy`. All may be async. `definite(error)` returns an error code if the
 * operation certainly did not happen.
 */
function serve(connect, definite = () => undefined) {
  const outcome = (error, sent) => outcomeOf(error, sent, definite);
  return answerRequests(reserveOutput(), connect, invoke, outcome);
}

/** Returns how to write to standard output. What anybody prints now goes to standard error. */
function reserveOutput() {
  const write = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
  return write;
}

/** The loop of `serve`, which the clients of workloads share. */
async function answerRequests(write, connect, invoke, outcome) {
  const connection = new Connection(connect);
  for await (const line of readline.createInterface({input: process.stdin})) {
    const request = JSON.parse(line);
    end = performance.now() + request.timeout_ms * SHARE_OF_TIMEOUT;
    let client, answer;
    try {
      client = await connection.client();
      answer = await inTime(invoke(client, request));
    } catch (error) {
      answer = outcome(error, client !== undefined);
      if (client !== undefined && (!(error instanceof Fail) || error.reconnect)) connection.drop();
    }
    if (answer.type === 'info') answer.reusable = true;
    const text = JSON.stringify({id: request.id, ...answer, host: client?.servedBy});
    await new Promise((resolve) => write(`${text}\n`, resolve));
  }
  process.exit();
}

module.exports = {
  Fail, millisecondsLeft, serve, WITHOUT_VALUE, answerRequests, outcomeOf, reserveOutput,
};
