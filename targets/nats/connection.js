// Connects with the access of --connect if there is one, and names and creates the run's stream.
const {checkServerIdentity} = require('node:tls');
const {jetstreamManager} = require('@nats-io/jetstream');
const {Kvm} = require('@nats-io/kv');
const nats = require('@nats-io/transport-node');

const given = (name) => process.env[`CLEAVE_${name}`] || undefined;
const PREFIX = given('RUN_PREFIX') ?? '';
const STREAM = `${PREFIX}log`, BUCKET = `${PREFIX}registers`;

// The driver would send both logins, and it finds the end of a line only by its newline.
function credentials() {
  if (given('USER')) throw new Error(`${given('CONFIG')} and the user are two logins: give one`);
  const text = (given('TEXT_CONFIG') ?? '').replaceAll('\r', '');
  if (text.match(/^-+BEGIN /gm)?.length !== 2) {
    throw new Error(`${given('CONFIG')} must have a JWT and a seed, as a .creds file does`);
  }
  return Buffer.from(`${text}\n`);
}

function connect(options) {
  const host = given('HOST');
  if (!host) return nats.connect(options);
  const all = {...options, servers: `${host.includes(':') ? `[${host}]` : host}:${given('PORT')}`};
  if (given('USER')) Object.assign(all, {user: given('USER'), pass: given('PASSWORD')});
  else if (given('TOKEN')) all.token = given('TOKEN');
  if (given('CONFIG')) all.authenticator = nats.credsAuthenticator(credentials());
  if (given('TLS')) {
    all.tls = {caFile: given('CACERT'), certFile: given('CERT'),
               keyFile: given('KEY') ?? given('CERT'),
               // For an IP address, Node.js would expect the name localhost.
               checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate)};
  }
  return nats.connect(all);
}

async function create(connection, type, replicas, description) {
  if (type === 'register') return new Kvm(connection).create(BUCKET, {replicas, description});
  const {streams, consumers} = await jetstreamManager(connection);
  await streams.add({name: STREAM, subjects: [`${STREAM}.*`], num_replicas: replicas, description,
                     allow_direct: true, retention: type === 'queue' ? 'workqueue' : 'limits'});
  if (type !== 'queue') return;
  await consumers.add(STREAM, {durable_name: 'work', ack_policy: 'explicit',
                               ack_wait: nats.nanos(2000)});
}

module.exports = {BUCKET, PREFIX, STREAM, connect, create, credentials, given};
