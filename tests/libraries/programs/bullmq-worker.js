// SPDX-License-Identifier: GPL-3.0-or-later
// Each request queues a job for a worker.
const http = require('http');
const {Queue, Worker} = require('bullmq');

const options = {connection: {host: 'db'}};

if (process.argv[2] === 'app') {
  const queue = new Queue('mail', options).on('error', error => console.log(error.message));
  http.createServer((request, reply) => {
    queue.add('welcome', {user: 7}).then(() => reply.end('queued'), () => reply.writeHead(503).end());
  }).listen(8000);
} else {
  const worker = new Worker('mail', async () => console.log('work done'), options);
  worker.on('error', error => {
    console.log(error.message);
    if (process.env.BROKEN === '1') worker.pause(true);
  });
}
