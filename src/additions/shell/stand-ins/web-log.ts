/** Formats access log lines in the common log format, for the nginx and Apache stand-ins. */
import type { IncomingMessage } from 'node:http';

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'] as const;
const two = (value: number): string => String(value).padStart(2, '0');

/** Formats a time such as `31/Jan/2026:12:00:00 +0000`. */
function logTime(date: Date): string {
  const day = `${two(date.getUTCDate())}/${months[date.getUTCMonth()] ?? ''}/${date.getUTCFullYear()}`;
  return `${day}:${two(date.getUTCHours())}:${two(date.getUTCMinutes())}:${two(date.getUTCSeconds())} +0000`;
}

/** Returns the address of the client. IPv4 addresses have no IPv6 prefix. */
export function clientOf({ socket }: Pick<IncomingMessage, 'socket'>): string {
  return (socket.remoteAddress ?? '-').replace(/^::ffff:/, '');
}

/** Returns the first line of a request. */
export function requestLine({ method = '', url = '', httpVersion }: IncomingMessage): string {
  return `${method} ${url} HTTP/${httpVersion}`;
}

/** Formats a line in the common log format: `address - - [time] "request" status bytes`. */
export function commonLine(request: IncomingMessage, status: number, bytes: number | '-'): string {
  return `${clientOf(request)} - - [${logTime(new Date())}] "${requestLine(request)}" ${status} ${bytes}`;
}
