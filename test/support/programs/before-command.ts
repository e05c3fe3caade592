/**
 * The command with all options of version 0.1.0, as users and scripts called it. Do not change it. It is run in the
 * folder of the package.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folder = mkdtempSync(join(tmpdir(), 'before-command-'));
const env = { ...process.env, THREEMASTER_HOME: join(folder, 'home') };

interface Result {
  readonly code: number | null;
  readonly output: string;
}

function threemaster(line: string): Result {
  const { status, stdout } = spawnSync(process.execPath, ['dist/command.js', ...line.split(' ')], {
    env,
    encoding: 'utf8',
  });
  return { code: status, output: stdout };
}

function json(line: string): Record<string, unknown> {
  const { code, output } = threemaster(`${line} --output json`);
  assert.equal(code, 0, line);
  return JSON.parse(output) as Record<string, unknown>;
}

const stages = join(folder, 'stages.yaml');
writeFileSync(
  stages,
  `apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: { name: run }
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector: { matchExpressions: [{ key: .status.podIP, operator: DoesNotExist }] }
  next: { statusTemplate: "phase: Running" }
`,
);
writeFileSync(join(folder, 'main.mjs'), '');
const config = join(folder, 'config');
const started = json(
  `start --detach --name old --masters 3 --nodes 1 --node-group spot:0:1 --data-dir ${join(folder, 'data')} --kubeconfig ${config} --token old-token-123 --profile fast --controllers *,-job-controller --runtime simulated --stages ${stages} --registry`,
);
try {
  assert.deepEqual([started['name'], started['ready'], started['masters'], started['nodes']], ['old', true, 3, 1]);
  assert.match(readFileSync(config, 'utf8'), /old-token-123/);
  assert.equal(json('status --name old')['ready'], true);
  assert.match(threemaster('status --name old').output, /^cluster old: ready\n {2}address {5}https:\/\/127\.0\.0\.1:/);
  for (const [line, said] of [
    ['kill master-0/scheduler', 'killed master-0/scheduler\n'],
    ['restart master-0/scheduler', 'restarted master-0/scheduler\n'],
    ['pause node-0 --for 10ms', 'paused node-0 for 10 ms\n'],
    ['pause node-0', 'paused node-0\n'],
    ['resume node-0', 'resumed node-0\n'],
    ['partition master-0 master-1,master-2', 'cut off from each other: master-0 | master-1,master-2\n'],
    ['heal', 'healed\n'],
    ['add-master', 'master-3 has joined\n'],
    ['remove-master master-3', 'master-3 has left\n'],
  ] as const) {
    assert.deepEqual(threemaster(`${line} --name old`), { code: 0, output: said });
  }
  const pushed = json(`push shop:v1 ${folder} --name old --entrypoint /main.mjs --cmd x --env A=b --workdir /`);
  assert.match(String(pushed['image']), /\/shop:v1$/);
  assert.match(threemaster('list').output, /^NAME +STATE +MASTERS +NODES +URL\nold +running +3 +1 +https/);
  assert.deepEqual(threemaster('stop --name old'), { code: 0, output: 'cluster old is stopped\n' });
  assert.equal(json('start --detach --name old --no-registry')['registry'], null);
  assert.match(threemaster('version').output, /^\d+\.\d+\.\d+\n$/);
  assert.equal(typeof json('version')['version'], 'string');
} finally {
  assert.deepEqual(threemaster('delete --name old'), { code: 0, output: 'cluster old is deleted\n' });
}
const { code, output } = threemaster('--once --masters 3 --nodes 1');
assert.equal(code, 0);
assert.equal((JSON.parse(output.trim().split('\n').at(-1) ?? '') as { ok: boolean }).ok, true);
rmSync(folder, { recursive: true });
