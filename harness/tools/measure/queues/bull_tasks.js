// bull_tasks.js client|worker: a job of BullMQ.
const {Queue, Worker} = require('bullmq');

const server = {host: new URL(process.env.REDIS_URL).hostname, port: 6379};

async function openClient() {
  const queue = new Queue('mail', {connection: {...server, enableOfflineQueue: false}});
  queue.on('error', () => {});
  await queue.waitUntilReady();
  return {
    enqueue: async (key, n) => {
      await queue.add('mail', {n});
    },
    close: () => queue.disconnect(),
  };
}

async function mail(job) {
  await new Promise(done => setTimeout(done, 50));
  console.log('done', job.data.n);
}

if (process.argv[2] === 'client') {
  require('cleave_client').serve(openClient);
} else {
  const timeouts = {lockDuration: 5000, stalledInterval: 5000, maxStalledCount: 100};
  const worker = new Worker('mail', mail, {connection: server, concurrency: 2, ...timeouts});
  worker.on('error', error => console.error('error:', error.message));
}
