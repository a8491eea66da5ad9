// setup.js SERVER INTERFACE: creates the stream. Clients never do, because that would hide a stream
// that the servers have lost.
const {setTimeout: sleep} = require('node:timers/promises');
const {connect, create} = require('./connection');

const [servers, type] = process.argv.slice(2);

// Servers are healthy before their leader knows where it can place three replicas. On a busy
// machine, 2.10 has not known it after half a minute.
async function main() {
  const connection = await connect({servers});
  for (let attempt = 0; attempt < 300; attempt++) {
    await create(connection, type, 3)
        .then(() => process.exit(0), (error) => console.error(error.message));
    await sleep(300);
  }
  process.exit(1);
}

main();
