/** Repositories with their Dockerfiles and start scripts, which run in simulation and on threads. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { type Files, temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { podLog } from '../pod-log.ts';
import { docker, dockerfileCases, type RepositoryCase } from './dockerfile-cases.ts';

const show =
  "console.log(require('node:path').basename(__filename), process.cwd(), ...process.argv.slice(2), process.env.MODE ?? '-');";
const reads = (path: string): string => `console.log(require('node:fs').readFileSync('${path}', 'utf8').trim());`;
const scripts = (all: object): string => JSON.stringify({ name: 'shop', version: '1.2.3', scripts: all });
const bin = {
  'node_modules/tool/package.json': '{ "name": "tool", "bin": "cli.js" }',
  'node_modules/tool/cli.js': show,
};
const common = { 'package.json': scripts({}), 'server.js': show, 'migrate.js': show };
const entry = docker('ENTRYPOINT ["node", "server.js"]', 'CMD ["default"]', 'ENV MODE=image');
const line = (script: string): object => ({ command: ['sh', '-c', script] });

/** Prints the files that exist, by a relative path and from `__dirname`, and the modules that load. */
const looks = (files: readonly string[], modules: readonly string[] = []): string => `const fs = require('node:fs');
  const loads = (name) => { try { return require(name), true; } catch { return false; } };
  const files = ${JSON.stringify(files)}.filter((name) => fs.existsSync(name) || fs.existsSync(__dirname + '/' + name));
  console.log(...files, ...${JSON.stringify(modules)}.filter(loads));`;
const empty = (...names: readonly string[]): Files => Object.fromEntries(names.map((name) => [name, '']));

/** `tool` and `inner` are only for development, but `shared` is also a dependency of `web`. */
const packages = {
  ...bin,
  ...empty(
    ...['web', 'shared', 'inner', 'tool'].map((name) => `node_modules/${name}/index.js`),
    'node_modules/web/part.js',
  ),
  'package.json': JSON.stringify({ dependencies: { web: '1' }, devDependencies: { tool: '1', shared: '1' } }),
  'node_modules/tool/package.json': '{ "name": "tool", "bin": "cli.js", "dependencies": { "inner": "1" } }',
  'node_modules/web/package.json': '{ "dependencies": { "shared": "1" } }',
  '.dockerignore': 'node_modules',
};
/** Prints what becomes of an `import()` of each specifier. */
const imports = (...specifiers: readonly string[]): string =>
  `for (const name of ${JSON.stringify(specifiers)}) console.log(await import(name).then(() => 'ok', ({ code }) => code));`;
const lacksExtension = { 'main.mjs': "import './server';" };

