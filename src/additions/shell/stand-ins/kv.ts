/**
 * `threemaster/kv`: a small key-value store with an HTTP API: GET, PUT and DELETE for /keys/NAME, GET of /keys for all
 * names. Each value is a file in the data folder, which is replaced atomically. So with a persistent volume, the data
 * outlives the pod. Options: `--data` (default: /data), `--port` (default: 6379).
 */
import { posix } from 'node:path';
import type { Container } from '../../node-pods/container/container.ts';
import { bodyOf, endPolitely, option, respond, serve } from './http-serving.ts';

export async function keyValueStore(container: Container): Promise<void> {
  const { args, fs } = container;
  const port = Number(option(args, 'port') ?? container.env['PORT'] ?? 6_379);
  const folder = option(args, 'data') ?? '/data';
  await fs.mkdir(folder, { recursive: true });
  const draft = posix.join(folder, '.draft');
  /** Writes run one after another, because they use the same temporary file. */
  let last: Promise<void> = Promise.resolve();
  const server = await serve(container, port, async (request, url, response) => {
    if (url.pathname === '/keys') {
      const names = (await fs.readdir(folder)).filter((name) => !name.startsWith('.')).map(decodeURIComponent);
      return respond(response, 200, `${JSON.stringify(names.toSorted())}\n`, 'application/json');
    }
    const name = /^\/keys\/([^/]+)$/.exec(url.pathname)?.[1];
    if (name === undefined)
      return respond(
        response,
        url.pathname === '/healthz' ? 200 : 404,
        url.pathname === '/healthz' ? 'ok\n' : 'not found\n',
      );
    // The name is encoded, so that it is a single part of the path and does not begin with a dot.
    const path = posix.join(folder, encodeURIComponent(decodeURIComponent(name)).replace(/^\./, '%2E'));
    switch (request.method) {
      case 'GET': {
        const value = await fs.readFile(path).catch(() => null);
        return value === null
          ? respond(response, 404, 'not found\n')
          : respond(response, 200, value, 'application/octet-stream');
      }
      case 'PUT': {
        const value = await bodyOf(request);
        last = last.then(async () => {
          await fs.writeFile(draft, value);
          await fs.rename(draft, path);
        });
        await last;
        return respond(response, 200, 'ok\n');
      }
      case 'DELETE':
        await fs.remove(path, { force: true });
        return respond(response, 200, 'ok\n');
      default:
        return respond(response, 405, 'GET, PUT and DELETE only\n');
    }
  });
  endPolitely(container, [server]);
  container.stdout.write(`listening on ${container.address}:${port}\n`);
}
