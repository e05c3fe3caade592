/**
 * Startup checks for an external etcd as a cluster's store: its version and alarms, and the owner record that tells
 * which cluster the data under a key prefix belongs to. It also words the errors for a failed check.
 */
import { utf8, utf8Text } from '../../../base/bytes.ts';
import type { MessageOf } from '../codec.ts';
import type { statusResponse } from '../maintenance-messages.ts';

/** The JSON value of `ownerKey`, which identifies the cluster that owns the data under a prefix. */
export interface EtcdOwner {
  readonly clusterId: string;
  /** How often the cluster was started. */
  readonly starts: number;
  /** How many machines have joined the cluster so far. Earlier versions have not written it. */
  readonly machines?: number;
  /** The number of the machine at each address. Absent if no machine has an address, and in earlier versions. */
  readonly addresses?: Readonly<Record<string, number>> | undefined;
  /** The hash of the CA that the machines have. Earlier versions have not written it. */
  readonly authority?: string | undefined;
}

export const ownerKey = '/threemaster/cluster';

/** Transactions inside transactions and their compares work in all versions from this one on. */
const versionMin = { major: 3, minor: 4 };

/** Returns why the cluster cannot use an etcd in this state, or null if it can. */
export function unsuitability({ version, errors }: MessageOf<typeof statusResponse>): string | null {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const { major: majorMin, minor: minorMin } = versionMin;
  if (major < majorMin || (major === majorMin && minor < minorMin)) {
    return `it has version ${version}, and the cluster needs ${majorMin}.${minorMin} or later`;
  }
  const noSpace = spaceTrouble(errors);
  if (noSpace !== null) return noSpace;
  const alarms = errors.join(' ');
  return alarms.includes('CORRUPT') ? 'its members have different data (alarm CORRUPT)' : null;
}

/** Returns why the etcd refuses new data, and what the user can do. Returns null if it accepts them. */
export function spaceTrouble(errors: readonly string[]): string | null {
  if (!errors.some((error) => error.includes('NOSPACE'))) return null;
  return 'it has no space left: compact and defragment it, then run `etcdctl alarm disarm`';
}

/**
 * Reads the value of `ownerKey`. Returns null if it names no cluster. A user can write an empty value to pass the data
 * of kube-apiserver on to a cluster of Threemaster.
 */
export function readOwner(value: Uint8Array): EtcdOwner | null {
  try {
    const { clusterId, starts, machines = 1, addresses, authority } = JSON.parse(utf8Text(value)) as Partial<EtcdOwner>;
    if (typeof clusterId !== 'string' || typeof starts !== 'number') return null;
    return { clusterId, starts, machines, addresses, authority };
  } catch {
    return null;
  }
}

export function ownerBytes({ clusterId, starts, machines = 1, addresses, authority }: EtcdOwner): Uint8Array {
  return utf8(JSON.stringify({ clusterId, starts, machines, addresses, authority }));
}

/** Returns the text about a refused request. `message` is the one of the etcd. */
export function refusalText(prefix: string, message: string): string {
  const isForbidden = /permission denied|user name is empty|auth/.test(message);
  if (!isForbidden) return `does not respond as expected: ${message}`;
  return (
    `does not let this client read and write keys that begin with ${prefix} (${message}); ` +
    'give the user of its certificate a role for this prefix'
  );
}

/** Returns in a few words why there is no connection. `message` is the one of Node.js. */
export function connectionProblem(message: string): string {
  if (/alert (bad certificate|certificate required|unknown ca)/i.test(message)) {
    return 'it refuses the certificate of this client, or requires one';
  }
  return message.replace(/^Error: /, '').replace(/\s*\(\d{4}-\S+Z\)\s*$/, '');
}
