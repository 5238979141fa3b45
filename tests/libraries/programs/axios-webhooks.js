// SPDX-License-Identifier: GPL-3.0-or-later
// Each request queues a webhook, and at most four are in flight. The app also polls the partner's status.
const {randomUUID} = require('crypto');
const http = require('http');
const {Sema} = require('async-sema');
const axios = require('axios');

const partner = axios.create({baseURL: 'http://partner:9000'});
const slots = new Sema(4);

async function deliver(order) {
  await slots.acquire();
  try {
    await partner.put(`/orders/${order}/state`, {state: 'placed'});
    console.log('work done');
  } catch (error) {
    console.log(error.message);
    if (process.env.BROKEN === '1') return;
  }
  slots.release();
}

if (process.argv[2] === 'app') {
  setInterval(() => partner.get('/status').catch(error => console.log(error.message)), 3000);
  http.createServer((request, reply) => {
    deliver(randomUUID());
    reply.end('placed');
  }).listen(8000);
} else {
  http.createServer((request, reply) => request.resume().on('end', () => reply.end('{"ok":true}'))).listen(9000);
}
