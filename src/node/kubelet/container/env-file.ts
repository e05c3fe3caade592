/**
 * Looks up a variable in an env file, for a container's `env[].valueFrom.fileKeyRef`. The syntax is a subset of shell
 * syntax: `NAME='value'`. A value is taken literally and can span several lines. A `#` begins a comment at the start of
 * a line or after whitespace.
 * Models kubernetes pkg/kubelet/util/env ParseEnv.
 */

export type EnvFileValue =
  /** Null if the file does not have the variable. */
  { readonly type: 'value'; readonly value: string | null } | { readonly type: 'invalid'; readonly message: string };

/** Reads the file from its start until it finds `name`. Later lines can be invalid. */
export function valueInEnvFile(content: string, name: string): EnvFileValue {
  const text = content.replaceAll('\r\n', '\n');
  let at = 0;
  while (at < text.length) {
    const line = lineAt(text, at);
    const assignment = line.replace(/^[ \t]+/, '');
    if (assignment === '' || assignment.startsWith('#')) {
      at += line.length + 1;
      continue;
    }
    const found = /^([^=]*)=/.exec(assignment);
    if (found === null) return invalid(text, at, "missing '='");
    const [beginning, variable = ''] = found;
    if (variable === '') return invalid(text, at, 'empty variable name');
    if (/[ \t]$/.test(variable)) return invalid(text, at, "whitespace before '=' is not allowed");
    const valueAt = at + line.length - assignment.length + beginning.length;
    const isQuoted = text[valueAt] === "'";
    const endAt = isQuoted ? text.indexOf("'", valueAt + 1) : valueAt;
    if (endAt === -1) return invalid(text, at, 'unclosed single quote');
    const restAt = isQuoted ? endAt + 1 : endAt;
    const rest = lineAt(text, restAt);
    if (!/^([ \t]+(#.*)?)?$/.test(rest) || (!isQuoted && rest === '')) {
      return invalid(text, restAt, isQuoted ? 'unexpected content after closing quote' : notQuoted);
    }
    if (variable === name) return { type: 'value', value: isQuoted ? text.slice(valueAt + 1, endAt) : '' };
    at = restAt + rest.length + 1;
  }
  return { type: 'value', value: null };
}

const notQuoted = 'value must be enclosed in single quotes';

function lineAt(text: string, at: number): string {
  const end = text.indexOf('\n', at);
  return text.slice(at, end === -1 ? undefined : end);
}

function invalid(text: string, at: number, problem: string): EnvFileValue {
  const line = text.slice(0, at).split('\n').length;
  return { type: 'invalid', message: `invalid environment variable format at line ${line}: ${problem}` };
}
