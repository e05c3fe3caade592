/** Projects of users in temporary folders. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { onTestFinished } from 'vitest';

/** The contents of files, by relative path. */
export type Files = Readonly<Record<string, string>>;

/** Returns a folder with these files, which lasts until the end of the test. */
export function temporaryProject(files: Files): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'my (project) ')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, files);
  return folder;
}

export function writeFiles(folder: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

/** Installs `threemaster` or packages of this checkout in a project. */
export function linkPackages(folder: string, ...names: readonly string[]): void {
  for (const name of names) {
    const link = join(folder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(resolve(name === 'threemaster' ? '.' : `node_modules/${name}`), link, 'junction');
  }
}
