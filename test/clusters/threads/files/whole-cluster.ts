/** Judges a data directory: its cluster starts with all its data, or the error names a remedy after which it does. */
import { createHash, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseCommandLine } from '../../../../src/cli/core/command-line.ts';
import { Cluster, recoverDataDirectory } from '../../../../src/index.ts';
import { restoreSnapshot } from '../../../../src/platform/recovery/restore-snapshot.ts';
import { contentsOf, type DirectoryName, unpack } from '../../../support/fixtures/data-directories/directories.ts';
import { type Image, readImage, stateOf, writeImage } from './images.ts';

export interface Expected {
  /** Digests of values, by key. */
  readonly digests: Readonly<Record<string, string>>;
  /** The admin token and the public key of the CA. Absent if the cluster gets new ones. */
  readonly identity?: string | undefined;
  /** A snapshot of the cluster. Absent if the remedy must do without one. */
  readonly backup?: string | undefined;
}

/** A stopped cluster. */
export interface Sample extends Expected {
  readonly image: Image;
}

export interface Verdict {
  /** What was needed until the cluster was whole, such as `recover`. */
  readonly remedies: readonly string[];
  readonly masters: number;
}

export const serversOnly = { nodes: 0, controllers: [], scheduler: false } as const;
const isUserKey = (key: string): boolean => /^\/registry\/configmaps\/(?!kube-)[^/]+\/(?!kube-)/.test(key);

/** By the number of masters: the sample, and the content of its backup. */
const samples = new Map<number, readonly [Sample, Buffer]>();

/** Puts a cluster into `dataDirectory`, and its snapshot into `backup`. Its data lie in a snapshot and several segments. */
export async function makeSample(dataDirectory: string, masters: number, backup: string): Promise<Sample> {
  const [sample, bytes] = samples.get(masters) ?? [
    await runSample(dataDirectory, masters, backup),
    readFileSync(backup),
  ];
  samples.set(masters, [sample, bytes]);
  mkdirSync(dataDirectory, { recursive: true });
  // The directory must not count as a copy.
  const moved = (text: string): string =>
    JSON.stringify({ ...JSON.parse(text), inode: statSync(dataDirectory).ino, checksum: undefined }, null, 2);
  const image = sample.image.map(([name, text]) => [name, name === 'cluster.json' ? moved(text ?? '') : text] as const);
  writeImage(dataDirectory, image);
  writeFileSync(backup, bytes);
  return { ...sample, image, backup };
}

async function runSample(dataDirectory: string, masters: number, backup: string): Promise<Sample> {
  let digests: Expected['digests'] = {};
  for (const [start, store] of [{ snapshotEveryEntries: 20 }, {}, {}].entries()) {
    await using cluster = await Cluster.start({ ...serversOnly, masters, dataDirectory, store });
    for (let index = 0; index < 5; index += 1) {
      const name = `kept-${start}-${index}`;
      await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { name } });
    }
    const hasSnapshot = (): boolean => readdirSync(join(dataDirectory, 'master-0')).join().includes('.state');
    while (!hasSnapshot()) await cluster.store.put('filler', '');
    digests = await digestsIn(cluster);
    await cluster.saveSnapshot(backup);
  }
  expect(Object.keys(digests)).toHaveLength(15);
  forgetPorts(dataDirectory);
  return { digests, backup, identity: identityIn(dataDirectory), image: readImage(dataDirectory) };
}

/** Puts a data directory of an earlier version into `dataDirectory`. */
export async function earlierSample(dataDirectory: string, name: DirectoryName): Promise<Sample> {
  const unpacked = await unpack(name);
  forgetPorts(unpacked);
  const image = readImage(unpacked);
  rmSync(unpacked, { recursive: true });
  writeImage(dataDirectory, image);
  const keys = Object.entries(contentsOf(name).keys).filter(([key]) => isUserKey(key));
  const digests = Object.fromEntries(keys.map(([key, facts]) => [key, facts.slice(-16)]));
  return { digests, identity: identityIn(dataDirectory), image };
}

/**
 * Starts the cluster, follows the advice of errors and of the status, and checks data, identity and health. With
 * `known`, it ends early if a remedy leads to a state that was checked before.
 */
