// bull3_tasks.js client|worker: a job of Bull, the predecessor of BullMQ.
const Queue = require('bull');

function open() {
  const queue = new Queue('mail', process.env.REDIS_URL, {settings: {maxStalledCount: 100}});
  queue.on('error', error => console.error('error:', error.message));
  return queue;
}

async function openClient() {
  const queue = await open().isReady();
  return {
    enqueue: async (key, n) => {
      await queue.add({n});
    },
    close: () => queue.close(),
  };
}

async function mail(job) {
  await new Promise(done => setTimeout(done, 50));
  console.log('done', job.data.n);
}

if (process.argv[2] === 'client') {
  require('cleave_client').serve(openClient);
} else {
  open().process(2, mail);
}
