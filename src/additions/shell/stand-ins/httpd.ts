/**
 * `httpd`: a file server, either like Apache or like busybox. The image `httpd` starts the first one, and `httpd -f -p
 * 8080 -h /www` the second one.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { optionTable, readOptions } from '../interpreter/options.ts';
import type { AsyncCall, AsyncTool } from './async-tool.ts';
import { type Binding, respond, serve, serveUntilEnd } from './http-serving.ts';
import { Log } from './log.ts';
import { escaped, findFile, listFolder, pathOf, sendFile } from './static-files.ts';
import { commonLine } from './web-log.ts';

const configuration = '/usr/local/apache2/conf/httpd.conf';
const busyboxOptions = optionTable('f p= h= v i c= u= r= e= d= m=');

interface Site {
  readonly root: string;
  readonly indexes: readonly string[];
  readonly lists: boolean;
  readonly server: string;
  /** Returns the page for an error status. */
  page(title: string, text: string): string;
}

const reasons: Readonly<Record<number, readonly [title: string, text: string]>> = {
  403: ['Forbidden', "You don't have permission to access this resource."],
  404: ['Not Found', 'The requested URL was not found on this server.'],
  405: ['Method Not Allowed', 'This server gives files; it takes none.'],
};

/** Options of Apache begin with `-D`. All other options belong to busybox. */
export const httpd: AsyncTool = (call) =>
  call.args.some((arg) => /^-[DkXtS]/.test(arg)) ? httpdForeground(call) : busyboxHttpd(call);

async function busyboxHttpd(call: AsyncCall): Promise<number> {
  const options = readOptions(call.args, busyboxOptions);
  const root = call.fs.absolute(options.value('h') ?? '.');
  const page = (title: string, text: string): string =>
    `<HTML><HEAD><TITLE>${title}</TITLE></HEAD>\n<BODY><H1>${title}</H1>\n${text}\n</BODY></HTML>\n`;
  const site = { root, indexes: ['index.html'], lists: false, server: '', page };
  const log = new Log(call);
  const server = await serve(call.container, bindingOf(options.value('p') ?? '80'), async (request, url, response) => {
    await send(call, site, request, url, response);
    if (options.has('v'))
      log.write(`${request.socket.remoteAddress ?? ''}: url:${url.pathname}\nresponse:${response.statusCode}\n`);
  });
  // Without -f, the server continues in the background as long as the container runs.
  return options.has('f') ? serveUntilEnd(call, [server]) : 0;
}

/** Reads `[ADDRESS:]PORT`. */
function bindingOf(text: string): Binding {
  return { port: Number(/\d+$/.exec(text)?.[0]), addresses: [text] };
}

/** Apache as in its official image. It reads `Listen`, `DocumentRoot` and `DirectoryIndex` from its configuration. */
export const httpdForeground: AsyncTool = async (call) => {
  const text = await call.fs.readText(configuration).catch(() => '');
  const said = (name: string): readonly string[] =>
    [...text.matchAll(new RegExp(`^\\s*${name}\\s+(.*?)\\s*$`, 'gim'))].map(([, value = '']) =>
      value.replaceAll('"', ''),
    );
  const bindings = said('Listen').map(bindingOf);
  const page = (title: string, reason: string): string =>
    `<!DOCTYPE HTML PUBLIC "-//IETF//DTD HTML 2.0//EN">\n<html><head>\n<title>${title}</title>\n</head><body>\n<h1>${title.replace(/^\d+ /, '')}</h1>\n<p>${reason}</p>\n</body></html>\n`;
  const site: Site = {
    root: said('DocumentRoot')[0] ?? '/usr/local/apache2/htdocs',
    indexes: said('DirectoryIndex')[0]?.split(/\s+/) ?? ['index.html'],
    lists: true,
    server: 'Apache',
    page,
  };
  const access = new Log({ stderr: call.stdout });
  const errors = new Log(call);
  const servers = [];
  for (const at of bindings.length === 0 ? [80] : bindings) {
    const server = await serve(call.container, at, async (request, url, response) => {
      const bytes = await send(call, site, request, url, response);
      access.write(`${commonLine(request, response.statusCode, bytes === 0 ? '-' : bytes)}\n`);
    });
    servers.push(server);
  }
  errors.write(`[mpm_event:notice] [pid 1] Apache configured -- resuming normal operations\n`);
  return serveUntilEnd(call, servers);
};

/** Responds with a file, a list of files or an error page. Resolves with the size of the body. */
async function send(
  { container: { fs } }: AsyncCall,
  site: Site,
  request: IncomingMessage,
  url: URL,
  response: ServerResponse,
): Promise<number> {
  if (site.server !== '') response.setHeader('Server', site.server);
  const say = (status: number, body: string): number => {
    respond(response, status, request.method === 'HEAD' ? '' : body, 'text/html; charset=iso-8859-1');
    return Buffer.byteLength(body);
  };
  const refuse = (status: number): number => {
    const [title, text] = reasons[status] ?? ['', ''];
    return say(status, site.page(`${status} ${title}`, text));
  };
  if (request.method !== 'GET' && request.method !== 'HEAD') return refuse(405);
  const found = await findFile(fs, site.root, pathOf(url), site.indexes);
  switch (found.type) {
    case 'file':
      return sendFile(fs, found, request, response);
    case 'missing':
      return refuse(404);
    case 'unfinished':
      response.setHeader('Location', `http://${request.headers.host ?? ''}${url.pathname}/`);
      return say(301, site.page('301 Moved Permanently', 'The document has moved.'));
    case 'folder': {
      if (!site.lists) return refuse(site.server === '' ? 404 : 403);
      const items = (await listFolder(fs, found.path)).map(
        (name) => `<li><a href="${encodeURI(name)}"> ${escaped(name)}</a></li>\n`,
      );
      const title = `Index of ${escaped(pathOf(url)).replace(/(.)\/$/, '$1')}`;
      return say(
        200,
        `<html>\n <head>\n  <title>${title}</title>\n </head>\n <body>\n<h1>${title}</h1>\n<ul>${items.join('')}</ul>\n</body></html>\n`,
      );
    }
  }
}
