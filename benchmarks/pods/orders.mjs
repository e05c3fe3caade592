/** A service on node:http. With NEXT, it passes each request on to that URL before it replies. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const { NEXT } = process.env;

createServer(async (request, response) => {
  const body = await text(request);
  response.end(NEXT ? await (await fetch(NEXT, { method: 'POST', body })).text() : body);
}).listen(80);
