/** Commands that messages suggest work as typed. */

import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { typedCommand } from '../../src/cli/typed-command.ts';
import { typedWord } from '../../src/platform/system/user-shell.ts';
import { has } from '../support/needs.ts';

const root = mkdtempSync(join(tmpdir(), 'typed-'));
afterAll(() => rmSync(root, { recursive: true }));

/** A checkout, a project that has the package, and a folder of commands for all users. */
const checkout = join(root, 'check out');
const project = join(root, 'project');
const commands = join(root, 'bin');
const file = join(checkout, 'dist', 'command.js');
for (const folder of [join(checkout, 'dist'), join(project, 'src'), join(project, 'node_modules', '.bin'), commands]) {
  mkdirSync(folder, { recursive: true });
}
writeFileSync(file, '#!/usr/bin/env node\n');
chmodSync(file, 0o755);
for (const folder of [checkout, project]) writeFileSync(join(folder, 'package.json'), '{}');
if (has('symbolicLinks')) {
  symlinkSync(file, join(project, 'node_modules', '.bin', 'threemaster'));
  symlinkSync(file, join(commands, 'threemaster'));
}

test.each([
  ['from a checkout', checkout, '/usr/bin', `node ${typedWord(join('dist', 'command.js'))}`],
  ['from elsewhere', commands, '/usr/bin', `node '${file}'`],
])('%s', (_where, folder, searchPath, command) => {
  expect(typedCommand({ searchPath, folder, file })).toBe(command);
});

test.runIf(has('symbolicLinks')).each([
  ['in a project', project, '/usr/bin', 'npx threemaster'],
  ['in a folder of a project', join(project, 'src'), '/usr/bin', 'npx threemaster'],
  ['in a project, started by npm', project, `${join(project, 'node_modules', '.bin')}:/usr/bin`, 'npx threemaster'],
  ['when the shell finds it', project, `/usr/bin:${commands}`, 'threemaster'],
])('%s', (_where, folder, searchPath, command) => {
  expect(typedCommand({ searchPath, folder, file })).toBe(command);
});
