/** Name resolution of a program in a pod: the pod's files, search domains, and the caching of answers. */
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type AskServers, PodNames, readNameFile } from '../../../../src/additions/node-pods/container/pod-names.ts';

let folder: string;
let asked: string[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-pod-'));
  asked = [];
  write('resolv.conf', 'search shop.svc svc\nnameserver 10.96.0.10\nnameserver 10.0.0.2\noptions ndots:5 timeout:3\n');
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
const refusal = (code: string): Error => Object.assign(new Error(code), { code });

/** Makes the names of a pod whose servers know these: `name` and `name/6`, with addresses or the code of an error. */
function podNames(known: Readonly<Record<string, string | readonly string[]>>): PodNames {
  const ask: AskServers = async (name, family, { servers }) => {
    const key = family === 4 ? name : `${name}/6`;
    asked.push(`${key} at ${servers.join()}`);
    const found = known[key] ?? 'ENOTFOUND';
    if (typeof found === 'string') throw refusal(found);
    return found.map((address) => ({ address, ttl: 5 }));
  };
  const place = { serviceAddress: '10.96.0.10', address: '127.200.0.10', port: 10_053 };
  return new PodNames((path) => readNameFile(join(folder, path.replace('/etc/', ''))), place, ask);
}

test('a short name is found in the search domains, and the cluster is asked where it really listens', async () => {
  const names = podNames({ 'web.svc': ['10.96.1.1'] });
  expect(await names.find('web', 4)).toEqual([{ address: '10.96.1.1', family: 4 }]);
  const servers = '127.200.0.10:10053,10.0.0.2';
  expect(asked).toEqual([`web.shop.svc at ${servers}`, `web.svc at ${servers}`]);
  expect(names.servers).toMatchObject({ timeoutMs: 3_000, attempts: 2 });
});

test('both address families are queried concurrently unless one is specified', async () => {
  const names = podNames({ a: ['10.0.0.1'], 'a/6': ['fd00::1'] });
  expect(await names.find('a.', 0)).toEqual([
    { address: '10.0.0.1', family: 4 },
    { address: 'fd00::1', family: 6 },
  ]);
  expect(await names.find('a.', 6)).toEqual([{ address: 'fd00::1', family: 6 }]);
});

test('the hosts file takes precedence and is reloaded when it changes', async () => {
  write('hosts', '1.2.3.4 web\n::5 six\n');
  const names = podNames({ six: ['10.0.0.6'] });
  expect(await names.find('WEB', 0)).toEqual([{ address: '1.2.3.4', family: 4 }]);
  expect(asked).toEqual([]);
  // It says nothing of the other family.
  expect(await names.find('six.', 4)).toEqual([{ address: '10.0.0.6', family: 4 }]);
  write('hosts', '1.2.3.45 web\n');
  expect(await names.find('web', 0)).toEqual([{ address: '1.2.3.45', family: 4 }]);
});

test('an answer is cached for its TTL', async () => {
  vi.useFakeTimers({ now: 1_000_000 });
  const names = podNames({ a: ['10.0.0.1'] });
  await names.find('a.', 4);
  vi.setSystemTime(1_004_999);
  await names.find('a.', 4);
  expect(asked).toHaveLength(1);
  vi.setSystemTime(1_005_001);
  await names.find('a.', 4);
  expect(asked).toHaveLength(2);
});

test('distinguishes an unknown name from a failed lookup', async () => {
  const error = { syscall: 'getaddrinfo', hostname: 'none' };
  await expect(podNames({}).find('none', 0)).rejects.toMatchObject({ ...error, code: 'ENOTFOUND' });
  const silent = podNames({ 'none.svc': 'ETIMEOUT' });
  await expect(silent.find('none', 4)).rejects.toMatchObject({ ...error, code: 'EAI_AGAIN', errno: -3001 });
});

test('only the beginning of an oversized /etc/hosts is read', async () => {
  write('hosts', '10.0.0.7 first\n');
  truncateSync(join(folder, 'hosts'), 3_000_000_000);
  const before = process.memoryUsage.rss();
  expect(await podNames({}).find('first', 4)).toEqual([{ address: '10.0.0.7', family: 4 }]);
  expect(process.memoryUsage.rss() - before).toBeLessThan(100_000_000);
});
