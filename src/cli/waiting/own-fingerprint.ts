/**
 * Reads the properties of this process from which its fingerprint is computed. A command only uses a prewarmed process
 * that has the same fingerprint; see ../standby/core/fingerprint.ts.
 */
import { readFileSync, readlinkSync, statSync } from 'node:fs';
import { getPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { fingerprintOf } from '../standby/core/fingerprint.ts';

const namespaces = ['cgroup', 'ipc', 'mnt', 'net', 'pid', 'time', 'user', 'uts'];
/** `attr/current` has the profile of AppArmor or SELinux. */
const settings = ['cgroup', 'limits', 'oom_score_adj', 'attr/current'];

export function ownFingerprint(): string {
  // Each build and each installation writes this file anew.
  const command = fileURLToPath(new URL('command.js', import.meta.url));
  const root = statSync('/');
  return fingerprintOf({
    programs: [process.version, ...[process.execPath, command].map(versionOf)],
    variables: process.env,
    status: ownFile('status'),
    confinement: [
      ...namespaces.map((name) => orEmpty(() => readlinkSync(`/proc/self/ns/${name}`))),
      ...settings.map(ownFile),
      `root ${root.dev} ${root.ino}, priority ${getPriority()}`,
    ],
  });
}

/** Package managers can set `mtime` to a fixed date, but not `ctime`. */
function versionOf(path: string): string {
  const { ino, ctimeMs } = statSync(path);
  return `${path} ${ino} ${ctimeMs}`;
}

function ownFile(name: string): string {
  return orEmpty(() => readFileSync(`/proc/self/${name}`, 'utf8'));
}

/** Not every system has all these files. */
function orEmpty(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}
