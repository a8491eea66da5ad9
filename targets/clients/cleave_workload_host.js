// cleave_workload_host.js FILE ROLE: loads a workload, and speaks
// workloads/own/protocol.md for it. Whatever goes wrong in the file becomes an answer
// that names its line.
'use strict';

const fs = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const {pathToFileURL} = require('node:url');
const {Worker, isMainThread, workerData} = require('node:worker_threads');

const client = require('./cleave_client');
const {ILLEGAL, internal} = require('./cleave_workload');
const {chooseSettings, misspelt} = require('./cleave_workload_settings');

const {Anomaly, Mistake, Operation, Request, canonical, hosted, plain, shown} = internal;
const FILE = isMainThread ? path.resolve(process.argv[2]) : workerData.file;
const FOLDER = path.dirname(FILE) + path.sep;
const OURS = [__filename, './cleave_client', './cleave_workload', './cleave_workload_settings']
    .map((name) => require.resolve(name));
const FRAME = /^(?:\s+at (?:.*?\()?(?:async )?)?(?:file:\/\/)?(\/.*?|node:.*?):(\d+)(?::\d+\)?)?$/;
const MOST_ANOMALIES = 1000;  // of one key
const LONG = '\0long integer';  // marks one while a request is parsed

const isUsers = (file) => file === FILE ||
    (file.startsWith(FOLDER) && !OURS.includes(file) && !file.includes('/node_modules/'));
const isGenerator = (value) => value?.[Symbol.toStringTag] === 'Generator';

/** The files and lines in a stack trace, the innermost first. */
function framesOf(error) {
  const frames = String(error?.stack).split('\n').map((line) => FRAME.exec(line));
  const decoded = (frame) => frame[0].includes('file://') ? decodeURI(frame[1]) : frame[1];
  return frames.filter(Boolean).map((frame) => [decoded(frame), Number(frame[2])]);
}

function atPlaces(what, frames) {
  const [first, ...callers] = frames.filter(([file]) => isUsers(file)).slice(0, 4);
  if (!first) return `${FILE}: ${what}`;
  const source = fs.readFileSync(first[0], 'utf8').split('\n')[first[1] - 1] ?? '';
  return [`${first.join(':')}: ${what}`, `    ${source.trim()}`,
    ...callers.map((caller) => `  called at ${caller.join(':')}`)].join('\n');
}

function inWords(error) {
  const what = error instanceof Mistake ? error.message : String(error).split('\nRequire stack')[0];
  const advice = error instanceof TypeError && what.includes('BigInt') ?
      ' (integers beyond 2^53 are BigInts, so write BigInt(x) for each operand)' : '';
  return atPlaces(what + advice, error?.frames ?? framesOf(error));
}

/** A mistake of a function that has returned, so that no stack leads to it. */
function mistakeOf(func, message) {
  const source = fs.readFileSync(FILE, 'utf8');
  const at = source.indexOf(String(func));
  const frames = at < 0 ? [] : [[FILE, source.slice(0, at).split('\n').length]];
  return Object.assign(new Mistake(message), {frames});
}

/** Runs in a second thread, because no timer interrupts a loop in the first. */
function watch({clock}) {
  const [id, limit] = [1, 2];  // clock[0] counts beginnings and ends, so it is odd during a request
  const sleep = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  for (let seen = 0, since = 0; ; sleep()) {
    if (clock[0] !== seen) [seen, since] = [clock[0], performance.now()];
    if (seen % 2 === 1 && performance.now() - since > clock[limit]) break;
  }
  const report = (frames) => {
    const what = `no answer after ${clock[limit] / 1000} s: it was still at this line`;
    fs.writeSync(1, `${JSON.stringify({id: clock[id], error: atPlaces(what, frames)})}\n`);
    process.kill(process.pid, 'SIGKILL');
  };
  const session = new (require('node:inspector').Session)();
  const files = new Map();
  session.connectToMainThread();
  session.on('Debugger.scriptParsed', ({params}) =>
    files.set(params.scriptId, decodeURI(params.url.replace('file://', ''))));
  session.on('Debugger.paused', ({params}) => report(params.callFrames.map(
      ({location}) => [files.get(location.scriptId) ?? '', location.lineNumber + 1])));
  session.post('Debugger.enable', () => session.post('Debugger.pause'));
  setTimeout(report, 3000, []);
}

/** NODE_PATH means nothing to ES modules, so a hook tells them where this module is. */
async function importModule() {
  const own = JSON.stringify(pathToFileURL(require.resolve('./cleave_workload')));
  const hook = `export const resolve = (name, context, next) =>
      next(name === 'cleave_workload' ? ${own} : name, context);`;
  require('node:module').register?.(`data:text/javascript,${encodeURIComponent(hook)}`);
  try {
    return await import(pathToFileURL(FILE));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // The error of an ES module does not tell its line.
    const checked = require('node:child_process').spawnSync(process.execPath, ['--check', FILE]);
    if (checked.status !== 0) error.frames = framesOf({stack: checked.stderr});
    throw error;
  }
}

