/**
 * Computes the fingerprint by which a command decides whether a standby process, which `threemaster prewarm` has
 * started earlier, is equivalent to one that it would start now. A running process can change its working directory and
 * most environment variables, but nothing that the fingerprint covers.
 */
import { fnv1a } from '../../../base/hash.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

/** What a process gets when it starts. */
export interface ProcessFacts {
  /** The paths and versions of Node.js and of the package. */
  readonly programs: readonly string[];
  readonly variables: Variables;
  /** The text of `/proc/self/status`. */
  readonly status: string;
  /** Namespaces, control groups, limits and priority. */
  readonly confinement: readonly string[];
}

/** Node.js, its libraries and the C library read these variables only once. */
const startVariable =
  /^((NODE|UV|OPENSSL|SSL|ICU|GRPC|LD|DYLD|MALLOC|GLIBC|RES|LC)_.*|TZ|TZDIR|LANG|LANGUAGE|.*_(PROXY|proxy))$/;
/** The lines of the status that a process inherits. The others change while it runs. */
const inheritedLine = /^(Umask|Uid|Gid|Groups|Cap\w+|NoNewPrivs|Seccomp\w*|Cpus_allowed|Mems_allowed):/;

/** Returns a short text that is the same for processes that can take each other's place. */
export function fingerprintOf({ programs, variables, status, confinement }: ProcessFacts): string {
  const inherited = status.split('\n').filter((line) => inheritedLine.test(line));
  const read = Object.entries(startVariablesOf(variables)).map(([name, value]) => `${name}=${value}`);
  return fnv1a(JSON.stringify([programs, read.sort(), inherited, confinement])).toString(36);
}

/**
 * Returns the variables with which a waiting process starts. It gets the others from the command that takes it, so it
 * does not keep the tokens of an earlier one.
 */
export function waitingVariablesOf(variables: Variables): Variables {
  return { ...startVariablesOf(variables), TMPDIR: variables['TMPDIR'] };
}

function startVariablesOf(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => startVariable.test(name)));
}
