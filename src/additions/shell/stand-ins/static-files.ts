/** Serves a container's files over HTTP, with index files, ETags and ranges, for the built-in web servers. */
import type { Stats } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { ContainerFiles } from '../../node-pods/container/container-files.ts';

export const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.htm': 'text/html',
  '.css': 'text/css',
  '.js': 'text/javascript',
  '.mjs': 'text/javascript',
  '.json': 'application/json',
  '.xml': 'text/xml',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.jpeg': 'image/jpeg',
  '.gif': 'image/gif',
  '.ico': 'image/x-icon',
  '.webp': 'image/webp',
  '.woff2': 'font/woff2',
  '.wasm': 'application/wasm',
  '.pdf': 'application/pdf',
  '.txt': 'text/plain',
};

export type Found =
  | { readonly type: 'file'; readonly path: string; readonly stats: Stats }
  /** A folder without an index file. */
  | { readonly type: 'folder'; readonly path: string }
  /** The path names a folder but lacks the trailing slash, so servers usually redirect. */
  | { readonly type: 'unfinished' }
  | { readonly type: 'missing'; readonly path: string };

/** Returns the decoded path of a URL. If the encoding is invalid, returns it unchanged. */
export function pathOf({ pathname }: URL): string {
  try {
    return decodeURIComponent(pathname);
  } catch {
    return pathname;
  }
}

/** Finds the file for a path below `root`. `indexes` contains the names of index files in order of preference. */
export async function findFile(
  fs: ContainerFiles,
  root: string,
  asked: string,
  indexes: readonly string[],
): Promise<Found> {
  const path = posix.join(root, posix.normalize(`/${asked}`));
  const stats = await statsOf(fs, path);
  if (stats === null) return { type: 'missing', path };
  if (!stats.isDirectory()) return path.endsWith('/') ? { type: 'missing', path } : { type: 'file', path, stats };
  if (!asked.endsWith('/')) return { type: 'unfinished' };
  for (const name of indexes) {
    const index = posix.join(path, name);
    const found = await statsOf(fs, index);
    if (found?.isFile() === true) return { type: 'file', path: index, stats: found };
  }
  return { type: 'folder', path };
}

function statsOf(fs: ContainerFiles, path: string): Promise<Stats | null> {
  return path.includes('\0') ? Promise.resolve(null) : fs.stat(path).catch(() => null);
}

/** Sends a file, a range of it, or the status 304 if it has not changed. Resolves with the size of the body. */
export async function sendFile(
  fs: ContainerFiles,
  { path, stats }: Extract<Found, { type: 'file' }>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<number> {
  const { size, mtimeMs } = stats;
  const modified = new Date(mtimeMs);
  const tag = `"${Math.floor(mtimeMs / 1_000).toString(16)}-${size.toString(16)}"`;
  if (!response.hasHeader('Content-Type'))
    response.setHeader('Content-Type', contentTypes[posix.extname(path).toLowerCase()] ?? 'application/octet-stream');
  response.setHeader('Last-Modified', modified.toUTCString());
  response.setHeader('ETag', tag);
  response.setHeader('Accept-Ranges', 'bytes');
  const { headers, method } = request;
  const since = Date.parse(headers['if-modified-since'] ?? '');
  const isKnown =
    headers['if-none-match'] === undefined
      ? Math.floor(mtimeMs / 1_000) * 1_000 <= since
      : headers['if-none-match'].split(/\s*,\s*/).some((each) => each === tag || each === '*');
  if (isKnown) return end(response, 304);
  const range = rangeOf(headers.range, size);
  if (range === 'none') {
    response.setHeader('Content-Range', `bytes */${size}`);
    return end(response, 416);
  }
  const [start, last] = range ?? [0, size - 1];
  if (range !== null) response.setHeader('Content-Range', `bytes ${start}-${last}/${size}`);
  response.setHeader('Content-Length', last - start + 1);
  response.writeHead(range === null ? 200 : 206);
  if (method === 'HEAD' || size === 0) return end(response, 0);
  const file = await fs.open(path, 'r');
  await pipeline(file.createReadStream({ start, end: last }), response);
  return last - start + 1;
}

function end(response: ServerResponse, status: number): number {
  if (status !== 0) response.removeHeader('Content-Type');
  if (status !== 0) response.writeHead(status);
  response.end();
  return 0;
}

/**
 * Parses a range of bytes. Returns null if the whole file is requested, and `none` if the range is outside of the file.
 */
function rangeOf(header: string | undefined, size: number): readonly [number, number] | 'none' | null {
  const [, from = '', to = ''] = /^bytes=(\d*)-(\d*)$/.exec(header ?? '') ?? [];
  if (from === '' && to === '') return null;
  const start = from === '' ? Math.max(0, size - Number(to)) : Number(from);
  const last = from === '' || to === '' ? size - 1 : Math.min(Number(to), size - 1);
  if (from !== '' && to !== '' && Number(to) < start) return null;
  return start < size && start <= last ? [start, last] : 'none';
}

/** Lists the entries of a folder for links. The names of folders end with a slash. */
export async function listFolder(fs: ContainerFiles, path: string): Promise<readonly string[]> {
  const entries = await fs.entries(path);
  return entries.map((entry) => `${entry.name}${entry.isDirectory() ? '/' : ''}`).toSorted();
}

/** Escapes a string for HTML. */
export function escaped(text: string): string {
  const names: Readonly<Record<string, string>> = {
    '&': '&amp;',
    '<': '&lt;',
    '>': '&gt;',
    '"': '&#34;',
    "'": '&#39;',
  };
  return text.replaceAll(/[&<>"']/g, (found) => names[found] ?? found);
}