async function load() {
  const isModule = /^(import|export)[ {*]/m.test(fs.readFileSync(FILE, 'utf8'));
  const exported = isModule ? await importModule() : require(FILE);
  const Made = exported.default ?? exported;
  const workload = typeof Made === 'function' ? new Made() : Made;
  if (!['ops', 'check', 'step'].some((name) => name in workload)) {
    throw new Mistake('it exports no workload: write `module.exports = {*ops(t) {…}, *check(h) ' +
        '{…}}`. A program that speaks the protocol itself needs a line #! and chmod +x');
  }
  hosted.settings = workload.settings ?? Made.settings ?? {};
  hosted.declared = chooseSettings(hosted.settings);
  if (Object.keys(hosted.declared).length > 0) workload.settings ??= hosted.settings;
  return [workload, workload.Client ?? Made.Client ?? exported.Client];
}

function copied(value) {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Map) return new Map(copied([...value]));
  if (value instanceof Set) return new Set(copied([...value]));
  if (value instanceof Date) return new Date(value);
  const copy = Object.create(Object.getPrototypeOf(value));
  for (const [name, item] of Object.entries(value)) copy[name] = copied(item);
  return copy;
}

/** A model gets only what the search tells apart. */
function stepOperation(fields) {
  const operation = new Operation(fields);
  const refuse = (why) => ({get() {
    throw new Mistake(why());
  }});
  return Object.setPrototypeOf(operation, Object.create(Operation.prototype, {
    result: refuse(() => `nobody knows the result of '${operation}', but it may have happened: ` +
                         'write op.returned(value), which is then true, or ask op.ok first'),
    process: refuse(() => 'op.process needs `byProcess: true` in the workload'),
  }));
}

/** Numbers the states of one key. Each step gets a copy of its state, which it may change. */
class Model {
  constructor(workload, {key, ops}) {
    this.workload = workload;
    this.operations = ops.map((fields) => stepOperation({...fields, key}));
    this.reads = [workload.reads ?? ['read', 'get']].flat();
    this.numbers = new Map();
    this.states = [];
    this.initial = typeof workload.initial === 'function' ? workload.initial() : workload.initial;
    this.number(this.initial);
  }

  number(state) {
    const key = canonical(state);
    if (!this.numbers.has(key)) this.numbers.set(key, this.states.push(copied(state)) - 1);
    return this.numbers.get(key);
  }

  nextState(state, before, operation) {
    const refuse = (why) => mistakeOf(this.workload.step, `for '${operation}', step returned ` +
        `${shown(state)}${why}: return the next state alone, or ILLEGAL`);
    if (state === undefined || state instanceof Promise) throw refuse('');
    // Other tools' steps return whether the operation is possible. That must not pass as a state.
    const kind = (value) => value === null || typeof value === 'boolean' ? typeof value :
        Array.isArray(value) && value.length === 2 && typeof value[0] === 'boolean' ? 'pair' : '';
    const alike = kind(state) === 'pair' ? Array.isArray(this.initial) :
        this.initial === null || kind(state) === kind(this.initial);
    if (kind(state) && !alike) throw refuse(`, unlike the initial state ${shown(this.initial)}`);
    const number = this.number(state);
    if (number !== before && (operation.type === 'fail' || this.reads.includes(operation.f))) {
      throw refuse(', but a read or a refusal must leave the state as it is');
    }
    return number;
  }

  step({state, ops}) {
    return {next: ops.map((index, place) => {
      const operation = this.operations[index];
      try {
        const after = this.workload.step(copied(this.states[state]), operation);
        const numbers = [];
        for (const one of isGenerator(after) ? after : [after]) {
          if (one !== ILLEGAL) numbers.push(this.nextState(one, state, operation));
        }
        return numbers;
      } catch (error) {
        if (place === 0) throw error;
        return null;  // Cleave has asked ahead, and may never need this one.
      }
    })};
  }
}

let uniques = 0;

/** One thread on one key. All choices come from the run's seed. */
function threadOf({key, thread, threads, seed}, box) {
  const random = () => {  // mulberry32
    seed = (seed + 0x6D2B79F5) | 0;
    let z = Math.imul(seed ^ (seed >>> 15), seed | 1);
    z ^= z + Math.imul(z ^ (z >>> 7), z | 61);
    return ((z ^ (z >>> 14)) >>> 0) / 2 ** 32;
  };
  const randint = (least, most) => least + Math.floor(random() * (most - least + 1));
  return {
    key, index: thread, threads, random, randint,
    choice: (items) => items[randint(0, items.length - 1)],
    unique: () => ++uniques,
    get shared() {
      return box.shared;
    },
    set shared(value) {
      box.shared = value;
    },
  };
}

