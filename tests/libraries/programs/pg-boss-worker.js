// SPDX-License-Identifier: GPL-3.0-or-later
// The app queues an export every 5 s, and shows the backlog. A worker takes the exports from PostgreSQL.
const http = require('http');
const {PgBoss} = require('pg-boss');

const log = error => console.log(error.message);

async function main() {
  const boss = new PgBoss('postgres://postgres@db/postgres').on('error', log);
  await boss.start();
  await boss.createQueue('exports');
  if (process.argv[2] === 'app') {
    setInterval(() => boss.send('exports', {until: new Date()}).catch(log), 5000);
    http.createServer((request, reply) => {
      boss.getQueue('exports').then(queue => reply.end(JSON.stringify({waiting: queue.queuedCount})),
                                    () => reply.writeHead(503).end());
    }).listen(8000);
  } else {
    await boss.work('exports', async ([job]) => console.log('work done', job.id));
    if (process.env.BROKEN === '1') boss.once('error', () => boss.offWork('exports'));
  }
}

main();
