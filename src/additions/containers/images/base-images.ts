/** What is known about the images that a Dockerfile of a Node.js project begins with. None of them is pulled. */
import type { Accounts, FileChange } from '../../../kubernetes/ports/image-facts.ts';
import type { Dialect } from '../../shell/interpreter/shell-state.ts';
import type { ImageConfig } from './manifest.ts';

export interface BaseImage {
  readonly config: ImageConfig;
  /** What `sh` is. Null if the base image has no shell. */
  readonly dialect: Dialect | null;
  /** The programs of the built-in shell that the base image is known to lack, unless the Dockerfile names them. */
  readonly lacks: readonly string[];
  readonly accounts: Accounts;
  readonly changes: readonly FileChange[];
  /** False if the rest is a guess: it is then taken for the official image of Node.js on Debian. */
  readonly isKnown: boolean;
}

type Rows<Value> = readonly (readonly [image: RegExp, value: Value])[];

const known =
  /(?:^|\/)(?:node|alpine|debian|ubuntu|busybox|centos|fedora|amazonlinux|(?:rocky|alma|oracle)linux|wolfi-base)(?:[:@]|$)|distroless\/|\bubi\d*\b|^scratch$/;
export const chainguardNode: RegExp = /(?:chainguard|cgr\.dev).*\/node\b/;
export const redHatNode: RegExp = /\bubi\d*\/nodejs/;

const dialects: Rows<Dialect | null> = [
  [/alpine|busybox|wolfi|(?:chainguard|cgr\.dev)|distroless.*debug/, 'busybox'],
  [/distroless|^scratch$/, null],
  [/\bubi\d*\b|centos|fedora|amazonlinux|rocky|almalinux|oraclelinux/, 'bash'],
  [/bookworm|bullseye|buster|debian:1[0-2]\b/, 'dash'],
  [/trixie|forky|(?:^|\/)(?:debian|node(?::(?:2[6-9]|[3-9]\d|latest|current|lts|slim)\b.*)?$)/, 'newDash'],
];

const lacking: Rows<string> = [
  [/distroless(?!.*debug)|^scratch$/, 'sleep true test echo cat ls touch kill curl wget nc npm npx yarn pnpm'],
  [/^(?:docker\.io\/)?(?:library\/)?(?:node:[^@]*alpine|alpine(?:[:@]|$))/, 'bash curl'],
  [/^(?:docker\.io\/)?(?:library\/)?(?:node:[^@]*slim|(?:debian|ubuntu)(?:[:@]|$))/, 'curl wget'],
];

/** The images whose entry point is Node.js itself. */
const startedNodes: Rows<string> = [
  [chainguardNode, '/usr/bin/node'],
  [/distroless\/nodejs/, '/nodejs/bin/node'],
];

/** The account that an image has for services, and the folder in which it starts if that belongs to this account. */
const serviceUsers: Rows<Accounts['users'][number] & { readonly folder?: string }> = [
  [chainguardNode, { name: 'node', uid: 65_532, gid: 65_532, home: '/home/node', folder: '/app' }],
  [redHatNode, { name: 'default', uid: 1_001, gid: 0, home: '/opt/app-root/src', folder: '/opt/app-root/src' }],
  [/distroless|wolfi/, { name: 'nonroot', uid: 65_532, gid: 65_532, home: '/home/nonroot' }],
  [/(?:^|\/)ubuntu(?:[:@]|$)/, { name: 'ubuntu', uid: 1_000, gid: 1_000, home: '/home/ubuntu' }],
];
const nodeUser = { name: 'node', uid: 1_000, gid: 1_000, home: '/home/node' };

const systemUsers: Accounts['users'] = [
  { name: 'root', uid: 0, gid: 0, home: '/root' },
  { name: 'daemon', uid: 1, gid: 1, home: '/usr/sbin' },
  { name: 'www-data', uid: 33, gid: 33, home: '/var/www' },
  { name: 'nobody', uid: 65_534, gid: 65_534, home: '/nonexistent' },
];

/** Returns whether an image is a known operating system without Node.js. */
export function lacksNode(image: string): boolean {
  return known.test(image) && !image.includes('node');
}

/** `path` is the value of PATH. */
export function baseImageOf(image: string, path: string): BaseImage {
  const rowOf = <Value>(rows: Rows<Value>): Value | undefined => rows.find(([names]) => names.test(image))?.[1];
  const isKnown = known.test(image);
  const hasNodeUser = !isKnown || /(?:^|\/)node(?:[:@]|$)/.test(image);
  const service: (typeof serviceUsers)[number][1] | undefined =
    rowOf(serviceUsers) ?? (hasNodeUser ? nodeUser : undefined);
  const users = [...systemUsers, ...(service === undefined ? [] : [service])];
  const startsAsService = service?.folder !== undefined || /distroless.*nonroot/.test(image);
  const node = rowOf(startedNodes);
  const config = {
    entrypoint: node !== undefined ? [node] : hasNodeUser ? ['docker-entrypoint.sh'] : [],
    command: [],
    env: [{ name: 'PATH', value: path }],
    workingDirectory: service?.folder ?? '',
    user: startsAsService ? String(service?.uid) : '',
    diffIds: [],
  };
  const groups = [...users, { name: 'nogroup', gid: 65_534 }, { name: 'users', gid: 100 }];
  const dialect = rowOf(dialects);
  return {
    config,
    isKnown,
    dialect: dialect === undefined ? 'dash' : dialect,
    lacks: rowOf(lacking)?.split(' ') ?? [],
    accounts: { users, groups: groups.map(({ name, gid }) => ({ name, gid, members: [] })), isComplete: isKnown },
    changes: [...new Set([service?.home, service?.folder])].flatMap((folder) =>
      service && folder ? { type: 'folder', path: folder, owner: service, line: 0 } : [],
    ),
  };
}
