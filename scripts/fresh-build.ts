/** Tells whether dist/ must be built again. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Marks a complete dist/, and names its additional folders. */
export const completeMark = 'dist/complete';

/** Returns whether dist/ is complete, has these additional folders, and is newer than each change of its sources. */
export function isFresh(folders: readonly string[]): boolean {
  if (!existsSync(completeMark) || readFileSync(completeMark, 'utf8') !== folders.join()) return false;
  const builtMs = statSync(completeMark).mtimeMs;
  const roots = new Set(['src', 'actors', 'scripts', ...folders.map((folder) => folder.replace(/\/.*/, ''))]);
  const sources = [...roots].flatMap((folder) => [
    folder,
    ...readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  ]);
  return ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json', ...sources].every(
    (file) => file.endsWith('.test.ts') || statSync(file).mtimeMs < builtMs,
  );
}
