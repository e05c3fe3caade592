/** Repositories whose Dockerfiles have users, stages and files of their own. `repository-cases.ts` runs them. */
import type { Files } from '../../platform/io/user-modules/projects.ts';

export interface RepositoryCase {
  readonly files: Files;
  /** What the image is mapped to. Default: the folder. */
  readonly mapped?: string;
  readonly container?: object;
  readonly pod?: object;
  readonly log: string | RegExp;
  readonly exitCode?: number;
}

export const docker = (...lines: readonly string[]): string =>
  ['FROM node:26', 'WORKDIR /app', 'COPY . .', ...lines].join('\n');

/** Prints the user, and the outcome of each call of `node:fs`. */
const tries = (...calls: readonly string[]): string => `const fs = require('node:fs');
  const outcomeOf = (call) => { try { return call(), 'ok'; } catch (error) { return error.code; } };
  console.log(process.getuid() + ':' + process.getgid(), ...[${calls.map((call) => `() => ${call}`).join()}].map(outcomeOf));`;
const writes = (...paths: readonly string[]): string =>
  tries(...paths.map((path) => `fs.writeFileSync('${path}', '')`));
const ownName = { path: 'name', fieldRef: { fieldPath: 'metadata.name' } };
const start = 'CMD ["node", "try.js"]';
const stages = docker(
  'FROM scratch AS none',
  'FROM node AS release',
  'COPY . /srv',
  'CMD node /srv/server.js release',
).concat('\nFROM release AS development\nCMD ["watcher"]');
const drops = (prepare: string): string =>
  `#!/bin/sh\nif [ "$(id -u)" = 0 ]; then ${prepare}; exec gosu node sh "$0" "$@"; fi\necho "$(whoami) $HOME"\nexec "$@"`;

