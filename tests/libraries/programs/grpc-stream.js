// SPDX-License-Identifier: GPL-3.0-or-later
// Each request makes a unary call. A stream of prices shares its HTTP/2 connection.
const http = require('http');
const grpc = require('@grpc/grpc-js');

const encode = value => Buffer.from(JSON.stringify(value));
const codec = {
  requestSerialize: encode, requestDeserialize: JSON.parse, responseSerialize: encode, responseDeserialize: JSON.parse,
};
const service = {quote: {path: '/Prices/Quote', ...codec}, watch: {path: '/Prices/Watch', responseStream: true, ...codec}};

function watch(client) {
  const metadata = new grpc.Metadata({waitForReady: true}); // the server may start later
  client.watch({}, metadata).on('data', () => console.log('work done')).on('error', error => {
    console.log(error.message);
    if (process.env.BROKEN !== '1') setTimeout(watch, 1000, client);
  });
}

if (process.argv[2] === 'app') {
  const Client = grpc.makeGenericClientConstructor(service);
  const client = new Client('prices:50051', grpc.credentials.createInsecure());
  watch(client);
  http.createServer((request, reply) => {
    client.quote({}, (error, quote) => error ? reply.writeHead(503).end() : reply.end(encode(quote)));
  }).listen(8000);
} else {
  const server = new grpc.Server();
  server.addService(service, {
    quote: (call, answer) => answer(null, {cents: 250}),
    watch: call => {
      const timer = setInterval(() => call.write({cents: 250}), 1000);
      call.on('cancelled', () => clearInterval(timer));
    },
  });
  server.bindAsync('0.0.0.0:50051', grpc.ServerCredentials.createInsecure(), error => {
    if (error) throw error;
  });
}
