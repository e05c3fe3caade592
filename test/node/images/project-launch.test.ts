/** What the command of a mapped image starts. */
import { describe, expect, test } from 'vitest';
import { nodeOptionsOf } from '../../../src/node/images/node-options.ts';
import { type ProjectView, planProjectLaunch } from '../../../src/node/images/project-launch.ts';
import { simpleCommandOf } from '../../../src/node/images/simple-command.ts';

const scripts = {
  start: 'NODE_ENV=production node -r dotenv/config server.js',
  serve: 'cross-env A=1 next start -p ${PORT:-80}',
  again: 'npm run serve -- --fast',
  loop: 'npm run loop',
  both: 'node a.js && node b.js',
  job: 'node server.js',
  prejob: 'node a.js',
};
const firstLines: Record<string, string> = { '/p/run.sh': '#!/bin/sh', '/bins/next': '#!/usr/bin/env node' };
const view: ProjectView = {
  main: '/p/main.js',
  readsArguments: () => false,
  moduleInProject: (path) => (path === 'server.js' ? '/p/server.js' : null),
  moduleAt: (path) => (/^(\.\/)?(server\.js|run\.sh|a\.ts)$/.test(path) ? `/p/${path.replace('./', '')}` : null),
  binNamed: (name) => (name === 'next' ? '/bins/next' : null),
  firstLineOf: (file) => firstLines[file] ?? '',
  manifest: () => ({ name: 'shop', version: '1.2.3', scripts }),
};
const plan = (command: string[], args: string[] = []) => planProjectLaunch({ command, args }, {}, view);

test.each<[string[], string[], object]>([
  [[], [], { path: '/p/main.js', args: [] }],
  [[], ['start', 'server.js'], { path: '/p/main.js', args: ['start', 'server.js'] }],
  [[], ['node', '3'], { path: '/p/main.js', args: ['node', '3'] }],
  [[], ['node', 'server.js', 'x'], { path: '/p/server.js', args: ['x'] }],
  [['node', '--title', 't', '--'], ['server.js', '-e'], { path: '/p/server.js', args: ['-e'] }],
  [['dumb-init', '--', 'node', 'server.js'], [], { path: '/p/server.js' }],
  [['tsx', 'a.ts'], [], { path: '/p/a.ts' }],
  [['./server.js'], [], { path: '/p/server.js' }],
  [['npx', 'next'], ['start'], { path: '/bins/next', args: ['start'] }],
  [['node', 'node_modules/.bin/next'], [], { path: '/bins/next' }],
  [['/bin/sh', '-c', 'exec next "a b"'], [], { path: '/bins/next', args: ['a b'] }],
  [[], ['/bin/sh', '-ec', 'node server.js'], { path: '/p/server.js' }],
  [[], ['bash', '-c', 'node server.js'], { path: '/p/server.js' }],
  [['npm', 'start'], [], { execArgv: ['-r', 'dotenv/config'], env: { NODE_ENV: 'production' } }],
  [['npm', 'start'], [], { env: { npm_package_version: '1.2.3', npm_lifecycle_event: 'start' } }],
  [['npm', 'run', 'again'], ['x'], { path: '/bins/next', args: ['start', '-p', '80', '--fast', 'x'], env: { A: '1' } }],
])('the command %j with the arguments %j', (command, args, expected) => {
  expect(plan(command, args)).toMatchObject({ type: 'module', ...expected });
});

test.each([
  [['python3', 'a.py'], '"python3" is no bin of the project'],
  [['./run.sh'], '"./run.sh" is no program of Node.js'],
  [['node', 'lost.js'], "cannot find module 'lost.js'"],
  [['node', '/app/lost.js'], "cannot find module '/app/lost.js'"],
  [['serve'], '"serve" is no bin of the project'],
  [['node', '--watch', 'server.js'], 'the option --watch'],
  [['npm', 'ci'], '"npm ci" is not supported'],
  [['npm', 'start', '--workspace=a'], 'is not supported'],
  [['npm', 'run', 'constructor'], 'no script "constructor"'],
  [['npm', 'run', 'loop'], 'runs itself'],
  [['npm', 'run', 'both'], 'needs a shell for "&&"'],
  [['npm', 'run', 'job'], 'the script "prejob"'],
])('%j is refused by name', (command, message) => {
  expect(plan(command)).toEqual({ type: 'refused', message: expect.stringContaining(message) });
});

