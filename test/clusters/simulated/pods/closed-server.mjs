// Serves one request and closes its server. The parser of that request stays in the pool.
import { createServer, get } from 'node:http';

createServer(function serve(_, response) {
  response.end();
  // Built-in objects are shared with the test.
  this.close(() => Object.assign(Math, { server: new WeakRef(this) }));
}).listen(80, () => get('http://localhost', { agent: false }, (response) => response.resume()));
setInterval(() => {}, 1_000);
