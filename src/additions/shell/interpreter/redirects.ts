/**
 * Applies the redirections of a command in the built-in shell, such as `> file`, `2>&1` or `<<EOF`, to its standard
 * streams.
 */
import { utf8 } from '../../../base/bytes.ts';
import { type Expander, expandText } from './expand.ts';
import { redirected } from './files.ts';
import { bothOutputs } from './parser.ts';
import { type Reader, readerOf, type Streams, type Writer, writerTo } from './streams.ts';
import { type Redirect, ShellSyntaxError } from './syntax.ts';
import type { Task } from './tasks.ts';
import { type Closing, openReader, openWriter, type Shell, UnsupportedError } from './tool.ts';

type End = Reader | Writer | 'socket';

const nowhere = (): Writer => writerTo(() => {});

/** Returns the streams of the shell with one redirection. The caller must close what is added to `opened`. */
export function* withRedirect(shell: Shell & Expander, redirect: Redirect, opened: Closing[]): Task<Streams> {
  const { streams } = shell;
  const name = yield* expandText(shell, redirect.target);
  const isCopy = redirect.operator.endsWith('&') && /^[0-9-]$/.test(name);
  if (redirect.operator === '>&' && !isCopy && shell.state.isDash) throw new ShellSyntaxError('bad fd number');
  const descriptor = redirect.operator === '>&' && !isCopy ? bothOutputs : redirect.descriptor;
  const end = isCopy ? copied(streams, name) : yield* open(shell, redirect.operator, name, opened);
  if (descriptor > 2 && descriptor !== bothOutputs)
    return { ...streams, others: { ...streams.others, [descriptor]: end } };
  if (descriptor === 0)
    return { ...streams, stdin: typeof end === 'object' && 'read' in end ? end : readerOf(utf8('')) };
  const writer = typeof end === 'object' && 'write' in end ? end : nowhere();
  if (descriptor === bothOutputs) return { ...streams, stdout: writer, stderr: writer };
  return descriptor === 2 ? { ...streams, stderr: writer } : { ...streams, stdout: writer };
}

/** Returns undefined for `-`, which closes a descriptor. */
function copied({ stdin, stdout, stderr, others }: Streams, name: string): End | undefined {
  const end = [stdin, stdout, stderr][Number(name)] ?? others?.[Number(name)];
  if (end === 'socket') throw new UnsupportedError('/dev/tcp only checks that a port is open, and carries no data');
  if (end === undefined && name !== '-') throw new Error(`${name}: Bad file descriptor`);
  return end;
}

function* open(shell: Shell, operator: Redirect['operator'], name: string, opened: Closing[]): Task<End> {
  const { streams, state, machine } = shell;
  const context = { ...streams, files: state.files, machine };
  if (operator === '<<') return readerOf(utf8(name));
  const socket = state.isBash ? /^\/dev\/tcp\/([^/]+)\/(\d+)$/.exec(name) : null;
  if (socket !== null) {
    // Scripts open `/dev/tcp/HOST/PORT` to test whether a port is open. So only that is checked, and no data is sent.
    if ((yield* shell.runArgv(['nc', '-z', ...socket.slice(1)])) !== 0) throw new Error(`${name}: cannot connect`);
    return 'socket';
  }
  if (operator === '<>' && !name.startsWith('/dev/tcp/'))
    throw new UnsupportedError('<> opens a file for reading and writing');
  const isRead = operator === '<' || operator === '<&';
  const openFile = (): (Reader | Writer) & Closing =>
    isRead ? openReader(context, name) : openWriter(context, name, operator === '>>' ? 'a' : 'w');
  const file = state.isBash ? openFile() : redirected(isRead ? 'open' : 'create', name, openFile);
  opened.push(file);
  return file;
}