const repositoryCases: Readonly<Record<string, RepositoryCase>> = {
  'ENV, ARG and WORKDIR of the last stage and its base apply': {
    files: {
      Dockerfile: `ARG VERSION=24\nFROM --platform=$BUILDPLATFORM node:$VERSION AS base\nARG NAME=shop\nENV MODE=$NAME-mode\nWORKDIR /srv/$NAME
        FROM base AS test\nENV MODE=test\nONBUILD RUN false
        FROM base\nRUN --mount=type=cache,target=/x false\nCOPY --chmod=+x . .\nCMD ["server.js", "a"]`,
    },
    log: 'server.js /srv/shop a shop-mode\n',
  },
  'a stage inherits ARG, whose default can use ENV, also with CRLF and a BOM': {
    files: {
      Dockerfile: `\uFEFF${docker('ENV A=a', 'ARG B=$A-b', 'FROM base', 'ENV \\', 'MODE=$B', 'CMD node server.js')}`
        .replace('node:26', 'node:26 AS base')
        .replaceAll('\n', '\r\n'),
    },
    log: 'server.js /app a-b\n',
  },
  'the image lacks what .dockerignore excludes, and a container can create that': {
    files: {
      ...bin,
      ...empty('.env', 'local.js', 'keys/a.pem', 'keys/public.pem', 'logs/old'),
      Dockerfile: docker('RUN npm ci', 'CMD node look.js; [ -f .env ] || echo new > .env; cat .env'),
      '.dockerignore': '\uFEFF.env\r\nnode_modules\r\nlocal.js\r\nlogs\r\nkeys\r\n!keys/public.pem\r\n',
      'look.js': looks(['.env', 'keys/a.pem', 'keys/public.pem', 'logs/old', 'node_modules/tool'], ['./local']),
    },
    log: 'keys/public.pem node_modules/tool\nnew\n',
  },
  'the image lacks what no COPY brings in': {
    files: {
      ...empty('.env', 'views/page', 'lib/index.js', 'dist/util.js', 'util.js'),
      Dockerfile: `${docker('RUN npm run build')}\nFROM node\nWORKDIR /app\nCOPY package.json look.js util.js ./
        RUN npm ci --omit=dev && npm cache clean --force\nCOPY --from=0 /app/dist dist\nCMD node look.js; node server.js`,
      '.dockerignore': 'dist',
      'look.js': looks(['.env', 'views/page', 'dist/util.js'], ['./lib', './util', './dist/util']),
    },
    log: /^dist\/util.js .\/util .\/dist\/util\n.*cannot find module 'server.js'.*COPY/,
    exitCode: 1,
  },
  'what a RUN can have made stays, unlike a file of variables that it does not name': {
    files: {
      ...empty('.env', '.env.production', 'dist/main.js', 'dist/.env'),
      Dockerfile: docker(
        'RUN npm run build && touch .env.production',
        'CMD node look.js; node --env-file=.env look.js',
      ),
      '.dockerignore': '**/.env*\ndist',
      'look.js': looks(['.env', '.env.production', 'dist/main.js', 'dist/.env']),
    },
    log: /^.env.production dist\/main.js dist\/.env\n.*the file .env of --env-file does not exist/,
    exitCode: 1,
  },
  'a package that is taken from a stage has its build': {
    files: {
      ...empty('.env', 'dist/main.js'),
      Dockerfile: `FROM node\nWORKDIR /app\nCOPY package.json look.js ./\nRUN npm run build
        FROM node\nCOPY --from=0 /app /app\nWORKDIR /app\nCMD node look.js`,
      'look.js': looks(['.env', 'dist/main.js']),
    },
    log: 'dist/main.js\n',
  },
  'the hook of an installation can build': {
    files: {
      'package.json': scripts({ postinstall: 'tsc' }),
      Dockerfile: docker('RUN npm ci', 'CMD node server.js'),
      '.dockerignore': '*.js',
    },
    log: 'server.js /app -\n',
  },
  'the image lacks the packages that only its devDependencies lead to': {
    files: {
      ...packages,
      Dockerfile: docker('RUN npm ci --omit=dev', 'CMD node look.js; node look.mjs'),
      'look.js': looks([], ['web', 'shared', 'tool', 'inner']),
      'look.mjs': imports('web', 'tool'),
    },
    log: 'web shared\nok\nERR_MODULE_NOT_FOUND\n',
  },
  ...Object.fromEntries(
    ['main.mjs', 'main.mts'].map((main) => [
      `the import of a devDependency ends ${main}`,
      {
        files: {
          ...packages,
          Dockerfile: docker('RUN npm ci --omit=dev', `CMD node ${main}`),
          [main]: "import 'tool';",
        },
        log: /Cannot find package 'tool'.*\n.*move the package to dependencies/,
        exitCode: 1,
      },
    ]),
  ),
  'the bin of a devDependency is missing': {
    files: { ...packages, Dockerfile: docker('RUN npm ci --omit=dev', 'CMD npx tool') },
    log: /"tool" belongs to the package tool, which the image does not install/,
    exitCode: 127,
  },
  'an image that installs nothing has no dependencies': {
    files: { ...packages, Dockerfile: docker('CMD node main.js'), 'main.js': "require('web');" },
    log: /Cannot find module 'web'.*\n.*install or copy node_modules/,
    exitCode: 1,
  },
  'a member of a pnpm workspace keeps its dependencies': {
    files: {
      ...packages,
      'pnpm-workspace.yaml': 'packages:\n  - "services/**"\n',
      'services/shop/api/package.json': '{ "dependencies": { "inner": "1" } }',
      'services/shop/api/look.js': looks([], ['inner', 'tool']),
      Dockerfile: docker('RUN pnpm install --prod', 'CMD node services/shop/api/look.js'),
    },
    log: 'inner\n',
  },
  'plain Node.js knows neither the aliases of tsconfig.json nor the sources of a file': {
    files: {
      ...empty('lib/built.js', 'lib/built.ts', 'lib/source.ts'),
      'tsconfig.json': '{ "compilerOptions": { "paths": { "~/*": ["./lib/*"] } } }',
      'look.js': looks([], ['~/built', './lib/built', './lib/source']),
      'look.mjs': imports('~/built.js'),
      Dockerfile: docker('RUN npm i -g tsx', 'CMD node look.js; node look.mjs; tsx look.js'),
    },
    log: './lib/built\nERR_MODULE_NOT_FOUND\n~/built ./lib/built ./lib/source\n',
  },
  'an import of JSON needs its attribute': {
    files: {
      'with.mjs': "import own from './package.json' with { type: 'json' }; console.log(own.name);",
      'without.mjs': "import './package.json';",
      Dockerfile: docker('CMD node --no-warnings with.mjs; node without.mjs'),
    },
    log: /^shop\n.*needs an import attribute/s,
    exitCode: 1,
  },
  'plain Node.js only strips types': {
    files: {
      'main.mts': "enum Size { small } console.log('size', Size.small);",
      Dockerfile: docker('CMD node --experimental-transform-types main.mts; node main.mts').replace(':26', ':24'),
    },
    log: /size 0\n.*enum is not supported in strip-only mode/s,
    exitCode: 1,
  },
  'an import must name its file exactly': {
    files: {
      ...packages,
      ...empty('lib/index.js'),
      Dockerfile: docker('RUN npm ci', 'CMD node look.mjs'),
      'look.mjs': imports('./lib/index.js', './lib/index', './lib', 'web/part.js', 'web/part'),
    },
    log: 'ok\nERR_MODULE_NOT_FOUND\nERR_UNSUPPORTED_DIR_IMPORT\nok\nERR_MODULE_NOT_FOUND\n',
  },
  'a static import without an extension ends the program': {
    files: { ...lacksExtension, Dockerfile: docker('CMD node main.mjs') },
    log: /Cannot find module .*server' imported from/,
    exitCode: 1,
  },
  'TypeScript that plain Node.js runs needs extensions, too': {
    files: { 'main.mts': "import './server';", Dockerfile: docker('CMD node main.mts') },
    log: /Did you mean to import ".\/server.js"/,
    exitCode: 1,
  },
  'tsx needs no extension': {
    files: {
      ...lacksExtension,
      Dockerfile: docker('RUN npm i -g tsx', 'CMD tsx main.mjs; node --import tsx main.mjs'),
    },
    log: 'server.js /app -\nserver.js /app -\n',
  },
  'args replace CMD, and env replaces ENV': {
    files: { Dockerfile: entry },
    container: { args: ['b'], env: [{ name: 'MODE', value: 'pod' }], imagePullPolicy: 'Never' },
    log: 'server.js /app b pod\n',
  },
  'command replaces ENTRYPOINT and CMD': {
    files: { Dockerfile: entry },
    container: { command: ['node', '/app/migrate.js'] },
    log: 'migrate.js /app image\n',
  },
  'without a Dockerfile, npm start runs with its hooks': {
    files: {
      'package.json': scripts({ prestart: 'node migrate.js', start: 'MODE=$npm_package_version node server.js' }),
    },
    log: 'migrate.js /app -\nserver.js /app 1.2.3\n',
  },
  'the output of a build stage is found in the project': {
    files: {
      Dockerfile: `FROM node AS build\nWORKDIR /src\nCOPY package*.json ./\nCOPY src ./src\nRUN npm run build
        FROM gcr.io/distroless/nodejs26\nWORKDIR /app\nCOPY --from=build /src/package.json .\nCOPY --from=build /src/dist ./\nCMD ["main"]`,
      'src/main.ts': '',
      'dist/main.js': `${reads('views/page.txt')} ${reads('/app/package.json')}`,
      'dist/views/page.txt': 'page',
    },
    log: /^page\n\{"name":"shop"/,
  },
  'a missing build is named': {
    files: { Dockerfile: `${docker()}\nFROM node\nWORKDIR /app\nCOPY --from=0 /app/dist dist\nCMD node dist/main.js` },
    log: /cannot find module 'dist\/main.js'.* lacks dist, .*build it first/,
    exitCode: 1,
  },
  'the context of a monorepo is found': {
    files: {
      'services/api/Dockerfile':
        'FROM node\nWORKDIR /app\nCOPY services/api/package.json .\nCOPY services/api .\nCOPY shared /shared\nCMD npm start',
      'services/api/package.json': scripts({ start: 'node api.js' }),
      'services/api/api.js': reads('/shared/word.txt'),
      'shared/word.txt': 'shared',
    },
    mapped: 'services/api',
    log: 'shared\n',
  },
  'a Dockerfile can be mapped, and need no WORKDIR': {
    files: { 'docker/prod.Dockerfile': 'FROM node\nCOPY . .\nCMD node /migrate.js && node server.js' },
    mapped: 'docker/prod.Dockerfile',
    log: /^migrate.js .*\nserver.js /,
  },
  'an entry point in PATH prepares files for its command, and leaves the project alone': {
    files: {
      Dockerfile: docker(
        'RUN apt-get install tini gosu',
        'COPY --chmod=755 ops/docker-entrypoint.sh /usr/local/bin',
        'ENTRYPOINT ["tini", "--", "docker-entrypoint.sh"]',
        'CMD ["node", "read.js"]',
      ),
      'ops/docker-entrypoint.sh':
        '#!/usr/bin/env bash\nset -euo pipefail\nrm server.js\nnode write.js\necho "$(cat made.txt) $(node migrate.js)" > made.txt\nchown node .\nexec gosu node "$@"',
      'write.js': "require('node:fs').writeFileSync('made.txt', 'first');",
      'read.js': `require('node:fs').writeFileSync('other.txt', ''); ${reads('made.txt')} ${reads('package.json')}`,
    },
    log: /^first migrate.js \/app -\n\{"name"/,
  },
  'a script of bash finds its folder, and exports a file of variables': {
    files: {
      'ops/start.sh': `#!/bin/bash\nset -eu\ncd "$(dirname "\${BASH_SOURCE[0]}")"\nset -a; . ./env; set +a
        fails() { false; echo tolerated; }; fails && type -p node && node -v\nexec node ../server.js`,
      'ops/env': 'MODE=file',
    },
    container: { command: ['ops/start.sh'] },
    log: `tolerated\n/usr/local/bin/node\n${process.version}\nserver.js /app/ops file\n`,
  },
  'a distroless image has no tools': {
    files: { Dockerfile: 'FROM gcr.io/distroless/nodejs26' },
    container: { command: ['/bin/sleep', '0'] },
    log: /the base image has no "sleep"/,
    exitCode: 128,
  },
  'Alpine has bash and curl only if the Dockerfile adds them': {
    files: {
      Dockerfile: 'FROM node:26-alpine\nRUN apk add bash\nCMD ["bash", "-c", "echo started; curl localhost"]',
    },
    log: /^started\n.*the base image has no "curl"/,
    exitCode: 127,
  },
  'a failed step ends the line with its exit code': {
    files: { 'fail.js': 'process.exit(3);' },
    container: line('node fail.js && node server.js'),
    log: '',
    exitCode: 3,
  },
  'yarn, pnpm and npx run scripts and bins': {
    files: { ...bin, 'package.json': scripts({ start: 'cross-env MODE=x tool' }), 'sub/note.txt': '' },
    container: line(
      'yarn -s start --a && pnpm run start b && npx --yes tool -c && yarn tool d && cd sub && npm start -- e',
    ),
    log: 'cli.js /app --a x\ncli.js /app b x\ncli.js /app -c -\ncli.js /app d -\ncli.js /app e x\n',
  },
  'a pipe connects two processes': {
    files: { 'upper.js': "process.stdin.on('data', (bytes) => process.stdout.write(String(bytes).toUpperCase()));" },
    container: line('node server.js | node upper.js'),
    log: 'SERVER.JS /APP -\n',
  },
  'tools wait for a server in the background': {
    files: {
      'web.js':
        "setTimeout(() => require('node:http').createServer((_, reply) => reply.end('up ')).listen(8080), 300);",
    },
    container: line(`node web.js & until nc -z localhost:8080 2> /dev/null; do sleep 0.1; done
      wget -qO- localhost:8080; curl -s localhost:8080; bash -c 'echo > /dev/tcp/localhost/8080' && kill $!; wait $!; echo $?`),
    log: 'up up 143\n',
  },
  'a missing command has its remedy': {
    files: {},
    container: line('python3 job.py'),
    log: /"python3" is no bin of the project.*set a command/,
    exitCode: 127,
  },
  'a script that runs itself ends': {
    files: { 'package.json': scripts({ start: 'npm start' }) },
    log: /runs itself/,
    exitCode: 1,
  },
  'a mapped module has the shell, too': {
    files: {},
    mapped: 'server.js',
    container: { ...line('node migrate.js; node server.js'), workingDir: '/app' },
    log: 'migrate.js /app -\nserver.js /app -\n',
  },
  'a hook has the files and variables of the image': {
    files: {
      Dockerfile: docker(
        'ENV MODE=image',
        'CMD until [ -f hook.txt ] && grep image hook.txt; do sleep 0.1; done; sleep 1',
      ),
    },
    container: { lifecycle: { postStart: { exec: line('node migrate.js > hook.txt') } } },
    log: 'migrate.js /app image\n',
  },
};

/** Runs all cases in one cluster. */
export async function checkRepositories(mode: ClusterOptions): Promise<void> {
  const cases = Object.entries({ ...repositoryCases, ...dockerfileCases }).map(([title, each], index) => ({
    ...each,
    title,
    name: `case-${index}`,
    folder: temporaryProject({ ...common, ...each.files }),
  }));
  const images = Object.fromEntries(cases.map(({ name, folder, mapped = '' }) => [name, join(folder, mapped)]));
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images, ...mode });
  for (const { title, name, folder, container, pod: own, log, exitCode = 0 } of cases) {
    const spec = { restartPolicy: 'Never', containers: [{ name, image: name, ...container }], ...own };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    const pod = await cluster.waitFor(`pod/${name}`, ({ status }) => /Succeeded|Failed/.test(status.phase));
    const { terminated } = pod.status.containerStatuses[0].state;
    const actual = { log: (await podLog(cluster, name)) + (terminated.message ?? ''), exitCode: terminated.exitCode };
    expect.soft(actual, title).toEqual({ log: typeof log === 'string' ? log : expect.stringMatching(log), exitCode });
    expect(readFileSync(join(folder, 'server.js'), 'utf8')).toBe(show);
    expect(['made.txt', 'hook.txt'].filter((file) => existsSync(join(folder, file)))).toEqual([]);
  }
}
