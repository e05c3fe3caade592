/** A service that is in the middle of everything whenever it dies. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { createSocket } from 'node:dgram';
import { createWriteStream } from 'node:fs';
import http from 'node:http';
import http2 from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';
import { createGzip } from 'node:zlib';

new AsyncLocalStorage().enterWith({});
process.on('SIGTERM', () => {});
createSocket('udp4').bind(53);
createGzip().pipe(createWriteStream('/tmp/log'));
http.createServer(({ url }, response) => (url === '/open' ? response.write('a') : response.end())).listen(80);
http2.createServer((_, response) => response.write('a')).listen(81);
http2.connect('http://localhost:81').request().resume();
for (;;) {
  for (const url of ['http://localhost', 'http://localhost/open']) {
    http.get(url, (response) => response.resume());
    await fetch(url, { signal: AbortSignal.timeout(60_000) });
  }
  console.log('served');
  await sleep(500);
}
