import { readFileSync } from 'node:fs';

/** Reads a file of the repository with LF line ends, also if an editor or an older checkout has written CRLF. */
export function repositoryText(path: string | URL): string {
  return readFileSync(path, 'utf8').replaceAll('\r\n', '\n');
}
