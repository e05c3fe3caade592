/**
 * Linux containers of an ordinary user, in a user namespace with a network of its own. The whole test is a script
 * there, because nothing outside reaches this network.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { has } from '../../support/needs.ts';
import { kubectlBinaries } from '../kubectl/binaries.ts';
import { asUser } from '../kubectl/ordinary-user.ts';
import { hasContainerPrograms } from './container-blocker.ts';
import { ImageRoot, missingPackages } from './debian-images.ts';

const command = resolve('dist/command.js');
const binary = kubectlBinaries().at(-1);
const inside = [...asUser, 'unshare', '--user', '--map-root-user', '--net', '--mount'];

/** Returns why the test cannot run here, or null. */
function blocker(): string | null {
  if (!has('linux') || !hasContainerPrograms()) return 'it needs Linux and runc';
  if (binary === undefined) return 'it needs kubectl';
  const probe = spawnSync('env', [...inside, 'test', '-r', command], { encoding: 'utf8' });
  return probe.status === 0 ? missingPackages() : 'this machine allows no user namespaces, or hides this folder';
}

const script = `
set -e
ip link set lo up
threemaster() { "$NODE" "$COMMAND" "$@"; }
threemaster start --masters 1 --nodes 1 --runtime containers --registry 5000 --detach
trap 'threemaster stop' EXIT
threemaster push test/box:1 "$IMAGE" --entrypoint sh
"$KUBECTL" run web --image=127.0.0.1:5000/test/box:1 --port=80 --expose --command -- httpd -f -p 80 -h /etc
"$KUBECTL" wait --for=condition=Ready pod/web --timeout=60s
"$KUBECTL" exec web -- sh -c 'rm /bin/true; id; timeout 5 wget -qO- http://web/group'
`;

const skipped = blocker();

describe.skipIf(skipped !== null)(`without root ${skipped === null ? '' : `(skipped: ${skipped})`}`, () => {
  test('a cluster in a user namespace runs Linux containers', () => {
    using root = new ImageRoot();
    const home = mkdtempSync(join(tmpdir(), 'threemaster-rootless-'));
    onTestFinished(() => rmSync(home, { recursive: true, force: true }));
    for (const folder of [home, root.folder]) chmodSync(folder, 0o777);
    const env = {
      PATH: `/usr/sbin:/sbin:${process.env['PATH']}`,
      KUBECTL: binary?.path,
      HOME: home,
      THREEMASTER_HOME: home,
      KUBECONFIG: join(home, 'default/kubeconfig'),
      NODE: process.execPath,
      COMMAND: command,
      IMAGE: root.folder,
    };
    const [file = '', ...args] = [...inside, 'sh', '-c', script];
    const output = execFileSync(file, args, { env, encoding: 'utf8' });
    expect(output).toContain('uid=0(root) gid=0(root)\nroot:x:0:\n');
  });
});
