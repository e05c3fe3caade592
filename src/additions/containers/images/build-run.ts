/**
 * Decides which command a RUN instruction of a Dockerfile starts, and with which mounts and network. It does no I/O;
 * the image builder runs the command.
 */
import { heredocName } from './dockerfile.ts';
import { type Instruction, valuesOf } from './dockerfile-instructions.ts';

/** A folder that the command sees, but that is not part of the image. */
interface RunMount {
  /** A cache remains for later builds. Its name is `id`. */
  readonly type: 'cache' | 'tmpfs';
  readonly id: string;
  readonly path: string;
  /** The owner and the mode of a new cache. */
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** `host` is the network of the machine, and `none` one that only has loopback. */
export type RunNetwork = 'host' | 'none';

export interface RunCommand {
  readonly argv: readonly string[];
  /** A here-document with its own interpreter. It is a file in the container. */
  readonly script: { readonly path: string; readonly text: string } | null;
  readonly mounts: readonly RunMount[];
  /** Null for the network that the build has. */
  readonly network: RunNetwork | null;
}

const scriptFolder = '/dev/pipes';

/** Returns the command, or what is wrong with the instruction. */
export function runCommandOf(instruction: Instruction, shell: readonly string[]): RunCommand | string {
  const { args, isList, text, heredocs } = instruction;
  const unknown = ['security', 'device'].find((flag) => valuesOf(instruction, flag).length > 0);
  if (unknown !== undefined) return `RUN --${unknown} is not supported`;
  const [network = 'default'] = valuesOf(instruction, 'network');
  if (!/^(default|host|none)$/.test(network)) return `expected host or none in --network, not ${network}`;
  const mounts: RunMount[] = [];
  for (const flag of valuesOf(instruction, 'mount')) {
    const mount = mountOf(flag);
    if (typeof mount === 'string') return mount;
    mounts.push(mount);
  }
  const shared = { mounts, network: network === 'default' ? null : (network as RunNetwork) };
  const [first] = heredocs;
  if (first === undefined) return { argv: isList ? args : [...shell, text], script: null, ...shared };
  const isAlone = heredocs.length === 1 && heredocName(text) !== null;
  if (!isAlone) {
    const whole = [text, ...heredocs.map((each) => each.text + each.name)].join('\n');
    return { argv: [...shell, whole], script: null, ...shared };
  }
  // Linux starts scripts in the same way: the interpreter, and the rest of the line as one argument.
  const [, interpreter, option] = /^#!\s*(\S+)(?:[ \t]+(.*?))?[ \t]*\n/.exec(first.text) ?? [];
  if (interpreter === undefined) return { argv: [...shell, first.text], script: null, ...shared };
  const path = `${scriptFolder}/${first.name}`;
  const argv = [interpreter, ...(option === undefined || option === '' ? [] : [option]), path];
  return { argv, script: { path, text: first.text }, ...shared };
}

function mountOf(text: string): RunMount | string {
  const settings = new Map(
    text.split(',').map((part) => [part.replace(/=.*$/s, ''), part.slice(part.indexOf('=') + 1)]),
  );
  const type = settings.get('type') ?? 'bind';
  const path = settings.get('target') ?? settings.get('dst') ?? settings.get('destination');
  if (type !== 'cache' && type !== 'tmpfs') return `RUN --mount=type=${type} is not supported: use COPY`;
  if (path === undefined || !path.startsWith('/'))
    return `expected an absolute path in --mount=type=${type},target=PATH`;
  const [uid = 0, gid = 0] = ['uid', 'gid'].map((name) => Number(settings.get(name) ?? 0));
  const mode = Number.parseInt(settings.get('mode') ?? '755', 8);
  if (![uid, gid, mode].every((number) => number >= 0)) return 'expected numbers in uid, gid and mode of --mount';
  return { type, path, id: settings.get('id') ?? path, uid, gid, mode };
}
