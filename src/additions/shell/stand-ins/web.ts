/**
 * `threemaster/web`: a static web server. A folder is served by its index.html. An empty root folder has a page with
 * the name of the pod. Options: `--port` (default: $PORT or 80), `--root` (default: /usr/share/nginx/html).
 */
import { posix } from 'node:path';
import type { Container } from '../../node-pods/container/container.ts';
import { endPolitely, option, respond, serve } from './http-serving.ts';
import { contentTypes, findFile, pathOf, sendFile } from './static-files.ts';

const indexes = ['index.html'];

export async function web(container: Container): Promise<void> {
  const { args, env, fs, stdout } = container;
  const port = Number(option(args, 'port') ?? env['PORT'] ?? 80);
  const root = option(args, 'root') ?? '/usr/share/nginx/html';
  if (!fs.exists(root)) await fs.mkdir(root, { recursive: true });
  const server = await serve(container, port, async (request, url, response) => {
    const { method = '' } = request;
    const path = pathOf(url);
    const asked = await findFile(fs, root, path, indexes);
    const found = asked.type === 'unfinished' ? await findFile(fs, root, `${path}/`, indexes) : asked;
    if (method !== 'GET' && method !== 'HEAD') respond(response, 405, '405 Method Not Allowed\n');
    else if (found.type === 'file') {
      const type = contentTypes[posix.extname(found.path)] ?? '';
      if (type.startsWith('text/')) response.setHeader('Content-Type', `${type}; charset=utf-8`);
      await sendFile(fs, found, request, response);
    } else if (path === '/') respond(response, 200, welcome(container), 'text/html; charset=utf-8');
    else respond(response, 404, '404 Not Found\n');
    stdout.write(`${request.socket.remoteAddress ?? '-'} "${method} ${url.pathname}" ${response.statusCode}\n`);
  });
  endPolitely(container, [server]);
  stdout.write(`listening on ${container.address}:${port}\n`);
}

function welcome({ hostname, address }: Container): string {
  return `<!doctype html><title>threemaster/web</title><h1>It works</h1><p>${hostname} at ${address}</p>\n`;
}
