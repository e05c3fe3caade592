/** Reads a line of the shell that starts one program, as the scripts of package.json and `sh -c` often do. */
import { type Refusal, refused, type Variables } from './node-options.ts';

export interface SimpleCommand {
  readonly type: 'command';
  readonly argv: readonly string[];
  /** The environment, with the assignments before the program. */
  readonly env: Variables;
  /** The program replaces the shell. */
  readonly isExec: boolean;
}

const variable = String.raw`\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?::-([^}$\x60'"\\]*))?\})`;
const piece = String.raw`'[^']*'|"(?:[^"\\$\x60]|\\.|${variable})*"|\\.|${variable}|[^\s'"\\$\x60;&|<>()*?]`;
const assignment = /^([A-Za-z_]\w*)=(.*)$/s;

/** Expands quotes and variables. Refuses all else that only a shell can do, such as `&&`, pipes and patterns. */
export function simpleCommandOf(line: string, given: Variables): SimpleCommand | Refusal {
  const wordOrComment = new RegExp(`#[^\\n]*|((?:${piece})+)`, 'gs');
  const text = line.replaceAll('\\\n', '').replace(wordOrComment, '$1').trim();
  const wordForm = new RegExp(`(?:${piece})+`, 'gs');
  const [syntax] = /[^ \t]+/.exec(text.replace(wordForm, ' ')) ?? [];
  if (syntax !== undefined)
    return refused(`the line needs a shell for ${JSON.stringify(syntax)}: give a container one command`);
  const env = { ...given };
  const argv: string[] = [];
  for (const word of text.match(wordForm) ?? []) {
    const [, name, value = ''] = (argv.length === 0 ? assignment.exec(word) : null) ?? [];
    if (name === undefined) argv.push(...fieldsOf(word, given));
    else env[name] = fieldsOf(value, env).join(' ');
  }
  const isExec = argv[0] === 'exec';
  return { type: 'command', argv: isExec ? argv.slice(1) : argv, env, isExec };
}

/** The value of a variable outside of quotes is split at white space. */
function fieldsOf(word: string, env: Variables): readonly string[] {
  const separator = '\0';
  const expand = (text: string): string =>
    text.replace(new RegExp(String.raw`\\([$\x60"\\])|${variable}`, 'g'), (_, escaped, bare, braced, fallback) => {
      const name: string = bare ?? braced;
      return escaped ?? ((Object.hasOwn(env, name) && env[name]) || (fallback ?? ''));
    });
  const expanded = word.replace(new RegExp(piece, 'gs'), (text) => {
    if (text.startsWith("'")) return text.slice(1, -1);
    if (text.startsWith('"')) return expand(text.slice(1, -1));
    return text.startsWith('$') ? expand(text).replace(/\s+/g, separator) : text.replace(/^\\/, '');
  });
  return expanded === '' && /['"]/.test(word) ? [''] : expanded.split(separator).filter((field) => field !== '');
}
