/** Generates the entry points that are compared: scripts, files that Linux may refuse, and chains of launchers. */
import { readFileSync } from 'node:fs';
import { Random } from '../../../src/base/random.ts';
import { baseImages, type EntryPoint, manifestWith, type Shell } from './entry-point.ts';

type Start = Omit<EntryPoint, 'judge' | 'shell'>;

const shells = Object.keys(baseImages) as readonly Shell[];
const words = (line: string): Start => ({ command: line.split(' ') });
const line = (script: string): Start => ({ command: ['sh', '-c', script] });
const script = (text: string, ...args: readonly string[]): Start => ({
  command: ['sh', 'entry.sh', ...args],
  files: { 'entry.sh': text },
});
const judged = (judge: string, shell: Shell, starts: readonly Start[]): readonly EntryPoint[] =>
  starts.map((start) => ({ judge, shell, ...start }));

const scripts = readFileSync(new URL('scripts.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n\n')
  .slice(1)
  .map(
    (text): Start => ({
      command: ['sh', 'entry.sh', 'a b', ''],
      env: { WORDS: 'a b c', EMPTY: '' },
      files: {
        'entry.sh': `. ./see\n${text}\n`,
        see: `see() { printf seen; printf ' [%s]' "$@"; echo; }\n`,
        settings: 'MODE=set\n',
        variables: '# A comment\nFIRST=1\nSECOND=two\n',
        windows: 'FIRST=1\r\n',
      },
    }),
  );

const savedByWindows = [
  script('set -e\r\nexec node app.js\r\n'),
  script('exec node app.js --quiet\r\n'),
  script('if true; then\r\n  node app.js\r\nfi\r\n'),
  script('\uFEFF#!/bin/sh\nexec node app.js\n'),
  script('\uFEFFMODE=a\nexport MODE\nexec node app.js\n'),
];

/** Each of these is started in each of the ways that follow, and some also without their execute bit. */
const programs = [
  '#!/bin/sh\nexec node app.js "$0" "$@"\n',
  '#! /bin/sh -e \nfalse\nexec node app.js\n',
  '#!/bin/sh -e -u\nexec node app.js\n',
  '#!/usr/bin/env bash\nexec node app.js\n',
  '#!/usr/bin/env bash -e\nexec node app.js\n',
  '#!/usr/bin/env -S bash -e\nexec node app.js\n',
  '#!/bin/sh\r\nexec node app.js --quiet\r\n',
  '#!/usr/bin/env bash\r\nexec node app.js --quiet\r\n',
  '#!sh\nexec node app.js\n',
  '\uFEFF#!/bin/sh\nexec node app.js\n',
  '\n#!/bin/sh\nexec node app.js\n',
  'exec node app.js\n',
  "#!/usr/bin/env node\nrequire('./app.js');\n",
  "#!/usr/bin/env node\r\nrequire('./app.js');\r\n",
  "#!/usr/bin/env -S node --no-warnings\nrequire('./app.js');\n",
  "require('./app.js');\n",
];
const callers: readonly (readonly [judge: string, start: (path: string) => Start])[] = [
  ['execve', (path) => words(`${path} a`)],
  ['execve', (path) => line(`${path} a`)],
  ['execve', (path) => words(`env ${path}`)],
  ['execve', (path) => words(`docker-entrypoint.sh ${path}`)],
  ['tini', (path) => words(`tini -- ${path}`)],
  ['dumb-init', (path) => words(`dumb-init ${path}`)],
];
const executions = programs.flatMap((text, index) =>
  (/^(?:#!\/bin\/sh\n|#!\/usr\/bin\/env node\n|req)/.test(text) ? ['run-entry', 'entry'] : ['run-entry']).flatMap(
    (name) =>
      callers.map(([judge, start], at): EntryPoint => {
        const shell = (index + at) % 3 === 0 ? 'busybox' : 'dash';
        return { judge, shell, ...start(`./${name}`), files: { [name]: text } };
      }),
  ),
);

const searches = [
  ...['server', 'server.js', './server.js', '--no-warnings app.js', 'tool', 'node_modules/.bin/tool a'].map(
    (rest) => `docker-entrypoint.sh ${rest}`,
  ),
  'server.js',
  'tool',
].map(words);

const hooks = manifestWith({ prestart: 'node app.js step pre', poststart: 'node app.js step post' });
const withHooks = (command: string, more: object = {}): Start => ({
  ...words(command),
  files: { 'package.json': hooks, ...more },
});
const ofEachManager = (manager: string): readonly Start[] => [
  ...[
    'start',
    'run start a',
    'start a --port=1 b',
    'run direct -- a --port 1',
    '--silent start',
    '-s run both',
    'run --silent start',
    'start --production',
    '--production start',
    'run absent',
    'run --if-present absent',
    'absent',
    'direct',
    'test',
    'run tool',
    'tool a',
    'exec tool a',
    'exec -- tool --port 1',
    'node app.js',
    'x tool',
  ].map((rest) => words(`${manager} ${rest}`)),
  { command: [manager, 'start', '--', 'a b', '$HOME', "it's", ''] },
  { ...words(`${manager} start`), env: { CODE: '3' } },
  { ...words(`${manager} exec tool`), env: { CODE: '3' } },
  { ...words(`${manager} start`), env: { NODE_ENV: 'test', npm_config_port: '1', NPM_CONFIG_LOGLEVEL: 'warn' } },
  { ...words(`${manager} start`), env: { NPM_CONFIG_PRODUCTION: 'true' } },
  { ...words(`${manager} start`), files: { 'package.json': '{}' } },
  { ...words(`${manager} start`), files: { 'package.json': manifestWith({ start: `${manager} run direct` }) } },
  { ...words(`${manager} start`), files: { 'package.json': manifestWith({ start: 'tool $npm_package_config_port' }) } },
  { ...words(`${manager} start`), files: { 'package.json': manifestWith({ prestart: 'exit 4' }) } },
  { ...words(`${manager} start`), files: { '.npmrc': 'node-options = --no-warnings\n; A comment\nport=2\n' } },
  {
    ...words(`${manager} start`),
    files: {
      '.npmrc': 'script-shell=/bin/bash\n',
      'package.json': manifestWith({ start: '[[ a ]] && exec node app.js' }),
    },
  },
  line(`cd sub && exec ${manager} start`),
  line(`cd sub && exec ${manager} exec tool`),
  withHooks(`${manager} start a`),
  withHooks(`${manager} --ignore-scripts start`),
  withHooks(`${manager} start`, { '.npmrc': 'ignore-scripts=true\n' }),
  withHooks(`${manager} start`, { '.npmrc': 'enable-pre-post-scripts=false\n' }),
  { ...withHooks(`${manager} start`), env: { npm_config_ignore_scripts: 'true' } },
];
const ofOneManager = {
  npm: [
    ...[
      'npm --loglevel warn start',
      'npm start --loglevel=error -q',
      'npm start --omit=dev',
      'npm start --omit dev --include dev',
      'npm start --only=production',
      'npm start --watch --mode=fast',
      'npm start --mode fast',
      'npm start --no-update-notifier --color false a',
      'npm start --node-options=--no-warnings',
      'npm run-script direct',
      'npm restart',
      'npx tool --port 1',
      'npx --no-install tool',
      'npx -y -- tool a',
    ].map(words),
    words('npm start --prefix sub'),
    { ...words('npm start'), files: { '.npmrc': 'omit[]=dev\nomit[]=optional\n' } },
    withHooks('npm start', { '.npmrc': 'ignore-scripts=true # For safety\n' }),
    line('cd / && exec npm --prefix "$OLDPWD" start'),
    withHooks('npm start --no-ignore-scripts', { '.npmrc': 'ignore-scripts=true\n' }),
  ],
  pnpm: [
    ...[
      'pnpm --loglevel warn start',
      'pnpm --reporter=silent start',
      'pnpm run-script direct',
      'pnpm exec node app.js',
    ].map(words),
    line('cd sub && exec pnpm -C .. start'),
    words('pnpm -C sub start'),
  ],
  yarn: [
    ...[
      'yarn --non-interactive --offline start',
      'yarn --prod start',
      'yarn run node app.js',
      'yarn exec node app.js',
      'yarn --production=true start',
    ].map(words),
    line('cd sub && exec yarn --cwd .. start'),
    withHooks('yarn start', { '.yarnrc': 'ignore-scripts true\n' }),
  ],
};

/** What can stand between the first process and a service, by its judge. */
const ofShell: readonly Start[] = [
  ...[
    'node app.js',
    'exec node app.js',
    'MODE=1 node app.js 2>&1',
    'node app.js step && node app.js',
    'node app.js step\nnode app.js\n',
    'node app.js step\nnode app.js',
    'if true; then node app.js; fi',
    'node app.js; true',
    'node app.js | cat',
    'trap true HUP; node app.js',
    'eval exec node app.js',
    'cd sub && exec node ../app.js',
  ].map(line),
  { ...line('exec node app.js'), env: { 'app.port': '1' } },
  script('node app.js\n'),
  script('set -e\nexec 2>&1\nexport MODE=prepared\nexec "$@"\n', 'env', 'OTHER=1', 'node', 'app.js'),
  script('trap \'kill -TERM "$pid"\' TERM\nnode app.js &\npid=$!\nwait "$pid"\nwait "$pid"\n'),
  script('trap \'kill "$pid"\' TERM\nnode app.js & pid=$!\nwait "$pid"\n'),
  script("trap 'exit 9' TERM\nnode app.js\n"),
  script("trap 'exit 9' SIGTERM\nnode app.js & wait\n"),
  script('stop() { kill -INT $pid; wait $pid; exit $?; }\ntrap stop TERM\nMODE=1 node app.js & pid=$!\nwait\n'),
];
const ofManagers = {
  npm: ['npm start', 'npm run direct', 'npm run both', 'npx tool', 'npm exec tool'].map(words),
  pnpm: ['pnpm start', 'pnpm direct', 'pnpm exec tool', 'pnpm tool', 'pnpm node app.js'].map(words),
  yarn: ['yarn start', 'yarn direct', 'yarn tool', 'yarn exec tool', 'yarn node app.js'].map(words),
};
const inits = {
  tini: ['--', '-g --', '-sg --', '-s -v -g --', '-p SIGTERM --', '-e 143 --', '-e 7 -e 3 --', '-w --'],
  'dumb-init': [
    '--',
    '-c',
    '-v --single-child --',
    '--rewrite 15:2 --',
    '-r 15:3 -r 2:15',
    '-cr15:0',
    '--rewrite=15:1',
  ],
};
const endings: readonly Pick<Start, 'env' | 'signal'>[] = [
  { env: { SERVE: 'yes' }, signal: 'SIGTERM' },
  { env: { SERVE: 'deaf' }, signal: 'SIGTERM' },
  { env: { SERVE: 'yes' }, signal: 'SIGINT' },
  { env: { SERVE: 'yes' }, signal: 'SIGQUIT' },
  { env: { SERVE: 'yes' }, signal: 'SIGHUP' },
  { env: { CODE: '3' } },
];
const ending = (start: Start, end: (typeof endings)[number]): Start => ({
  ...start,
  ...end,
  env: { ...start.env, ...end.env },
});
const stopped = (starts: readonly Start[], count = 1): readonly Start[] =>
  starts.flatMap((start) => endings.slice(0, count).map((end) => ending(start, end)));
const below = (init: string, start: Start): Start => ({ ...start, command: [...init.split(' '), ...start.command] });

/** A signal for a process group also reaches the tools in it, unless they ignore it. */
const besideTools = [
  "trap 'exit 9' TERM\nnode app.js | cat\n",
  'trap : TERM INT\nnode app.js &\nsleep 100\nwait\n',
  "trap '' TERM INT\nnode app.js | cat\n",
  "trap : TERM INT\nnode app.js | (trap '' TERM; tee -i)\n",
  "trap '' TERM INT\necho serving\nexec sleep 100\n",
].map((text) => below('tini -g --', script(text)));

const ofJobs = ['(exit 3) & pid=$!\nwait $pid\nwait $pid\n', "trap '' INT\nsh -c 'kill -INT $$; exit 4'\n"].map(
  (text) => script(text),
);

const plainInits = {
  tini: [
    words('tini node app.js a'),
    words('tini node app.js -- -g'),
    words('tini -s node app.js -g'),
    words('tini -- ./sub'),
    ...stopped([{ ...below('tini --', script('trap : TERM\nnode app.js\n')), env: { TINI_KILL_PROCESS_GROUP: '1' } }]),
  ],
  'dumb-init': [
    words('dumb-init node app.js -c -- a'),
    ...stopped([{ ...below('dumb-init', script('trap : TERM\nnode app.js\n')), env: { DUMB_INIT_SETSID: '0' } }]),
  ],
};

/** The entry points that do not depend on a seed. */
export const fixedEntryPoints: readonly EntryPoint[] = [
  ...shells.flatMap((shell) => judged(shell, shell, [...scripts, ...savedByWindows, ...stopped(ofShell)])),
  ...judged(
    'bash',
    'dash',
    scripts.map((start) => ({ ...start, command: ['bash', ...start.command.slice(1)] })),
  ),
  ...shells.flatMap((shell) => {
    const children = [
      line('node app.js; true'),
      script('node app.js\n'),
      script('node app.js & wait\n'),
      line('node app.js | cat'),
    ];
    const starts = children.flatMap((child) => [child, below('tini --', child), below('tini -g --', child)]);
    return judged(
      shell,
      shell,
      [...starts, words('npm start')].flatMap((start) => endings.slice(2, 4).map((end) => ending(start, end))),
    );
  }),
  ...shells.flatMap((shell) => judged(shell, shell, stopped(besideTools, 3))),
  ...shells.flatMap((shell) => judged(shell, shell, ofJobs)),
  ...executions,
  { judge: 'execve', shell: 'dash', ...line('chmod +x entry && exec ./entry'), files: { entry: programs[0] } },
  ...judged('execve', 'dash', searches),
  ...Object.entries(ofOneManager).flatMap(([name, own]) => judged(name, 'dash', [...ofEachManager(name), ...own])),
  ...Object.entries(ofManagers).flatMap(([name, starts]) => [
    ...judged(name, 'dash', stopped(starts)),
    ...judged(name, 'busybox', stopped(starts, 4)),
  ]),
  ...Object.entries(inits).flatMap(([name, options]) => {
    const children = [words('node app.js'), script('trap : TERM INT\nnode app.js\n')];
    const starts = options.flatMap((each) => children.map((child) => below(`${name} ${each}`, child)));
    return judged(name, 'dash', [...stopped(starts, 2), ...plainInits[name]]);
  }),
];

/** Draws chains of an init, a shell or a package manager, and an ending. */
export function drawnEntryPoints(seed: number, count: number): readonly EntryPoint[] {
  const random = new Random(seed);
  return Array.from({ length: count }, () => {
    const shell = random.pick(shells);
    const [judge, starts] = random.pick([[shell, ofShell] as const, ...Object.entries(ofManagers)]);
    const start = ending(random.pick(starts), random.pick(endings));
    const init = random.pick([null, ...Object.keys(inits)]);
    if (init === null) return { judge, shell, ...start };
    return { judge: init, shell, ...below(`${init} ${random.pick(inits[init])}`, start) };
  });
}
