// SPDX-License-Identifier: GPL-3.0-or-later
// Requests append to a stream. After an error, the consumer reads its pending entries before it takes new ones.
const http = require('http');
const {setTimeout: sleep} = require('timers/promises');
const {createClient} = require('redis');

async function consume(redis) {
  await redis.xGroupCreate('visits', 'statistics', '0', {MKSTREAM: true}).catch(error => {
    if (!error.message.startsWith('BUSYGROUP')) throw error;
  });
  let id = '>';
  redis.on('reconnecting', () => { id = '0'; });
  for (;;) {
    try {
      const streams = await redis.xReadGroup('statistics', 'counter', {key: 'visits', id}, {COUNT: 50, BLOCK: 5000});
      const entries = streams?.[0].messages ?? [];
      for (const entry of entries) {
        await redis.multi().hIncrBy('views', entry.message.page, 1).xAck('visits', 'statistics', entry.id).exec();
        console.log('work done');
      }
      if (entries.length === 0 && process.env.BROKEN !== '1') id = '>';
    } catch (error) {
      console.log(error.message);
    }
    await sleep(500);
  }
}

function serve(redis) {
  http.createServer((request, reply) => {
    redis.xAdd('visits', '*', {page: request.url}).then(() => reply.end('welcome'), () => reply.writeHead(503).end());
  }).listen(8000);
}

createClient({url: 'redis://db'}).on('error', error => console.log(error.message)).connect()
  .then(process.argv[2] === 'app' ? serve : consume);
