/** What the command of a mapped image starts. */
import { describe, expect, test } from 'vitest';
import { nodeOptionsOf } from '../../../../src/additions/containers/images/node-options.ts';
import { type ProjectView, planMappedLaunch } from '../../../../src/additions/containers/images/project-launch.ts';
import { rehearse } from '../../../../src/additions/containers/images/rehearsal.ts';

const scripts = {
  start: 'NODE_ENV=production node -r dotenv/config server.js',
  serve: 'cross-env A=1 next start -p ${PORT:-80}',
  again: 'npm run serve -- --fast',
  loop: 'npm run loop',
};
const firstLines: Record<string, string> = { '/p/run.py': '#!/usr/bin/python3', '/bins/next': '#!/usr/bin/env node' };
const moduleAt = (path: string) =>
  /^(\.\/)?(server\.js|run\.py|a\.ts)$/.test(path) ? `/p/${path.replace('./', '')}` : null;
const view: ProjectView = {
  main: '/p/main.js',
  unbuilt: [],
  lacks: [],
  imageFileOf: () => ({ mode: null, isConverted: false }),
  programs: null,
  folder: '/p',
  omittedPackageOf: () => null,
  hasShell: true,
  readsArguments: () => false,
  moduleInProject: (path) => (path === 'server.js' ? '/p/server.js' : null),
  moduleAt,
  originOf: (path) => moduleAt(path) && 'project',
  binNamed: (name) => (name === 'next' ? '/bins/next' : null),
  firstLineOf: (file) => firstLines[file] ?? '',
  package: () => ({ folder: '/p', manifest: { name: 'shop', version: '1.2.3', scripts } }),
};

/** Returns the first module that the command leads to, or its first problem. */
function plan(command: string[], args: string[] = [], own = view) {
  const launch = planMappedLaunch({ command, args }, own.main, own, '');
  if (launch.type !== 'command') return launch;
  const place = { env: {}, workingDirectory: '/p', look: () => null, viewAt: () => own };
  const { started, problems } = rehearse({
    argv: launch.argv,
    dialect: 'dash',
    tools: [],
    serverCommands: [],
    ...place,
  });
  return problems.length > 0 ? { type: 'refused', message: problems[0] } : { ...started[0], ...started[0]?.program };
}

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
  [['./run.py'], '"./run.py" is no program of Node.js'],
  [['node', 'lost.js'], "cannot find module 'lost.js'"],
  [['node', '/app/lost.js'], "cannot find module '/app/lost.js'"],
  [['serve'], '"serve" is no bin of the project'],
  [['node', '--watch', 'server.js'], 'the option --watch'],
  [['npm', 'ci'], '"npm ci" is not supported'],
  [['npm', 'start', '--workspace=a'], 'is not supported'],
  [['npm', 'run', 'constructor'], 'no script "constructor"'],
  [['npm', 'run', 'loop'], 'runs itself'],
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
  const planned = (command: string[], args: string[]) => plan(command, args, reading);
  const warning = expect.stringContaining('"serve"');
  expect(planned(['serve'], ['x'])).toMatchObject({ path: '/p/main.js', args: ['serve', 'x'], warning });
  expect(planned(['next'], [])).toMatchObject({ path: '/bins/next' });
  for (const name of ['python3', 'yarn', 'bash', 'sleep', 'job.sh'])
    expect(planned([name], ['x'])).not.toHaveProperty('path');
  expect(planned([], ['yarn', 'migrate']).type).toBe('refused');
});

test.each([
  [['sh', '-c', 'node a.js --key=hunter2 && b']],
  [['npm', 'publish', 'hunter2']],
  [['npm', 'start', '--workspace=hunter2']],
])('the refusal of %j has no argument', (command) => {
  expect(plan(command)).toEqual({ type: 'refused', message: expect.not.stringContaining('hunter2') });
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
