/** Changes the links of an HTML page that is served through a proxy, so that they lead to the proxy. */
import { Transform } from 'node:stream';
import { createGunzip, createGzip } from 'node:zlib';
import { HtmlLinks } from '../../../kubernetes/http/html-links.ts';

type Headers = Readonly<Record<string, readonly string[]>>;

/** Statuses of responses without a body. They can still have the headers of a page. */
const withoutBody: ReadonlySet<number> = new Set([204, 304]);

/**
 * Returns the transforms for the body of a response. Returns none if there is no body, if it is not HTML, or if its
 * encoding is not supported.
 */
export function linksThroughProxy(
  status: number,
  headers: Headers,
  rewrite: (address: string) => string,
): readonly Transform[] {
  // Decompressing an empty body fails.
  if (withoutBody.has(status) || headers['content-length']?.[0] === '0') return [];
  const isPage = /^\s*text\/html\b/i.test(headers['content-type']?.[0] ?? '');
  const encoding = headers['content-encoding']?.join().trim().toLowerCase() ?? '';
  if (!isPage) return [];
  if (encoding === 'gzip') return [createGunzip(), rewritten(rewrite), createGzip()];
  return encoding === '' || encoding === 'identity' ? [rewritten(rewrite)] : [];
}

function rewritten(rewrite: (address: string) => string): Transform {
  const links = new HtmlLinks(rewrite);
  return new Transform({
    transform: (piece: Buffer, _encoding, done) =>
      done(null, Buffer.from(links.take(piece.toString('latin1')), 'latin1')),
    flush: (done) => done(null, Buffer.from(links.end(), 'latin1')),
  });
}