export async function expectWhole(
  dataDirectory: string,
  expected: Expected,
  known?: Map<string, Verdict>,
): Promise<Verdict> {
  const remedies: string[] = [];
  let folder = dataDirectory;
  const fromBackup = `${dataDirectory}-from-backup`;
  for (;;) {
    const state = stateOf(readImage(dataDirectory));
    const earlier = known?.get(state);
    if (earlier !== undefined) return { ...earlier, remedies };
    forgetPorts(folder);
    const started = await Cluster.start({ ...serversOnly, dataDirectory: folder }).catch((error: Error) => error);
    if (started instanceof Error) {
      expect(started, started.message).toMatchObject({ name: 'ClusterOptionsError' });
      const remedy = await followAdvice(started.message, expected, fromBackup);
      expect(remedies, `the remedy does not help: ${started.message}`).not.toContain(remedy);
      remedies.push(remedy);
      if (remedy === 'backup') folder = fromBackup;
      continue;
    }
    await using cluster = started;
    expect(await digestsIn(cluster)).toEqual(expected.digests);
    if (expected.identity !== undefined && !remedies.some((remedy) => ['backup', 'new identity'].includes(remedy))) {
      expect(identityOf(cluster.access.token, cluster.access.authority), 'the identity').toBe(expected.identity);
    }
    const [, broken] = /threemaster remove-master (\S+)/.exec(JSON.stringify(await cluster.status())) ?? [];
    if (broken !== undefined) {
      await cluster.removeMaster(broken);
      await cluster.addMaster();
      remedies.push('replace master');
    }
    await cluster.store.put('written', 'afterwards');
    await expect.poll(async () => (await cluster.status()).missing).toBeNull();
    const verdict = { remedies, masters: cluster.masters().length };
    known?.set(state, verdict);
    return verdict;
  }
}

/** Does what a message advises, except for putting back a copy. Resolves with the name of the remedy. */
async function followAdvice(message: string, { backup }: Expected, spareFolder: string): Promise<string> {
  const [, line, name] = /threemaster ((?:snapshot )?(recover|restore) [^`]*--data-dir [^`]*)/.exec(message) ?? [];
  if (line !== undefined && name !== undefined) {
    await run(line.replace(' FILE ', ` ${backup} `));
    return name;
  }
  const [, kubeconfig] = /delete (\S+kubeconfig)/.exec(message) ?? [];
  if (kubeconfig !== undefined) {
    rmSync(kubeconfig);
    return 'new identity';
  }
  if (backup === undefined || !message.includes('restore a backup')) throw new Error(`no remedy in: ${message}`);
  rmSync(spareFolder, { recursive: true, force: true });
  await run(`snapshot restore ${backup} --masters 1 --data-dir ${spareFolder}`);
  return 'backup';
}

/** Runs `recover` or `snapshot restore` in this process, which is much faster than in a new one. */
async function run(line: string): Promise<void> {
  const parsed = parseCommandLine(line.replaceAll("'", '').split(' '), '');
  if (parsed.type === 'restoreSnapshot') await restoreSnapshot(parsed.path, parsed);
  else if (parsed.type === 'recover') await recoverDataDirectory(parsed.dataDirectory ?? '', parsed.options);
  else throw new Error(`not a valid command: ${line}`);
}

async function digestsIn({ store }: Cluster): Promise<Expected['digests']> {
  const { keyValues } = await store.range({ start: '/registry/configmaps/', end: '/registry/configmaps0' });
  const digestOf = (value: Uint8Array): string => createHash('sha256').update(value).digest('hex').slice(0, 16);
  return Object.fromEntries(keyValues.flatMap(({ key, value }) => (isUserKey(key) ? [[key, digestOf(value)]] : [])));
}

/** Tests that run at the same time can take the ports of a stopped cluster. */
function forgetPorts(dataDirectory: string): void {
  const file = join(dataDirectory, 'identity.json');
  if (!existsSync(file)) return;
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ports: {}, checksum: undefined }));
}

function identityIn(dataDirectory: string): string {
  const { adminToken, certificates } = JSON.parse(readFileSync(join(dataDirectory, 'identity.json'), 'utf8'));
  return identityOf(adminToken, certificates.authority);
}

function identityOf(token: string, authority: string): string {
  return `${token} ${new X509Certificate(authority).publicKey.export({ type: 'spki', format: 'pem' })}`;
}

/** Runs all checks, and then fails with the list of those that have failed. */
export async function checkAll(checks: readonly (readonly [string, () => Promise<unknown>])[]): Promise<void> {
  const problems: string[] = [];
  for (const [name, check] of checks) await check().catch(({ message }: Error) => problems.push(`${name}: ${message}`));
  expect(problems.join('\n')).toBe('');
}