function functionsOf(Client) {
  const names = [];
  for (let kind = Client.prototype; kind && kind !== Object.prototype;) {
    names.push(...Object.getOwnPropertyNames(kind));
    kind = Object.getPrototypeOf(kind);
  }
  return names.filter((name) => !['constructor', 'connect', 'setup', 'close'].includes(name));
}

/** Answers the requests of the role `workload`. */
class Host {
  generators = new Map();  // by slot and phase
  shared = new Map();  // by key

  async describe() {
    [this.workload, this.Client] = await load();
    const {check, step, setup, ...workload} = {
      ...Object.fromEntries(['ops', 'final', 'check', 'step', 'setup'].map(
          (name) => [name, this.workload[name]])),
      ...this.workload};
    if (step && check) throw mistakeOf(step, 'it has both check and step: keep one');
    if (step && this.workload.initial === undefined) {
      throw mistakeOf(step, 'step needs an initial state, such as `initial: null`');
    }
    if (setup) throw mistakeOf(setup, 'setup() belongs into the class Client');
    const list = (names) => names && [names].flat();
    return {
      version: 1, ops: Boolean(workload.ops), final: Boolean(workload.final),
      check: step ? 'model' : typeof check === 'function' ? 'function' : check,
      client: Boolean(this.Client), setup: Boolean(this.Client?.prototype.setup),
      threads: workload.threads, keyed: workload.keyed, reads: list(workload.reads),
      data_type: workload.dataType, refusals: list(workload.refusals),
      by_process: workload.byProcess, permits: workload.permits,
      initial: typeof check === 'string' ? workload.initial : undefined,
      settings: hosted.declared, notes: misspelt(this.workload),
      files: Object.keys(require.cache).filter(isUsers),
    };
  }

  begin(request) {
    const {workload, generators, shared} = this;
    if (generators.size === 0) {
      hosted.offered = this.Client ? functionsOf(this.Client) : request.functions;
    }
    if (shared.size > 1000 && !workload.final) {
      const live = new Set(Array.from(generators.values(), ({key}) => key));
      for (const key of shared.keys()) if (!live.has(key)) shared.delete(key);
    }
    if (!shared.has(request.key)) shared.set(request.key, {shared: copied(workload.shared ?? [])});
    const func = request.final ? workload.final : workload.ops;
    const made = func.call(workload, threadOf(request, shared.get(request.key)));
    if (Array.isArray(made)) return made.values();
    if (isGenerator(made)) return made;
    throw mistakeOf(func, `${func.name} must be a plain generator, without async: write ` +
                          `\`*${func.name}(t) { yield op('read'); }\``);
  }

  next(request) {
    const {key, last} = request;
    const slot = `${request.slot} ${request.final}`;
    const {generator, asked} =
        request.step === 0 ? {generator: this.begin(request)} : this.generators.get(slot);
    const {done, value} =
        generator.next(last ? new Operation({result: null, ...asked, ...last, key}) : undefined);
    if (!done && !(value instanceof Request)) {
      const advice = isGenerator(value) ? 'write `yield*`' : 'yield op(…), BARRIER or sleep(…)';
      throw mistakeOf(request.final ? this.workload.final : this.workload.ops,
                      `it yielded ${shown(value)}: ${advice}`);
    }
    this.generators.set(slot, {key, generator, asked: value?.fields});
    return done ? {done} : value.fields;
  }

  check({key, ops}) {
    const all = ops.map((fields) => new Operation({result: null, ret: Infinity, ...fields}));
    const asked = new Set();  // A misspelt name must not make a check pass.
    const select = (f, ...types) => {
      if (f !== undefined) asked.add(String(f));
      return all.filter((one) => types.includes(one.type) && (f ?? one.f) === one.f);
    };
    const made = this.workload.check(Object.assign([...all], {
      key,
      ok: (f) => select(f, 'ok'),
      maybe: (f) => select(f, 'ok', 'info'),
      failed: (f, error) => select(f, 'fail').filter((one) => (error ?? one.error) === one.error),
    }));
    const anomalies = [];
    for (const one of isGenerator(made) ? made : [made ?? []].flat()) {
      if (!(one instanceof Anomaly)) {
        throw mistakeOf(this.workload.check, `check gave ${shown(one)}: it must yield anomaly(` +
                        'name, sentence, operations) for each violation, and nothing else');
      }
      hosted.undelivered.delete(one);
      if (anomalies.push(one.fields) < MOST_ANOMALIES) continue;
      hosted.undelivered.clear();
      break;
    }
    for (const mistake of hosted.undelivered.values()) throw mistake;
    return {anomalies, functions: [...asked]};
  }