export const dockerfileCases: Readonly<Record<string, RepositoryCase>> = {
  'USER cannot change what root has copied': {
    files: {
      Dockerfile: docker('USER node', 'CMD node try.js; id; touch a || mkdir /b || rm -f none || echo never'),
      'try.js': tries(
        "fs.mkdirSync('/app/uploads/a', { recursive: true })",
        "fs.appendFileSync(__dirname + '/server.js', 'a')",
        "fs.unlinkSync('server.js')",
        "fs.chmodSync('server.js', 0o777)",
        "fs.accessSync('.', fs.constants.W_OK)",
        "fs.mkdirSync('/app', { recursive: true })",
        "fs.writeFileSync('/tmp/a', '')",
        "fs.writeFileSync(require('node:os').userInfo().homedir + '/a', '')",
        'process.setuid(0)',
      ),
    },
    log: /^1000:1000 EACCES EACCES EACCES EPERM EACCES ok ok ok EPERM\nuid=1000\(node\) gid=1000\(node\) groups=1000\(node\)\ntouch.*Permission denied\nmkdir.*Permission denied\n$/,
  },
  'COPY --chown leaves the working directory to root': {
    files: {
      Dockerfile: 'FROM node:26\nWORKDIR /app\nCOPY --chown=node:node . .\nUSER 1000\nCMD ["node", "try.js"]',
      'cache/old': '',
      'try.js': writes('new', 'cache/new', 'cache/old'),
    },
    log: '1000:1000 EACCES ok ok\n',
  },
  'RUN prepares an account and its folders': {
    files: {
      Dockerfile: docker(
        'RUN addgroup -g 2000 -S shop && adduser -S -u 2001 -G shop web && mkdir -p logs /data/a && chown -R web logs /data',
        'USER web',
        start,
      ),
      'try.js': writes('logs/a', '/data/a/b', '/app/a', '/etc/a'),
    },
    log: '2001:2000 ok ok EACCES EACCES\n',
  },
  'a user can replace a file of root in its own folder': {
    files: {
      Dockerfile: docker('RUN chown node /app', 'USER node', start),
      old: '',
      'try.js': tries(
        "fs.writeFileSync('old', '')",
        "fs.writeFileSync('new', '')",
        "fs.renameSync('new', 'old')",
        "fs.writeFileSync('old', '')",
      ),
    },
    log: '1000:1000 EACCES ok ok ok\n',
  },
  'the security context replaces USER, and a volume can be written': {
    files: {
      Dockerfile: docker('RUN mkdir a b c && chown node a && chgrp 3000 b && chmod g+w b c', 'USER node', start),
      'try.js': `${writes('a/x', 'b/x', 'c/x', 'volume/x')} console.log(process.getgroups(), process.env.HOME);`,
    },
    container: { volumeMounts: [{ name: 'data', mountPath: '/app/volume' }] },
    pod: {
      securityContext: { runAsUser: 77, runAsNonRoot: true, fsGroup: 3000 },
      volumes: [{ name: 'data', emptyDir: {} }],
    },
    log: '77:0 EACCES ok ok ok\n[ 0, 3000 ] /\n',
  },
  ...Object.fromEntries(
    [{}, { fsGroup: 5 }].map((securityContext, index) => [
      `a private file of a volume is ${index === 0 ? 'not readable without' : 'readable with'} fsGroup`,
      {
        files: { Dockerfile: docker('USER node', start), 'try.js': tries("fs.readFileSync('/own/name')") },
        container: { volumeMounts: [{ name: 'own', mountPath: '/own' }] },
        pod: { securityContext, volumes: [{ name: 'own', downwardAPI: { defaultMode: 0o400, items: [ownName] } }] },
        log: `1000:1000 ${index === 0 ? 'EACCES' : 'ok'}\n`,
      },
    ]),
  ),
  'an image without WORKDIR has its files and folders at the root': {
    files: {
      Dockerfile:
        'FROM node\nCOPY . .\nRUN mkdir /data && chown node /data\nCOPY <<A /run.sh\nnode try.js\nA\nUSER node\nCMD sh /run.sh',
      'try.js': writes('/data/a', 'data/b', 'a'),
    },
    log: '1000:1000 ok ok EACCES\n',
  },
  'a container lacks what RUN removes': {
    files: {
      Dockerfile: docker('RUN rm -rf lib *.txt', 'COPY b.txt .', start),
      'lib/a.js': '',
      'a.txt': '',
      'b.txt': '',
      'try.js': tries("require('./lib/a')", "fs.readFileSync('a.txt')", "fs.readFileSync('b.txt')"),
    },
    log: '0:0 MODULE_NOT_FOUND ENOENT ok\n',
  },
  'a user that the image lacks does not start': {
    files: { Dockerfile: docker('USER web') },
    log: /unable to find user web/,
    exitCode: 128,
  },
  'an entry point gives up root once, after it has prepared a folder': {
    files: {
      Dockerfile: docker('RUN apt-get install gosu', 'ENTRYPOINT ["sh", "entry.sh"]', start),
      'entry.sh': drops('mkdir /data; chown -R node /data'),
      'try.js': writes('/data/a', '/app/a'),
    },
    log: 'node /home/node\n1000:1000 ok EACCES\n',
  },
  'only root can switch the user': {
    files: { Dockerfile: docker('RUN apt-get install gosu', 'CMD gosu node id -u; id -u; gosu node gosu root id') },
    log: '1000\n0\ngosu: failed switching to "root": operation not permitted\n',
    exitCode: 1,
  },
  'a program can give up root itself': {
    files: {
      Dockerfile: docker(start),
      'try.js': `process.setgid('node'); process.setuid('node'); ${writes('a')}`,
    },
    log: '1000:1000 EACCES\n',
  },
  'here-documents are files of the container': {
    files: {
      Dockerfile: docker(
        'ARG NAME=image',
        'COPY --chmod=755 <<-"END" /usr/local/bin/enter\n\t#!/bin/sh\n\techo "$1"; shift; exec "$@"\n\tEND',
        'COPY <<A <<inline.js ./\nMODE=$NAME\nA\nconsole.log(process.env.MODE, process.env.MORE)\ninline.js',
        "RUN cat >> A << 'END-OF-FILE'\nMORE=$NAME\nEND-OF-FILE",
        'CMD ["enter", "first", "node", "--env-file=A", "inline.js"]',
      ),
      A: 'MODE=project',
    },
    log: 'first\nimage $NAME\n',
  },
  'the file can be named dockerfile': {
    files: { dockerfile: docker('CMD node migrate.js') },
    log: 'migrate.js /app -\n',
  },
  'an image can name its stage': {
    files: { Dockerfile: stages },
    mapped: 'Dockerfile#release',
    log: /^server.js .* release -\n/,
  },
  'a message names the stage': {
    files: { Dockerfile: stages },
    log: /"watcher" is no bin.*last stage of .*Dockerfile, "development": for another one \(0, none, release\)/,
    exitCode: 128,
  },
  'a stage runs the triggers of its base': {
    files: {
      Dockerfile:
        'FROM node AS base\nWORKDIR /app\nONBUILD COPY . .\nONBUILD ENV MODE=late\nFROM base\nCMD ["server.js"]',
    },
    log: 'server.js /app late\n',
  },
  'a misspelt instruction is refused with its line': {
    files: { Dockerfile: docker('EVN MODE=production', start) },
    log: /Dockerfile, line 4: EVN is no instruction: correct its spelling/,
    exitCode: 128,
  },
};
