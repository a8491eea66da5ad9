// graphile_tasks.js client|worker|migrate: a job of Graphile Worker.
const {makeWorkerUtils, run, runMigrations} = require('graphile-worker');

const options = {connectionString: process.env.DATABASE_URL};

async function openClient() {
  const queue = await makeWorkerUtils(options);
  return {
    enqueue: async (key, n) => {
      await queue.addJob('mail', {n});
    },
    close: () => queue.release(),
  };
}

async function mail({n}) {
  await new Promise(done => setTimeout(done, 50));
  console.log('done', n);
}

if (process.argv[2] === 'client') {
  require('cleave_client').serve(openClient);
} else if (process.argv[2] === 'migrate') {
  runMigrations(options);
} else {
  run({...options, concurrency: 2, taskList: {mail}});
}
