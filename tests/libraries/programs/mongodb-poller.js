// SPDX-License-Identifier: GPL-3.0-or-later
// Requests read through a pool, and a worker polls for tasks. The driver's heartbeats continue without the worker's loop.
const http = require('http');
const {MongoClient} = require('mongodb');

const tasks = new MongoClient('mongodb://db').db('shop').collection('tasks');

async function poll() {
  try {
    await tasks.findOneAndDelete({due: {$lt: new Date()}});
    console.log('work done');
  } catch (error) {
    console.log(error.message);
    if (process.env.BROKEN === '1') return;
  }
  setTimeout(poll, 1000);
}

if (process.argv[2] === 'app') {
  http.createServer((request, reply) => {
    tasks.findOne().then(task => reply.end(JSON.stringify({task})), () => reply.writeHead(503).end());
  }).listen(8000);
} else {
  poll();
}
