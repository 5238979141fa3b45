// SPDX-License-Identifier: GPL-3.0-or-later
// Requests publish readings to JetStream. A durable consumer fetches them in batches, and announces that it is alive.
const http = require('http');
const {setTimeout: sleep} = require('timers/promises');
const {AckPolicy, connect} = require('nats');

async function archive(connection) {
  while (!connection.isClosed()) {
    try {
      const consumer = await connection.jetstream().consumers.get('readings', 'archive');
      for await (const message of await consumer.fetch({max_messages: 20, expires: 5000})) {
        message.ack();
        console.log('work done');
      }
    } catch (error) {
      console.log(error.message);
      await sleep(2000);
    }
  }
}

// The library closes a connection after 10 attempts to reconnect.
async function open() {
  for (;;) {
    try {
      return await connect({servers: 'db'});
    } catch (error) {
      console.log(error.message);
      await sleep(2000);
    }
  }
}

async function main() {
  let connection = await open();
  const manager = await connection.jetstreamManager();
  await manager.streams.add({name: 'readings', subjects: ['readings.*']});
  if (process.argv[2] === 'app') {
    http.createServer((request, reply) => {
      connection.jetstream().publish('readings.hall', '21.5')
        .then(() => reply.end('stored'), () => reply.writeHead(503).end());
    }).listen(8000);
  } else {
    await manager.consumers.add('readings', {durable_name: 'archive', ack_policy: AckPolicy.Explicit});
    setInterval(() => connection.isClosed() || connection.publish('alive.archive'), 10000);
    archive(connection);
  }
  for (;;) {
    await connection.closed();
    connection = await open();
    if (process.argv[2] === 'worker' && process.env.BROKEN !== '1') archive(connection);
  }
}

main();
