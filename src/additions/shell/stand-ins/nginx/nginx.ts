/**
 * `nginx`: a web server that supports the usual simple configurations. Unsupported directives are logged. Models nginx
 * in its official image, including templates with variables.
 */
import type { Server as HttpServer } from 'node:http';
import { posix } from 'node:path';
import { matchesPattern } from '../../interpreter/pattern.ts';
import type { AsyncCall, AsyncTool } from '../async-tool.ts';
import { type Handler, type ServerIdentity, serve, serveUntilEnd } from '../http-serving.ts';
import { Log } from '../log.ts';
import { pathOf } from '../static-files.ts';
import { clientOf, commonLine, requestLine } from '../web-log.ts';
import { type Exchange, pageOf } from './request.ts';
import { respond } from './respond.ts';
import { findLocation, findServer, type Server, type Settings, settingsOf } from './settings.ts';
import { ConfigurationError, type Directive, parseConfiguration } from './syntax.ts';

const mainFile = '/etc/nginx/nginx.conf';
/** Files of the image that do not affect what is served, so they are not read. */
const known = /\/(mime\.types|fastcgi_params|modules-enabled\/.*|scgi_params|uwsgi_params)$/;

export const nginx: AsyncTool = async (call) => {
  const { args } = call;
  const log = new ErrorLog(call);
  const file = (args.includes('-c') ? args[args.indexOf('-c') + 1] : null) ?? mainFile;
  if (args.some((arg) => /^-[vV]$/.test(arg))) {
    await call.stderr.write('nginx version: nginx/threemaster\n');
    return 0;
  }
  if (args.includes('-s')) {
    await call.stderr.write('nginx: [error] no signals here: a new configuration takes a new container\n');
    return 1;
  }
  try {
    await fillTemplates(call);
    const directives = await readConfiguration(call, file);
    const settings = settingsOf(directives);
    for (const each of settings.unknown) log.tell('warn', `this nginx does not know ${each}`);
    if (args.includes('-t')) return await tested(call, file);
    const servers = await open(call, settings, log);
    const stays =
      /\bdaemon\s+off\b/.test(args.join(' ')) ||
      directives.some(({ name, args: [value] }) => name === 'daemon' && value === 'off');
    // In the background, the server continues as long as the container runs.
    return stays ? await serveUntilEnd(call, servers) : 0;
  } catch (error) {
    const { code, message, port } = error as NodeJS.ErrnoException & { readonly port?: number };
    if (error instanceof ConfigurationError) log.tell('emerg', message);
    else if (code === 'EADDRINUSE') log.tell('emerg', `bind() to 0.0.0.0:${port} failed (98: Address in use)`);
    else if (code === 'EACCES')
      log.tell(
        'emerg',
        `bind() to 0.0.0.0:${port} failed (13: Permission denied): this machine keeps low ports for root`,
      );
    else throw error;
    return 1;
  } finally {
    await log.written();
  }
};

async function tested({ stderr }: AsyncCall, file: string): Promise<number> {
  await stderr.write(
    `nginx: the configuration file ${file} syntax is ok\nnginx: configuration file ${file} test is successful\n`,
  );
  return 0;
}

class ErrorLog extends Log {
  tell(level: 'emerg' | 'error' | 'warn' | 'notice', message: string): void {
    this.print(`[${level}] 1#1: ${message}`);
  }
}

/** Creates configuration files from templates. Variables are replaced if they exist in the environment. */
async function fillTemplates({ fs, env }: AsyncCall): Promise<void> {
  const names = await fs.readdir('/etc/nginx/templates').catch(() => []);
  for (const name of names.filter((each) => each.endsWith('.template'))) {
    const text = await fs.readText(`/etc/nginx/templates/${name}`);
    const filled = text.replaceAll(/\$(?:\{(\w+)\}|(\w+))/g, (found, braced?: string, plain?: string) => {
      const variable = braced ?? plain ?? '';
      return Object.hasOwn(env, variable) ? (env[variable] ?? '') : found;
    });
    await fs.mkdir('/etc/nginx/conf.d', { recursive: true });
    await fs.writeFile(`/etc/nginx/conf.d/${name.replace(/\.template$/, '')}`, filled);
  }
}

