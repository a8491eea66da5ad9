// setup.js SERVER INTERFACE: creates the stream. Clients never do, because that would hide a stream
// that the servers have lost.
const {setTimeout: sleep} = require('node:timers/promises');
const {jetstreamManager} = require('@nats-io/jetstream');
const {Kvm} = require('@nats-io/kv');
const {connect, nanos} = require('@nats-io/transport-node');

const [servers, type] = process.argv.slice(2);

async function create(connection) {
  if (type === 'register') return new Kvm(connection).create('registers', {replicas: 3});
  const {streams, consumers} = await jetstreamManager(connection);
  await streams.add({name: 'log', subjects: ['log.*'], num_replicas: 3, allow_direct: true,
                     retention: type === 'queue' ? 'workqueue' : 'limits'});
  if (type !== 'queue') return;
  await consumers.add('log', {durable_name: 'work', ack_policy: 'explicit', ack_wait: nanos(2000)});
}

// Servers are healthy before their leader knows where it can place three replicas. On a busy
// machine, 2.10 has not known it after half a minute.
async function main() {
  const connection = await connect({servers});
  for (let attempt = 0; attempt < 300; attempt++) {
    await create(connection).then(() => process.exit(0), (error) => console.error(error.message));
    await sleep(300);
  }
  process.exit(1);
}

main();
