/** Checks the form of the sources: files, functions and lines are short, and nothing is left unfinished. */

import { parseSync, Visitor } from 'oxc-parser';
import { code, fileRule, matches, type TextFile } from './rule.ts';

/** The tables of kinds are generated. */
const written = /^(src|actors)\/(?!kubernetes\/kinds\/tables\/).*(?<!\.d)\.tsx?$/;
/** It lists and documents the calls of the library, and passes each one on. */
const facade = 'src/cluster/cluster.ts';
const example = 'src/base/new.ts';

const linesMax = 500;
const functionLinesMax = 70;
const entryLinesMax = 20;
const columnsMax = 120;

fileRule('a file is one noun: no source file is longer than the limit', {
  files: { test: (path) => written.test(path) && path !== facade },
  problems({ text }) {
    const lines = text.split('\n').length - 1;
    return lines > linesMax ? [`${lines} lines`] : [];
  },
  bad: [example, 'go();\n'.repeat(linesMax + 1)],
});

const literal =
  /(['"`])(?:\\.|(?!\1)[^\\])*\1|`.*$|(?<=^\s*|[=(:,] ?)\/(?![/*])(?:\\.|\[(?:\\.|[^\]\\])*\]|[^/\\[])+\//g;

/** Returns the lines that are too long even without their strings, templates and regular expressions. */
function longLines(text: string): string[] {
  let isInTemplate = false;
  const emptied = (found: string, quote: string | undefined): string => {
    isInTemplate = quote === undefined && found.startsWith('`');
    return "''";
  };
  return text.split('\n').flatMap((line, index) => {
    const isComment = !isInTemplate && /^\s*(\/\/|\/?\*)/.test(line);
    const rest = isComment ? line : `${isInTemplate ? '`' : ''}${line}`.replace(literal, emptied);
    return rest.length > columnsMax ? [`line ${index + 1}`] : [];
  });
}

fileRule('lines end at column 120, unless a string or a regular expression makes them longer', {
  files: written,
  problems: ({ text }) => longLines(text),
  bad: [
    example,
    `// ${"it's ".repeat(24)}`,
    ` * ${'a'.repeat(118)}`,
    `go(${'a, '.repeat(40)}'b');`,
    `go(\`a\nb\`);\n${'a + '.repeat(40)}`,
  ],
});

/**
 * Functions and methods by indentation, which the formatter makes reliable: from a header line to its closing brace.
 */
function longFunctions(text: string): string[] {
  const lines = text.split('\n');
  const header =
    /^(\s*)(?:export )?(?:default )?(?:(?:static |override |private |get |set |async )*(?:function\*? |[#\w*]+(?:<.*>)?\()|const \w+ = .*=> \{$).*$/;
  const found: string[] = [];
  for (let index = 0; index < lines.length; index += 1) {
    const match = header.exec(lines[index] as string);
    if (
      match === null ||
      /^\s*(if|for|while|switch|return|else|expect|describe|test|it)\b/.test(lines[index] as string)
    )
      continue;
    const indent = match[1] as string;
    const end = lines.findIndex((line, at) => at > index && (line === `${indent}}` || line === `${indent}};`));
    if (end === -1) continue;
    const nested = lines
      .slice(index + 1, end)
      .some((line) => line !== '' && !line.startsWith(`${indent} `) && !/^\s*[})]/.test(line));
    if (!nested && end - index > functionLinesMax)
      found.push(`the function at line ${index + 1} has ${end - index} lines`);
  }
  return found;
}

const longBody = (indent: string): string => `${indent}  go();\n`.repeat(functionLinesMax);

fileRule('no function is longer than the limit', {
  files: written,
  problems: ({ text }) => longFunctions(text),
  bad: [
    example,
    `export function* go(): void {\n${longBody('')}}`,
    `const go = (): void => {\n${longBody('')}};`,
    `class A {\n  async #go(): Promise<void> {\n${longBody('  ')}  }\n}`,
  ],
});

/** Returns the declarations that take apart a list which they have just written. */
function packedDeclarations({ path, text }: TextFile): string[] {
  if (!/\b(const|let) \[[^;]*=\s+\[/.test(text)) return [];
  const found: string[] = [];
  new Visitor({
    VariableDeclarator({ id, init }) {
      const value = init?.type === 'TSAsExpression' ? init.expression : init;
      if (id.type !== 'ArrayPattern' || value?.type !== 'ArrayExpression') return;
      if (value.elements.every((element) => element?.type !== 'SpreadElement'))
        found.push(text.slice(id.start, id.end));
    },
  }).visit(parseSync(path, text).program);
  return found;
}

fileRule('each variable has a declaration of its own', {
  files: /^(src|actors|scripts|benchmarks)\/.*\.tsx?$/,
  problems: packedDeclarations,
  bad: [example, 'const [a, b] = [1, 2];', 'let [a = 0, b] = [\n  go(),\n  [...all],\n] as const;'],
});

fileRule('the thread entry of a role is thin', {
  files: /^actors\/[\w-]+\/main\.ts$/,
  problems({ text }) {
    const lines = matches(code(text), /\S.*/g).length;
    return lines > entryLinesMax ? [`${lines} lines`] : [];
  },
  bad: ['actors/etcd-store/main.ts', 'go();\n'.repeat(entryLinesMax + 1)],
});

fileRule('nothing unfinished is marked in the sources', {
  files: written,
  problems: ({ text }) => matches(text, /\b(?:TODO|FIXME|XXX|HACK)\b/g),
  bad: [example, '// TODO: go on', '/** FIXME */'],
});

/** A comment that is a whole statement, or opens or closes a block. Docstrings may have examples. */
const statement =
  /^ *(?:\/\/|\/\*(?!\*)) *((?:(?:const|let|return|throw|import|export|yield\*?|await)\b.*;|[\w.#?]+(?:\(.*\)| [-+]?= .*);|.*[)=>] \{|\}\)?;?))(?: \*\/)?$/gm;

fileRule('no code is commented out', {
  files: /^(src|actors|test|scripts|benchmarks)\/.*\.tsx?$/,
  problems: ({ text }) => matches(text, statement),
  bad: [example, '  // go(1);', '// const a = 1;', '// if (a) {', '// this.#count += 1;', '/* return a; */'],
});

fileRule('tests and benchmarks read nothing from outside of the repository', {
  files: /^(test|benchmarks)\/.*\.tsx?$/,
  problems: ({ text }) => matches(text, /\b(?:resolve|existsSync|readFileSync|readdirSync)\(['`]\.\.\/.*/g),
  bad: ['test/new.test.ts', `const folder = resolve(${"'../inputs'"});`],
});

fileRule('code that runs beside the fake timers of a test takes its timers from src/waiting/real-timers.ts', {
  files:
    /^src\/(waiting\/(?!real-timers)|platform\/(cluster\/(?!long-timer)|data-directory|threads)|lab\/(?!user-code)).*\.ts$/,
  problems: ({ text }) =>
    matches(
      code(text),
      /(?<![.\w])(set(Timeout|Interval|Immediate)(?=\()|performance(?=\.now)|Date\.now)|node:timers/g,
    ).filter(
      (found) => !new RegExp(`import \\{[^}]*\\b${found}\\b[^}]*\\} from '[./\\w]*real-(timers|immediates)`).test(text),
    ),
  bad: ['src/lab/new.ts', 'setTimeout(go, 5);', 'const startMs = performance.now();', 'const nowMs = Date.now();'],
});

fileRule('waits and retries use src/waiting and src/base/backoff.ts', {
  // Stand-ins imitate the retries of other programs.
  files: /^(src|actors)\/(?!waiting\/|additions\/(shell|node-pods\/container)\/|base\/backoff).*\.ts$/,
  problems: ({ text }) =>
    matches(
      code(text),
      /\bconst \w*[pP]ollMs\b(?<!standbyPollMs)|\w*Ms \* 2 \*\*|(?:while \(|for \().*(?:performance\.now\(\)|monotonicMs\(\)) [<>]=? \w*[eE]ndMs/g,
    ),
  bad: [
    example,
    'const pollMs = 20;',
    'go(Math.min(maxMs, minMs * 2 ** failures));',
    'while (performance.now() < endMs) go();',
  ],
});

// Without `await`, a test would pass before its property has been checked.
fileRule('a property is awaited', {
  files: /^test\/(?!repository\/form\.test\.ts).*\.(ts|mjs)$/,
  problems: ({ text }) => text.match(/(?<!await )\bfc\.assert\(/g) ?? [],
  bad: ['test/new.test.ts', 'fc.assert(property);'],
});
