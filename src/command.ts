#!/usr/bin/env node
/**
 * The entry of the command `threemaster`. Everybody on the machine can read a token among the arguments. So the
 * arguments are hidden before the program is loaded, which takes half a second.
 */
import { createRequire } from 'node:module';
import { endWithReader } from './cli/closed-output.ts';
import { versionProblem } from './cli/node-version.ts';
import { enableCompileCache } from './platform/nodejs/compile-cache.ts';

const problem = versionProblem(process.versions.node);
if (problem !== null) {
  process.stderr.write(`${problem}\n`);
  process.exit(1);
}
if (process.argv.some((argument) => /^--(token|certificate-key)/.test(argument))) process.title = 'threemaster';
endWithReader();
// This is a script of its own (see scripts/build.ts), which loads in a third of the time of its modules.
const { handOver } = createRequire(import.meta.url)('./hand-over.cjs') as typeof import('./cli/standby/hand-over.ts');
process.exitCode = (await handOver()) ?? (await runHere());

async function runHere(): Promise<number> {
  enableCompileCache();
  await import('./additions/cli.ts');
  const { parse, runCommand } = await import('./cli/run-command.ts');
  return runCommand(parse(process.argv.slice(2)));
}
