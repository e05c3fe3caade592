/**
 * Images of Linux programs, made from the Debian packages on this machine. They stand for the images of Docker Hub with
 * the same names: their entry points prepare the same files, and their servers change to the same users.
 */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Cluster } from '../../../src/index.ts';
import { findPackaged } from '../../support/installed.ts';

/** Debian's package `redis-tools` has the server under this name. */
export const redis = '/usr/bin/redis-check-rdb';
const nginx = '/usr/sbin/nginx';
const setpriv = '/usr/bin/setpriv';
export const busybox = findPackaged('busybox', 'busybox-static') ?? undefined;

/** Returns the packages that are missing for the images, or null. */
export function missingPackages(): string | null {
  const missing = [
    ...(busybox === undefined ? ['busybox-static'] : []),
    ...(findPackaged(nginx, 'nginx') === null ? ['nginx'] : []),
    ...(findPackaged(redis, 'redis-tools') === null ? ['redis-tools'] : []),
  ];
  return missing.length === 0 ? null : `run "apt-get install ${missing.join(' ')}"`;
}

const users = [
  'root:x:0:0:root:/root:/bin/sh',
  'nginx:x:101:101:nginx:/nonexistent:/bin/false',
  'redis:x:999:999:redis:/:/bin/false',
];
const groups = ['root:x:0:', 'nginx:x:101:', 'redis:x:999:'];

/** A folder with the files of an image. */
export class ImageRoot implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'threemaster-image-'));

  /** Makes a root with the tools of busybox. */
  constructor() {
    for (const name of ['bin', 'etc', 'tmp']) mkdirSync(join(this.folder, name));
    copyFileSync(busybox ?? '', join(this.folder, 'bin/busybox'));
    const tools = execFileSync(busybox ?? '', ['--list'], { encoding: 'utf8' });
    for (const tool of tools.split('\n').filter((name) => name !== '' && name !== 'busybox')) {
      symlinkSync('busybox', join(this.folder, 'bin', tool));
    }
    this.write('etc/passwd', `${users.join('\n')}\n`);
    this.write('etc/group', `${groups.join('\n')}\n`);
  }

  write(path: string, text: string, mode = 0o644): this {
    const file = join(this.folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    chmodSync(file, mode);
    return this;
  }

  link(target: string, path: string): this {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    symlinkSync(target, join(this.folder, path));
    return this;
  }

  /** Adds a program of this machine with its libraries. */
  program(path: string, as = path): this {
    const libraries = execFileSync('ldd', [path], { encoding: 'utf8' }).match(/\/\S+/g) ?? [];
    for (const [from, to] of [[path, as], ...libraries.map((each) => [each, each])]) {
      const file = join(this.folder, to ?? '');
      mkdirSync(dirname(file), { recursive: true });
      copyFileSync(realpathSync(from ?? ''), file);
    }
    return this;
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

const fillTemplates = `#!/bin/sh
set -e
env | sed -n 's/^\\([A-Za-z_][A-Za-z_0-9]*\\)=\\([^|&\\]*\\)$/s|\${\\1}|\\2|g/p' > /tmp/variables
for file in /etc/nginx/templates/*.template; do
  if [ -f "$file" ]; then sed -f /tmp/variables "$file" > "/etc/nginx/conf.d/$(basename "$file" .template)"; fi
done
exec "$@"
`;
const nginxSettings = `
user nginx;
error_log /var/log/nginx/error.log notice;
pid /run/nginx.pid;
events {}
http {
  access_log /var/log/nginx/access.log;
  include /etc/nginx/conf.d/*.conf;
}
`;
const changeUser = `#!/bin/sh
set -e
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
  find . ! -user redis -exec chown redis {} +
  exec /usr/bin/setpriv --reuid=redis --regid=redis --clear-groups "$0" "$@"
fi
exec "$@"
`;

/** Pushes images of nginx, Redis and Node.js, with the names that the shop uses. */
export async function pushShopImages(registry: Cluster): Promise<void> {
  using web = new ImageRoot();
  web.program(nginx).write('docker-entrypoint.sh', fillTemplates, 0o755).write('etc/nginx/nginx.conf', nginxSettings);
  web
    .write('etc/nginx/conf.d/default.conf', 'server { listen 80; }')
    .write('run/.keep', '')
    .write('var/lib/nginx/.keep', '');
  web.link('/dev/stdout', 'var/log/nginx/access.log').link('/dev/stderr', 'var/log/nginx/error.log');
  const entrypoint = ['/docker-entrypoint.sh'];
  const command = ['nginx', '-g', 'daemon off;'];
  const stopSignal = 'SIGQUIT';
  await registry.pushImage('library/nginx:1-alpine', { directory: web.folder, entrypoint, command, stopSignal });

  using store = new ImageRoot();
  store.program(redis, '/usr/bin/redis-server').program(setpriv).write('docker-entrypoint.sh', changeUser, 0o755);
  const settings = { entrypoint, command: ['redis-server'], workingDirectory: '/data' };
  await registry.pushImage('library/redis:8-alpine', { directory: store.write('data/.keep', '').folder, ...settings });

  using runtime = new ImageRoot();
  runtime.program(process.execPath, '/usr/local/bin/node');
  await registry.pushImage('library/node:26-alpine', { directory: runtime.folder, command: ['node'] });
}