test.each<[string[], string[], string, string]>([
  [['node', '/srv/shop/server.js'], [], '/p/server.js', 'has no /srv/shop/server.js'],
  [['node', 'dist/main.cjs'], [], '/p/main.js', 'has no dist/main.cjs'],
  [[], ['server.js'], '/p/main.js', '"server.js" is in args'],
  [[], ['next', 'start'], '/p/main.js', '"next" is in args'],
])('the command %j with the arguments %j runs %s, with a warning', (command, args, path, warning) => {
  expect(plan(command, args)).toMatchObject({ path, warning: expect.stringContaining(warning) });
});

test('a module that reads its arguments gets a plain word, but no other program', () => {
  const reading = { ...view, readsArguments: () => true };
  const planned = (command: string[], args: string[]) => planProjectLaunch({ command, args }, {}, reading);
  const warning = expect.stringContaining('"serve"');
  expect(planned(['serve'], ['x'])).toMatchObject({ path: '/p/main.js', args: ['serve', 'x'], warning });
  expect(planned(['next'], [])).toMatchObject({ path: '/bins/next' });
  for (const name of ['python3', 'yarn', 'bash', 'sleep', 'job.sh'])
    expect(planned([name], ['x']).type).toBe('refused');
  expect(planned([], ['yarn', 'migrate']).type).toBe('refused');
});

test.each([
  [['sh', '-c', 'node a.js --key=hunter2 && b']],
  [['npm', 'exec', 'hunter2']],
  [['npm', 'start', '--key=hunter2']],
])('the refusal of %j has no argument', (command) => {
  expect(plan(command)).toEqual({ type: 'refused', message: expect.not.stringContaining('hunter2') });
});

describe('a line of the shell', () => {
  const env = { TWO: 'a b', EVIL: '; $(x) "' };

  test.each([
    [`x $TWO "$TWO" '$TWO' \\$TWO`, ['x', 'a', 'b', 'a b', '$TWO', '$TWO']],
    ['x $NONE "" --a=${NONE:-1} "\\"\\n" $toString', ['x', '', '--a=1', '"\\n']],
    [`x a#b '#' \\# # it's; a comment`, ['x', 'a#b', '#', '#']],
    ['x "$EVIL" A=1', ['x', '; $(x) "', 'A=1']],
  ])('%s has the words of sh', (line, argv) => {
    expect(simpleCommandOf(line, env)).toMatchObject({ argv });
  });

  test.each(['a | b', 'a; b', 'a\nb', 'a > b', 'a $(b)', 'a "`b`"', 'a *.js', 'a "b'])('%j is refused', (line) => {
    expect(simpleCommandOf(line, env).type).toBe('refused');
  });
});

describe('the options of Node.js', () => {
  const files: Record<string, Record<string, string>> = {
    a: { X: 'a', Y: 'a', Z: 'a', NODE_OPTIONS: '--import "./i j.js" -r ./first.js --max_old_space_size=9' },
    b: { Y: 'b' },
  };
  const read = (path: string) => files[path] ?? null;

  test('are combined in the order of Node.js', () => {
    const execArgv = ['--env-file=a', '--env-file', 'b', '--env-file-if-exists=c', '--require=r', '-C', 'dev'];
    expect(nodeOptionsOf([...execArgv, '--import', 'tsx'], { Z: 'pod' }, read)).toMatchObject({
      env: { X: 'a', Y: 'b', Z: 'pod' },
      flags: ['--conditions=dev'],
      preloads: [
        { type: 'require', specifier: './first.js' },
        { type: 'require', specifier: 'r' },
        { type: 'import', specifier: './i j.js' },
      ],
    });
  });

  test('are refused if they name a missing file, or another mode', () => {
    expect(nodeOptionsOf(['--env-file=c'], {}, read)).toMatchObject({ message: expect.stringContaining('c of --env') });
    expect(nodeOptionsOf([], { NODE_OPTIONS: '--test' }, read).type).toBe('refused');
  });
});
