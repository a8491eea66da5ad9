// admin.js ACTION SERVER INTERFACE: the actions, as `nats stream` does them.
const {setTimeout: sleep} = require('node:timers/promises');
const {createInbox} = require('@nats-io/transport-node');
const {BUCKET, STREAM, connect} = require('./connection');

const [action, servers, type] = process.argv.slice(2);
const stream = type === 'register' ? `KV_${BUCKET}` : STREAM;

async function ask(connection, subject, body) {
  const request = body ? JSON.stringify(body) : '';
  const reply = (await connection.request(`$JS.API.${subject}.${stream}`, request,
                                          {timeout: 3000})).json();
  if (reply.error) throw new Error(reply.error.description);
  return reply;
}

async function stepDown(connection) {
  const leader = async () => (await ask(connection, 'STREAM.INFO')).cluster.leader;
  const old = await leader();
  await ask(connection, 'STREAM.LEADER.STEPDOWN');
  for (let now = old; ; now = await leader().catch(() => old)) {
    if (now && now !== old) return `from ${old} to ${now}`;
    await sleep(50);
  }
}

// The server sends pieces, waits for their acknowledgements, and ends with an empty message.
async function backup(connection) {
  const inbox = createInbox();
  const pieces = connection.subscribe(inbox);
  await ask(connection, 'STREAM.SNAPSHOT', {deliver_subject: inbox});
  let bytes = 0;
  for await (const piece of pieces) {
    if (piece.headers?.code >= 300) throw new Error(piece.headers.description);
    if (piece.data.length === 0) return `${bytes} bytes`;
    bytes += piece.data.length;
    piece.respond();
  }
  throw new Error('the connection closed');
}

connect({servers, reconnect: false}).then(action === 'backup' ? backup : stepDown).then(
    (words) => {
      console.log(words);
      process.exit(0);
    },
    (error) => {
      console.error(error.message);
      process.exit(1);
    });
