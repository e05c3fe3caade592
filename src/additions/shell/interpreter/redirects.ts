/**
 * Applies the redirections of a command in the built-in shell, such as `> file`, `2>&1` or `<<EOF`, to its standard
 * streams.
 */
import { utf8 } from '../../../base/bytes.ts';
import { type Expander, expandText } from './expand.ts';
import { redirected } from './files.ts';
import { bothOutputs } from './parser.ts';
import { readerOf, type Streams, type Writer, writerTo } from './streams.ts';
import type { Redirect } from './syntax.ts';
import type { Task } from './tasks.ts';
import { type Closing, openReader, openWriter, type Shell } from './tool.ts';

const nowhere = (): Writer => writerTo(() => {});

/** Returns the streams of the shell with one redirection. The caller must close what is added to `opened`. */
export function* withRedirect(
  shell: Shell & Expander,
  { descriptor, operator, target }: Redirect,
  opened: Closing[],
): Task<Streams> {
  const { streams, state, machine } = shell;
  const context = { ...streams, files: state.files, machine };
  const name = yield* expandText(shell, target);
  if (operator === '<<') return { ...streams, stdin: readerOf(utf8(name)) };
  const socket = state.isBash ? /^\/dev\/tcp\/([^/]+)\/(\d+)$/.exec(name) : null;
  if (socket !== null) {
    // Scripts open `/dev/tcp/HOST/PORT` to test whether a port is open. So only that is checked, and no data is sent.
    if ((yield* shell.runArgv(['nc', '-z', ...socket.slice(1)])) !== 0) throw new Error(`${name}: cannot connect`);
    return operator === '<' ? { ...streams, stdin: readerOf(utf8('')) } : { ...streams, stdout: nowhere() };
  }
  if (operator === '<') {
    const open = (): ReturnType<typeof openReader> => openReader(context, name);
    const reader = state.isBash ? open() : redirected('open', name, open);
    opened.push(reader);
    return { ...streams, stdin: reader };
  }
  let writer: Writer;
  if (operator === '>&' && /^[0-9-]$/.test(name))
    writer = name === '1' ? streams.stdout : name === '2' ? streams.stderr : nowhere();
  else {
    const open = (): ReturnType<typeof openWriter> => openWriter(context, name, operator === '>>' ? 'a' : 'w');
    const file = state.isBash ? open() : redirected('create', name, open);
    opened.push(file);
    writer = file;
  }
  if (descriptor === bothOutputs) return { ...streams, stdout: writer, stderr: writer };
  if (descriptor > 2) return streams;
  return descriptor === 2 ? { ...streams, stderr: writer } : { ...streams, stdout: writer };
}