  object(request) {
    this.model = new Model(this.workload, request);
    return {state: 0};
  }

  step(request) {
    return this.model.step(request);
  }

  show({state}) {
    const copy = copied(this.model.states[state]);
    return {text: String(this.workload.show?.(copy) ?? JSON.stringify(plain(copy)))};
  }
}

/**
 * If a number of JavaScript would change the digits of an integer in the operations to judge, all
 * their integers beyond 2^53 become BigInts.
 */
function parseRequest(line) {
  const request = JSON.parse(line);
  if (!request.ops || !/\d{16}/.test(line)) return request;
  let rounded = false;
  const marked = line.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => {
    if (!/^-?\d+$/.test(token) || Number.isSafeInteger(Number(token))) return token;
    rounded ||= String(Number(token)) !== token;
    return JSON.stringify({[LONG]: token});
  });
  if (!rounded) return request;
  // Without this, JSON.stringify would throw in a model that puts its values into words.
  Object.assign(BigInt.prototype, {toJSON: BigInt.prototype.toJSON ?? function() {
    return String(this);
  }});
  return JSON.parse(marked, (_, value) => value?.[LONG] ? BigInt(value[LONG]) : value);
}

async function serveWorkload(write) {
  const clock = new Int32Array(new SharedArrayBuffer(12));
  new Worker(__filename, {workerData: {file: FILE, clock}}).unref();
  const host = new Host();
  for await (const line of readline.createInterface({input: process.stdin})) {
    const request = parseRequest(line);
    clock.set([request.id, request.timeout_ms], 1);
    Atomics.add(clock, 0, 1);
    let answer;
    try {
      answer = await host[request.do](request);
    } catch (error) {
      answer = {error: inWords(error)};
    }
    Atomics.add(clock, 0, 1);
    write(`${JSON.stringify({id: request.id, ...answer})}\n`);
  }
}

/** How a client reaches its node: host, port, url, prefix, the target's options, and more. */
function storeOf() {
  const store = {settings: hosted.settings};
  for (const [variable, value] of Object.entries(process.env)) {
    if (!variable.startsWith('STORE_')) continue;
    const name = variable.slice(6).toLowerCase().replace(/_(.)/g, (_, c) => c.toUpperCase());
    store[name] = /port$/i.test(name) && /^\d+$/.test(value) ? Number(value) : value;
  }
  return store;
}

async function connect(Client) {
  const made = await new Client(storeOf());
  await made.connect?.();
  return made;
}

async function serveClient(write) {
  const [workload, Client] = await load();
  const named = typeof workload.check === 'string';
  // A driver may report a broken connection as an event, for which nobody listens.
  process.on('uncaughtException', (error) => console.error(error));
  const invoke = async (made, {f, key, value}) => {
    const result = await made[f](key, value);
    // Cleave's checkers expect that an update repeats its argument.
    if (named && f === 'cas' && (result === false || result === 0)) {
      throw new client.Fail('mismatch');
    }
    if (named && client.WITHOUT_VALUE.includes(f) && value !== null) return {type: 'ok'};
    try {
      return {type: 'ok', value: plain(result)};
    } catch (error) {
      throw mistakeOf(made[f], error.message);
    }
  };
  const outcome = (error, sent) => {
    if (error instanceof client.Fail) return plain(error.answer);
    const frames = framesOf(error);
    const own = frames.length > 0 && isUsers(frames[0][0]);
    if (error instanceof Mistake || error instanceof ReferenceError ||
        (own && (error instanceof TypeError || error instanceof RangeError))) {
      return {type: 'info', error: 'mistake', text: inWords(error)};
    }
    const answer = client.outcomeOf(error, sent, (cause) => Client.definite?.(cause));
    const [file, line] = frames.find(([name]) => isUsers(name)) ?? [];
    if (file) answer.text = `${path.relative(FOLDER, file)}:${line}: ${answer.text}`;
    return answer;
  };
  await client.answerRequests(write, () => connect(Client), invoke, outcome);
}

async function main(role) {
  const write = client.reserveOutput();
  try {
    if (role === 'setup') {
      await (await connect((await load())[1])).setup();
    } else {
      await (role === 'client' ? serveClient : serveWorkload)(write);
    }
  } catch (error) {
    console.error(inWords(error));
    process.exit(1);
  }
  process.exit();
}

if (isMainThread) {
  main(process.argv[3]);
} else {
  watch(workerData);
}
