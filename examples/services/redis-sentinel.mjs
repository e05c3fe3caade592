// Redis Sentinel loses acknowledged writes when its primary is cut off. Run as root on Debian:
//   apt-get install redis-server runc iproute2 nftables
//   npx threemaster lab stress redis-sentinel.mjs --report redis.html
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const acknowledged = [];
const sentinels = [];
let written = 0;

async function redis(host, ...command) {
  const { stdout } = await promisify(execFile)('redis-cli', ['-e', '-h', host, ...command], { timeout: 5000 });
  return stdout.trim().split(/\r?\n/);
}
const primary = async () => (await redis(sentinels[0], 'sentinel', 'get-master-addr-by-name', 'main'))[0];

async function add() {
  const value = String(++written);
  await redis(await primary(), 'sadd', 'numbers', value);
  acknowledged.push(value);
}

/** Makes an image of this machine's redis-server and its libraries. */
function pushRedis(cluster) {
  const directory = mkdtempSync(join(tmpdir(), 'redis-'));
  const server = String(execFileSync('which', ['redis-server'])).trim();
  for (const file of [server, ...String(execFileSync('ldd', [server])).match(/\/\S+/g)])
    cpSync(realpathSync(file), join(directory, file));
  writeFileSync(join(directory, 'redis.conf'), 'port 6379\nprotected-mode no\nrepl-diskless-sync-delay 0\n');
  const pushing = cluster.pushImage('redis:debian', { directory, entrypoint: [server, '/redis.conf'] });
  return pushing.finally(() => rmSync(directory, { recursive: true }));
}

export default {
  masters: 1,
  nodes: 1,
  runtime: 'containers',
  registry: true,
  seconds: 20,
  async setup(cluster) {
    const { image } = await pushRedis(cluster);
    async function start(name, flags, ready) {
      const spec = { containers: [{ name: 'redis', image, args: flags.split(' ') }] };
      await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
      const { podIP } = (await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: 60_000 })).status;
      while (!String(await redis(podIP, 'info').catch(String)).includes(ready)) await cluster.sleep(200);
      return podIP;
    }
    const first = await start('redis-0', '--appendonly yes', 'role:master');
    await start('redis-1', `--appendonly yes --replicaof ${first} 6379`, 'master_link_status:up');
    const settings = [
      `monitor main ${first} 6379 2`,
      'down-after-milliseconds main 3000',
      'failover-timeout main 3000',
    ];
    const flags = settings.map((setting) => `--sentinel ${setting}`).join(' ');
    sentinels.push(...(await Promise.all([0, 1, 2].map((n) => start(`sentinel-${n}`, flags, 'slaves=1,sentinels=3')))));
  },
  // Whatever makes redis-cli fail, its write may have been applied.
  workloads: [{ run: add, clients: 3, rate: 15, classify: (error) => (error.cmd ? 'indeterminate' : undefined) }],
  faults: { steps: [{ at: '3s', isolate: 'pod/redis-0', for: '15s' }] },
  settleMs: 15_000,
  async check() {
    const stored = new Set(await redis(await primary(), 'smembers', 'numbers'));
    const lost = acknowledged.filter((value) => !stored.has(value));
    assert(lost.length === 0, `${lost.length} of ${acknowledged.length} acknowledged writes were lost`);
  },
};
