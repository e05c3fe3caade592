// What the services have in common: JSON over HTTP, and a journal on their volume.
import { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

export const hasBug = process.env.BUG === 'true';

export async function call(url, body = {}, timeoutMs = 5000) {
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(timeoutMs),
  });
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return response.json();
}

export function serve(routes) {
  return createServer(async (request, response) => {
    // After the restart of a node, a client can keep a connection to the pod that has inherited an address.
    if (routes[request.url] === undefined) return response.writeHead(421, { connection: 'close' }).end();
    try {
      response.end(JSON.stringify((await routes[request.url](await json(request), response)) ?? null));
    } catch (error) {
      response.writeHead(503).end(error.message);
    }
  }).listen(80);
}

export function sync(path) {
  const descriptor = openSync(path, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}

/** Passes each record of a log to `apply`, up to the first torn one. Returns the length of the whole records. */
export function replay(text, apply) {
  let validBytes = 0;
  for (const line of text.split('\n').slice(0, -1)) {
    try {
      apply(JSON.parse(line));
    } catch {
      break;
    }
    validBytes += Buffer.byteLength(line) + 1;
  }
  return validBytes;
}

/** Replays the journal through `apply`, and returns a function that commits one more entry. */
export function journal(apply) {
  const path = '/data/journal';
  if (!existsSync(path)) appendFileSync(path, '');
  truncateSync(path, replay(readFileSync(path, 'utf8'), apply));
  sync(path);
  sync('/data');
  return (entry) => {
    appendFileSync(path, `${JSON.stringify(entry)}\n`, { flush: true });
    apply(entry);
  };
}
