// SPDX-License-Identifier: GPL-3.0-or-later
// Each request builds, sorts and serializes a list of orders.
let next = 1;

function total() {
  const orders = [];
  for (let id = 0; id < 100; id++) {
    next = (next * 48271) % 2147483647;
    orders.push({id, customer: `customer-${next % 1000}`, cents: next % 10000});
  }
  orders.sort((left, right) => left.cents - right.cents);
  return JSON.stringify(orders).length;
}

require('http')
  .createServer((request, response) => response.end(String(total())))
  .listen(8080, () => console.log('listening'));
