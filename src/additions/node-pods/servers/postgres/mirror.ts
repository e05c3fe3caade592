/**
 * Resets a copy of a PostgreSQL data directory to its original. Undoing what a simulated run has changed is several
 * times as fast as copying the directory again.
 */
import { copyFileSync, lstatSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { giveToServer, makeServerFolder } from '../lockstep/folders.ts';

/** The modification time of a file that nobody has changed since it was copied. */
const copiedAtSeconds = 1;

/** Makes the folder `target` equal to `source`. It must be empty, or an earlier mirror of the same source. */
export function mirror(source: string, target: string): void {
  const wanted = readdirSync(source, { withFileTypes: true });
  const names = new Set(wanted.map(({ name }) => name));
  for (const name of readdirSync(target)) if (!names.has(name)) rmSync(`${target}/${name}`, { recursive: true });
  for (const entry of wanted) {
    const from = `${source}/${entry.name}`;
    const to = `${target}/${entry.name}`;
    const found = lstatSync(to, { throwIfNoEntry: false });
    if (entry.isDirectory() ? !found?.isDirectory() : found?.mtimeMs !== copiedAtSeconds * 1_000) {
      // It can be a link that the server has made, which must not be followed.
      if (found !== undefined) rmSync(to, { recursive: true });
      if (entry.isDirectory()) makeServerFolder(to);
      else copy(from, to);
    }
    if (entry.isDirectory()) mirror(from, to);
  }
}

function copy(from: string, to: string): void {
  copyFileSync(from, to);
  utimesSync(to, copiedAtSeconds, copiedAtSeconds);
  giveToServer(to);
}
