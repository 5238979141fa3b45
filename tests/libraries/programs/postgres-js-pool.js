// SPDX-License-Identifier: GPL-3.0-or-later
// Requests and a job share a pool. postgres.js prepares each statement under a name that is random for each connection.
const http = require('http');
const sql = require('postgres').default('postgres://postgres@db/postgres');

async function expireCarts() {
  try {
    await sql`delete from carts where expiry < ${Date.now()}`;
    console.log('work done');
  } catch (error) {
    console.log(error.message);
    if (process.env.BROKEN === '1') return;
  }
  setTimeout(expireCarts, 5000);
}

sql`create table if not exists carts (id int, expiry bigint)`.then(() => {
  expireCarts();
  http.createServer((request, reply) => {
    sql`select count(*) from carts where id > ${0}`
      .then(rows => reply.end(JSON.stringify(rows)), () => reply.writeHead(503).end());
  }).listen(8000);
});
