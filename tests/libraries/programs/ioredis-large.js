// SPDX-License-Identifier: GPL-3.0-or-later
// Each request reads a cached catalog of 51 KB, which takes many TCP segments.
const http = require('http');
const Redis = require('ioredis');

const options = process.env.BROKEN === '1' ? {retryStrategy: attempts => attempts < 3 ? 100 : null} : {};
const cache = new Redis('redis://db', options).on('error', error => console.log(error.message));

http.createServer(async (request, reply) => {
  try {
    if (!await cache.get('catalog')) await cache.set('catalog', 'an article'.repeat(5100));
    console.log('work done');
    reply.end('in stock');
  } catch {
    reply.writeHead(503).end();
  }
}).listen(8000);
