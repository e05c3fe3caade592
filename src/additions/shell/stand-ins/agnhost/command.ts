/**
 * Helpers for the subcommands of our stand-in for `agnhost`, the test program of Kubernetes' e2e suite. `command`
 * defines a subcommand with typed flags. The HTTP helpers imitate Go's net/http, because tests compare the responses.
 */
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import { joinHostPort } from '../../../../base/host-port.ts';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import type { Handler, ServerIdentity } from '../http-serving.ts';
import type { Log } from '../log.ts';
import { escaped } from '../static-files.ts';
import { FlagError, type Flags, type FlagValues, readFlags } from './flags.ts';

export interface Command {
  /** One line for the list of commands. */
  readonly summary: string;
  readonly flags: Flags;
  /** The arguments after the flags, for the usage text. Default: none. */
  readonly operands?: string;
  run(call: AsyncCall, log: Log): Promise<number>;
}

const redirectCode = 302;

interface Definition<All extends Flags> {
  readonly summary: string;
  readonly flags: All;
  readonly operands?: string;
  /** Resolves with the exit code. */
  run(call: AsyncCall, flags: FlagValues<All>, log: Log, operands: readonly string[]): Promise<number> | number;
}

/** The exit code for features that this runtime does not have. */
const missingCode = 1;

export function command<All extends Flags>({ summary, flags, operands, run }: Definition<All>): Command {
  return {
    summary,
    flags,
    ...(operands === undefined ? {} : { operands }),
    async run(call, log) {
      const read = readFlags(call.args, flags);
      if (operands === undefined && read.operands.length > 0)
        throw new FlagError(`accepts at most 0 arg(s), received ${read.operands.length}`);
      return run(call, read.values as FlagValues<All>, log, read.operands);
    },
  };
}

/** Returns a command that is not supported, because a thread of this process cannot provide what it needs. */
export function missing(summary: string, reason: string): Command {
  return {
    summary,
    flags: {},
    run(_call, log) {
      log.write(`agnhost: ${reason}\n`);
      return Promise.resolve(missingCode);
    },
  };
}

/** Responds with a redirect and a page for browsers without support for it, as servers in Go do. */
export function redirectTo(
  { method }: IncomingMessage,
  response: ServerResponse,
  location: string,
  code: number = redirectCode,
): void {
  const text = STATUS_CODES[code] ?? '';
  response.writeHead(code, { Location: location, 'Content-Type': 'text/html; charset=utf-8' });
  response.end(method === 'GET' ? `<a href="${escaped(location)}">${text}</a>.\n\n` : '');
}

/** Responds like http.Error in Go. */
export function refuse(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', 'X-Content-Type-Options': 'nosniff' });
  response.end(`${message}\n`);
}

/** Chooses a handler by path, like http.ServeMux in Go. A path that ends with a slash includes everything below it. */
export function route(routes: Readonly<Record<string, Handler>>): Handler {
  return (request, url, response) => {
    const { pathname } = url;
    const paths = Object.keys(routes).filter(
      (path) => path === pathname || (path.endsWith('/') && pathname.startsWith(path)),
    );
    const [longest] = paths.toSorted((left, right) => right.length - left.length);
    const handler = longest === undefined ? undefined : routes[longest];
    return handler === undefined ? refuse(response, 404, '404 page not found') : handler(request, url, response);
  };
}

/** Reads the certificate and the key of a command. Rejects with a message about the missing one. */
export async function identityOf(
  { fs }: Pick<AsyncCall, 'fs'>,
  certificate: string,
  key: string,
): Promise<ServerIdentity> {
  if (certificate === '' || key === '')
    throw new Error('name the files of a certificate and its key: --tls-cert-file, --tls-private-key-file');
  return { cert: await fs.readText(certificate), key: await fs.readText(key) };
}

/** Returns the address of a client as `address:port`. */
export function addressOf(from: {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
}): string {
  const address = (from.remoteAddress ?? '').replace(/^::ffff:/, '');
  return joinHostPort(address, from.remotePort ?? 0);
}

/** Returns the call with SIGTERM delayed by `seconds`, for `--delay-shutdown`. `begun` is called at the real signal. */
export function endingLater(call: AsyncCall, seconds: number, begun = (): void => {}): AsyncCall {
  if (seconds <= 0) return call;
  const askedToEnd = async (): Promise<void> => {
    await call.askedToEnd();
    begun();
    await delay(seconds * 1_000);
  };
  return { ...call, askedToEnd };
}