/** Reads a file and all files that it includes. */
async function readConfiguration(call: AsyncCall, file: string): Promise<readonly Directive[]> {
  const text = await call.fs.readText(file).catch(() => {
    throw new ConfigurationError(`open() "${file}" failed (2: No such file or directory)`);
  });
  const included = async (directives: readonly Directive[]): Promise<readonly Directive[]> => {
    const all: Directive[] = [];
    for (const directive of directives) {
      if (directive.name === 'include') {
        for (const each of await filesOf(call, directive.args[0] ?? ''))
          all.push(...(await readConfiguration(call, each)));
      } else all.push(directive.block === null ? directive : { ...directive, block: await included(directive.block) });
    }
    return all;
  };
  return included(parseConfiguration(text, file));
}

async function filesOf({ fs }: AsyncCall, given: string): Promise<readonly string[]> {
  const path = posix.resolve('/etc/nginx', given);
  if (known.test(path)) return [];
  if (!/[*?[]/.test(path)) return [path];
  const folder = posix.dirname(path);
  const names = await fs.readdir(folder).catch(() => []);
  return names
    .filter((name) => matchesPattern(name, posix.basename(path)))
    .toSorted()
    .map((name) => posix.join(folder, name));
}

/** Listens at the ports of all servers. */
async function open(call: AsyncCall, settings: Settings, log: ErrorLog): Promise<readonly HttpServer[]> {
  const ports = new Set(settings.servers.flatMap(({ listens }) => listens.map(({ port }) => port)));
  const servers: HttpServer[] = [];
  for (const port of ports) servers.push(await listen(call, settings, port, log));
  log.tell('notice', 'start worker processes');
  return servers;
}

async function listen(call: AsyncCall, settings: Settings, port: number, log: ErrorLog): Promise<HttpServer> {
  const servers = settings.servers.filter(({ listens }) => listens.some((listen) => listen.port === port));
  const secure = servers.find(({ listens }) => listens.some((listen) => listen.port === port && listen.isSecure));
  const access = new Log({ stderr: call.stdout });
  const identity = secure === undefined ? undefined : await identityOf(call, secure);
  const scheme = secure === undefined ? 'http' : 'https';
  const handler: Handler = (request, url, response) => {
    const server = findServer(servers, request.headers.host ?? '', port);
    if (server === undefined) return void response.destroy();
    return reply({ call, settings, server, request, response, port, scheme }, pathOf(url), log, access);
  };
  const listens = servers.flatMap((server) => server.listens).filter((each) => each.port === port);
  return serve(call.container, { port, addresses: listens.map(({ target }) => target) }, handler, identity);
}

async function identityOf({ fs }: AsyncCall, { certificate, key }: Server): Promise<ServerIdentity> {
  const read = (path: string): Promise<string> =>
    fs.readText(posix.resolve('/etc/nginx', path)).catch(() => {
      throw new ConfigurationError(`cannot load certificate "${path}": no such file`);
    });
  return { cert: await read(certificate), key: await read(key) };
}

async function reply(reported: Omit<Exchange, 'logError'>, path: string, log: ErrorLog, access: Log): Promise<void> {
  const { server, request, response } = reported;
  const { isLogged } = findLocation(server.locations, path)?.scope ?? server.scope;
  const logError = (message: string): void => {
    const of = `client: ${clientOf(request)}, server: ${server.names[0] ?? ''}, request: "${requestLine(request)}", host: "${request.headers.host ?? ''}"`;
    log.tell('error', `*1 ${message}, ${of}`);
  };
  response.setHeader('Server', 'nginx');
  response.once('close', () => {
    const bytes = Number(response.getHeader('Content-Length') ?? 0);
    const { referer = '-', 'user-agent': agent = '-', 'x-forwarded-for': forwarded = '-' } = request.headers;
    const line = commonLine(request, response.statusCode, request.method === 'HEAD' ? 0 : bytes);
    if (isLogged) access.write(`${line} "${referer}" "${agent}" "${String(forwarded)}"\n`);
  });
  try {
    await respond({ ...reported, logError }, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_STREAM_PREMATURE_CLOSE') return;
    logError((error as Error).message);
    if (response.headersSent) response.destroy();
    else response.writeHead(500, { 'Content-Type': 'text/html' }).end(pageOf(500));
  }
}
