/**
 * Finds the imports and exports in the JavaScript that esbuild has produced for a user's file, so that our module
 * loader can wrap the code in a function. The statements are overwritten with spaces, and `import(` becomes `__load(`.
 * All other code keeps its line and column, so the source map stays valid.
 */
import type { ImportSpecifier } from 'es-module-lexer/minimal';
import { libraries } from './libraries.ts';

export interface ImportStatement {
  readonly specifier: string;
  /** The imported name of each variable. `*` stands for the namespace. */
  readonly bindings: ReadonlyMap<string, string>;
  readonly exportsAll: boolean;
}

export interface ModuleSyntax {
  /** Calls `__load` in place of `import()`. */
  readonly body: string;
  readonly hasStatements: boolean;
  readonly imports: readonly ImportStatement[];
  /** The variable of each export. */
  readonly exports: ReadonlyMap<string, string>;
  /** The literals of `import()` calls. */
  readonly dynamicImports: readonly string[];
  /** The literals of all that looks like a `require` call. */
  readonly requires: readonly string[];
}

const staticType = 1;
const dynamicType = 2;
const bindingForm = /(?:("(?:[^"\\]|\\.)*"|[^\s,{}]+) as )?([^\s,{}]+)/g;

export function readModuleSyntax(code: string): ModuleSyntax {
  const [found, exported] = libraries().lex(code);
  const statements = found.filter(({ t }) => t === staticType);
  const calls = found.filter(({ t }) => t === dynamicType);
  const blank = (from: number, to: number) => ({ from, text: code.slice(from, to).replace(/[^\n]/g, ' ') });
  const [first] = exported;
  const clause = first === undefined ? code.search(/^export \{\};\n(?![^])/m) : code.lastIndexOf('export {', first.s);
  const edits = [
    ...statements.map(({ ss, se }) => blank(ss, se)),
    ...calls.map(({ ss }) => ({ from: ss, text: '__load' })),
    ...(clause < 0 ? [] : [blank(clause, code.indexOf('};\n', exported.at(-1)?.e ?? clause) + 1)]),
  ];
  return {
    body: overwritten(code, edits),
    hasStatements: statements.length > 0 || clause >= 0,
    imports: statements.map((statement) => readImport(code, statement)),
    exports: new Map(exported.map(({ n, ln }) => [n, ln ?? n])),
    dynamicImports: calls.flatMap(({ n }) => n ?? []),
    requires: [...code.matchAll(/\brequire\d*\("([^"\\]+)"\)/g)].flatMap(([, specifier]) => specifier ?? []),
  };
}

/** Copies the code once, because a generated file can have megabytes, and a thousand imports. */
function overwritten(code: string, edits: readonly { readonly from: number; readonly text: string }[]): string {
  let body = '';
  for (const { from, text } of edits.toSorted((one, other) => one.from - other.from))
    body += code.slice(body.length, from) + text.slice(Math.max(0, body.length - from));
  return body + code.slice(body.length);
}

function readImport(code: string, { n: specifier = '', ss, s }: ImportSpecifier): ImportStatement {
  const clause = code.slice(ss + 'import'.length, s - 1).replace(/ from $/, '');
  if (code.startsWith('export', ss)) return { specifier, bindings: new Map(), exportsAll: true };
  const brace = clause.includes('{') ? clause.indexOf('{') : clause.length;
  const bindings = [...clause.matchAll(bindingForm)].map(({ 1: imported, 2: local = '', index }): [string, string] => {
    const name = imported ?? (index < brace ? 'default' : local);
    return [local, name.startsWith('"') ? JSON.parse(name) : name];
  });
  return { specifier, bindings: new Map(bindings), exportsAll: false };
}
