/**
 * Completes the arguments of a pod's Redis or Valkey server with the defaults of the official image, and with the
 * settings that the preloaded lockstep library (../lockstep) needs to intercept all its threads.
 */
import { posix } from 'node:path';
import { ServerError } from '../errors.ts';
import type { ToolCall } from '../server.ts';

/** These come last, so that a manifest cannot change them. */
const fixed = [
  // These threads wait in busy loops.
  '--io-threads',
  '1',
  // The allocator starts this thread past the library.
  '--jemalloc-bg-thread',
  'no',
];
const includesMax = 16;

type Input = Pick<ToolCall, 'args' | 'workingDirectory'> & {
  readonly fs: Pick<ToolCall['fs'], 'readFileSync'>;
  readonly isSimulated: boolean;
};

interface ServerSettings {
  readonly args: readonly string[];
  /** True if its protected mode turns away all clients but those on localhost. */
  readonly isProtected: boolean;
}

/** Throws ServerError for a setting that cannot work here. */
export function serverSettings(input: Input): ServerSettings {
  const { args, isSimulated } = input;
  // The server only prints something for these, and takes them only in the first place.
  if (/^(?:-[vh]|--(?:version|help|test-memory|check-system))$/.test(args[0] ?? ''))
    return { args, isProtected: false };
  const file = args[0] === undefined || args[0].startsWith('-') ? [] : [['include', args[0]]];
  const given = args
    .join('\0')
    .split(/(?:^|\0)--/)
    .slice(1);
  const settings = withIncludes([...file, ...given.map((option) => option.split(/[\0 ]/))], input, includesMax);
  const valueOf = (name: string): string | undefined => settings.findLast(([each]) => each === name)?.[1];
  if (valueOf('loadmodule') !== undefined)
    throw new ServerError(`modules are not supported: remove "loadmodule ${valueOf('loadmodule')}"`);
  if (isSimulated && Number(valueOf('tls-port') ?? 0) !== 0)
    throw new ServerError('TLS is not supported in simulation: use "port" in place of "tls-port"');
  // The official image changes this default in the source.
  const open = valueOf('protected-mode') === undefined ? ['--protected-mode', 'no'] : [];
  const mayHavePassword = ['requirepass', 'aclfile', 'user'].some(valueOf);
  const isProtected = valueOf('protected-mode')?.toLowerCase() === 'yes' && !mayHavePassword;
  return { args: [...args, ...open, ...fixed], isProtected };
}

function withIncludes(settings: readonly string[][], input: Input, depth: number): readonly string[][] {
  return settings.flatMap(([given = '', value = '']) => {
    const name = given.toLowerCase();
    const bare = value.replace(/^(["'])(.*)\1$/, '$2');
    if (name !== 'include' || depth === 0) return [[name, bare]];
    const lines = textOf(posix.resolve(input.workingDirectory, bare), input).split('\n');
    return withIncludes(
      lines.map((line) => line.trim().split(/\s+/)),
      input,
      depth - 1,
    );
  });
}

/** The server itself reports a file that it cannot read. */
function textOf(path: string, { fs }: Input): string {
  try {
    return fs.readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
