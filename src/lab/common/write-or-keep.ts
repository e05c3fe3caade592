/** Writes a failure file, and falls back to a temporary folder, because a failure can take hours to find again. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { prepareOutputFile } from '../../platform/io/files/output-file.ts';

/** Returns the path of the file, which is in a temporary folder if `file` cannot be written. */
export function writeOrKeep(file: string, textFor: (path: string) => string): string {
  const write = (path: string): string => {
    prepareOutputFile(path);
    writeFileSync(path, textFor(path));
    return path;
  };
  try {
    return write(file);
  } catch {
    return write(join(mkdtempSync(join(tmpdir(), 'failure-')), basename(file)));
  }
}
