/** Reads the exports of an entry point, with their doc comments, from the declarations that `writeTypes` writes. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { type Comment, parseSync, type Span, type Statement } from 'oxc-parser';

/** A declaration, or a member of one. */
export interface Documented {
  readonly name: string;
  /** The doc comment without its asterisks, or an empty string. */
  readonly comment: string;
  /** The source. That of a class or an interface ends before its body. */
  readonly source: string;
  readonly members: readonly Documented[];
  /** The types of the package that it extends. */
  readonly bases?: () => readonly Base[];
}

export interface Export {
  readonly name: string;
  /** The file that declares it. */
  readonly file: string;
  /** Several for overloads, and for a type and a value of one name. */
  readonly declarations: readonly Documented[];
}

interface Base {
  readonly type: Export;
  /** Whether a member is inherited, which `Pick` and `Omit` can prevent. */
  readonly has: (member: string) => boolean;
}

class DeclarationFile {
  static readonly #parsed = new Map<string, DeclarationFile>();
  readonly #file: string;
  readonly #text: string;
  readonly #statements: readonly Statement[];
  readonly #comments: readonly Comment[];

  static of(file: string): DeclarationFile {
    const parsed = DeclarationFile.#parsed.get(file) ?? new DeclarationFile(file);
    DeclarationFile.#parsed.set(file, parsed);
    return parsed;
  }

  private constructor(file: string) {
    this.#file = file;
    this.#text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
    const { program, comments } = parseSync(file, this.#text);
    this.#statements = program.body;
    this.#comments = comments;
  }

  exports(): readonly Export[] {
    const all = this.#statements.flatMap((statement) => {
      if (statement.type === 'ExportAllDeclaration') return this.#imported(statement.source.value).exports();
      if (statement.type !== 'ExportNamedDeclaration') return [];
      const own = this.#declared(statement).map(({ name }) => this.#resolve(name));
      const from = statement.source === null ? this : this.#imported(statement.source.value);
      const passedOn = statement.specifiers.map((specifier) => ({
        ...from.#resolve(this.#source(specifier.local)),
        name: this.#source(specifier.exported),
      }));
      return [...own, ...passedOn];
    });
    return [...new Map(all.map((each) => [each.name, each])).values()];
  }

  /** Follows imports and re-exports to the declarations of a name. */
  #resolve(name: string): Export {
    const found = this.#find(name);
    if (found === undefined) throw new Error(`${this.#file} does not declare ${name}`);
    return found;
  }

  /** Returns undefined for a global, a type parameter, and a name from another package. */
  #find(name: string): Export | undefined {
    const declarations = this.#statements.flatMap((each) => this.#declared(each)).filter((each) => each.name === name);
    if (declarations.length > 0) return { name, file: this.#file, declarations };
    for (const statement of this.#statements) {
      if (statement.type !== 'ImportDeclaration' && statement.type !== 'ExportNamedDeclaration') continue;
      for (const specifier of statement.specifiers) {
        // Each form of specifier begins with the name in the other file and ends with the name in this one.
        const names = this.#source(specifier)
          .replace(/^type /, '')
          .split(' as ');
        if (names.at(-1) !== name || !statement.source?.value.startsWith('.')) continue;
        return this.#imported(statement.source.value).#find(names[0] ?? name);
      }
    }
    return undefined;
  }

  #baseOf(clause: string): readonly Base[] {
    const [, filter, name = ''] = /^(?:(Pick|Omit)<)?(\w+)/.exec(clause) ?? [];
    const type = this.#find(name);
    const has = (member: string): boolean =>
      filter === undefined || clause.includes(`'${member}'`) === (filter === 'Pick');
    return type === undefined ? [] : [{ type, has }];
  }

  #declared(statement: Statement): readonly Documented[] {
    const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    const named = node?.type === 'VariableDeclaration' ? node.declarations[0] : node;
    if (!node || !named || !('id' in named) || named.id === null) return [];
    const head = { name: this.#source(named.id).replace(/:[^]*/, ''), comment: this.#commentBefore(statement) };
    if (node.type !== 'ClassDeclaration' && node.type !== 'TSInterfaceDeclaration') {
      return [{ ...head, source: this.#source(node), members: [] }];
    }
    const members = node.body.body
      .map((member) => ({
        name: 'key' in member ? this.#source(member.key) : this.#source(member),
        comment: this.#commentBefore(member),
        source: this.#source(member).replaceAll('\n  ', '\n'),
        members: [],
      }))
      .filter(({ source }) => !/^(#|private |protected |constructor\b)/.test(source));
    const source = this.#source({ start: node.start, end: node.body.start }).trim();
    const clauses = 'extends' in node ? node.extends : [node.superClass ?? []].flat();
    const bases = (): readonly Base[] => clauses.flatMap((clause) => this.#baseOf(this.#source(clause)));
    return [{ ...head, source, members, bases }];
  }

  #source({ start, end }: Span): string {
    return this.#text
      .slice(start, end)
      .replace(/^declare /, '')
      .replaceAll(/import\('[^']+'\)\./g, '')
      .replaceAll('\t', '  ');
  }

  #commentBefore({ start }: Span): string {
    const comment = this.#comments.findLast(({ end }) => end <= start);
    if (comment === undefined || this.#text.slice(comment.end, start).trim() !== '') return '';
    return comment.value.replaceAll(/^\s*\* ?/gm, '').trim();
  }

  #imported(specifier: string): DeclarationFile {
    return DeclarationFile.of(posix.join(posix.dirname(this.#file), specifier.replace(/\.js$/, '.d.ts')));
  }
}

/** `entry` is a source file, such as `src/index.ts`. `types` is the folder of the declarations. */
export function exportsOf(types: string, entry: string): readonly Export[] {
  return DeclarationFile.of(posix.join(types.replaceAll('\\', '/'), entry.replace(/\.ts$/, '.d.ts'))).exports();
}
