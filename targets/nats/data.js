// data.js INTERFACE STEP: the streams of runs in a NATS that the user runs.
const {jetstreamManager} = require('@nats-io/jetstream');
const {PREFIX, connect, create, credentials, given} = require('./connection');

const [type, step] = process.argv.slice(2);
const MOST_RUNS = 200;  // Cleave reads 64 KiB of a list.

function account(info) {
  if (!info.auth_required) return '';
  const proof = given('CONFIG') ?? (given('TOKEN') && 'the token') ??
      (given('CERT') && 'the certificate');
  return given('USER') ?? (proof ? `the owner of ${proof}` : '');
}

async function take() {
  const base = given('PREFIX') ?? '';
  if (!/^[\w-]*$/.test(base)) throw new Error('?prefix= may have letters, digits, _ and -');
  if (given('PASSWORD') && !given('USER')) throw new Error('the password needs a user');
  if (given('CONFIG')) credentials();
  if (step === 'read') return [];
  const connection = await connect({reconnect: false, ignoreClusterUpdates: true});
  const {info} = connection, replicas = info.cluster ? 3 : 1;
  const {streams} = await jetstreamManager(connection, {timeout: 20000});
  const shape = new RegExp(`^(?:KV_)?(${base}cleave_\\d{8}_[0-9a-f]{12}_)`), runs = new Map();
  for await (const name of streams.names()) {
    const prefix = shape.exec(name)?.[1];
    if (prefix) runs.set(prefix, [...runs.get(prefix) ?? [], name]);
  }
  switch (step) {
    case 'check':
      return [{account: account(info), tls: given('TLS') || info.tls_required ? 'verified' : 'none',
               plan: [`give the stream ${replicas > 1 ? 'three replicas' : 'one replica'}`]}];
    case 'create':
      await create(connection, type, replicas, given('OWNER'));
      return [];
    case 'show':
      return [{found: runs.has(PREFIX)}];
    case 'list':
      return Promise.all([...runs].sort().slice(0, MOST_RUNS).map(async ([prefix, [name]]) => (
        {prefix, owner: (await streams.info(name)).config.description})));
    case 'drop':
      for (const name of runs.get(PREFIX) ?? []) await streams.delete(name);
      return [];
    default:
      throw new Error(`there is no step ${step}`);
  }
}

function end(lines, code) {
  for (const line of lines) console.log(JSON.stringify(line));
  process.exit(code);
}

take().then((lines) => end(lines, 0), (error) => end([{error: `${error}`}], 1));
