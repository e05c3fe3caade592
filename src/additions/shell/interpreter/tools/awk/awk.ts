/**
 * The tool `awk` of POSIX. One difference: if a program prints to a command, the command gets its input only when it is
 * closed.
 */
import { optionTable, readOptions } from '../../options.ts';
import { readText } from '../../streams.ts';
import type { Task } from '../../tasks.ts';
import { openReader, type ToolCall, UsageError } from '../../tool.ts';
import { AwkMachine } from './machine.ts';
import { parseProgram } from './parser.ts';
import { unescapedText } from './tokens.ts';
import { fromOutside } from './values.ts';

const options = optionTable('F,field-separator= v,assign= f,file=');

const initial: Readonly<Record<string, string>> = {
  FS: ' ',
  OFS: ' ',
  RS: '\n',
  ORS: '\n',
  SUBSEP: '\u001c',
  CONVFMT: '%.6g',
  OFMT: '%.6g',
};

export function* awk(call: ToolCall): Task<number> {
  const read = readOptions(call.args, options, true);
  const sources: string[] = [];
  for (const path of read.values('f')) {
    const file = openReader(call, path);
    sources.push(yield* readText(file, call.memory));
    file.close();
  }
  const [first, ...rest] = read.operands;
  if (sources.length === 0 && first === undefined) throw new UsageError('no program');
  const operands = sources.length === 0 ? rest : read.operands;
  const machine = new AwkMachine(
    call,
    parseProgram(sources.length === 0 ? (first ?? '') : sources.join('\n')),
    operands,
  );
  const { variables } = machine;
  for (const [name, value] of Object.entries(initial)) variables.set(name, value);
  const separator = read.value('F');
  if (separator !== undefined) variables.set('FS', separator === 't' ? '\t' : unescapedText(separator));
  const environment = variables.array('ENVIRON');
  for (const [name, value] of Object.entries(call.env)) variables.put(environment, name, fromOutside(value));
  const args = variables.array('ARGV');
  for (const [index, arg] of ['awk', ...operands].entries()) variables.put(args, String(index), fromOutside(arg));
  variables.set('ARGC', operands.length + 1);
  for (const given of read.values('v')) {
    const [name = '', value] = given.split(/=(.*)/s);
    if (value === undefined) throw new UsageError(`invalid variable '${given}'`);
    variables.set(name, fromOutside(unescapedText(value)));
  }
  return yield* machine.run();
}
