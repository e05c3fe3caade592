/**
 * Writes the public names to test/repository/public-surface.txt: the exports with their members, the commands with their
 * flags, and the environment variables. `npm run docs` regenerates the file, so that a diff shows each change of them.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import {
  API,
  type Checker,
  SignatureKind,
  SymbolFlags,
  type Type,
  type TypeReference,
  type Symbol as TypeSymbol,
} from 'typescript/sync';
import { addCommands } from '../src/cli/core/command-line.ts';
import { addCompletionCommands } from '../src/cli/core/completion-commands.ts';
import { entryPoints } from './entry-points.ts';

const surfaceFile = 'test/repository/public-surface.txt';
/** How far the members of members are followed, if their types have no export of their own. */
const depthMax = 2;

export function recordedSurface(): readonly string[] {
  return readFileSync(surfaceFile, 'utf8').split(/\r?\n/).filter(Boolean);
}

/** Returns the lines, which have each member once. */
export function publicSurface(): readonly string[] {
  const program = new Command('threemaster');
  addCommands(program, '', () => {});
  addCompletionCommands(program, () => {});
  return [...new Set([...exportLines(), ...commandLines(program, 'command threemaster'), ...variableLines()])].sort();
}

function commandLines(command: Command, path: string): readonly string[] {
  const flags = command.options.flatMap(({ long, short, argChoices = [] }) => [
    ...[long, short].filter((flag) => flag !== undefined),
    ...argChoices.map((choice) => `${long} ${choice}`),
  ]);
  const below = command.commands.flatMap((each) =>
    [each.name(), ...each.aliases()].flatMap((name) => commandLines(each, `${path} ${name}`)),
  );
  return [path, ...flags.map((flag) => `${path} ${flag}`), ...below];
}

function variableLines(): readonly string[] {
  const files = ['src', 'actors'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  );
  return files
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => readFileSync(file, 'utf8').match(/(?<=')THREEMASTER_\w+(?=')|THREEMASTER_\w+(?=:)/g) ?? [])
    .map((name) => `variable ${name}`);
}

/** Returns the exported functions and the methods of exported types that return a Promise, such as `Cluster.stop`. */
export function asynchronousCalls(): readonly string[] {
  return withExports((checker, exported) => {
    const isAsynchronous = (type: Type | undefined): boolean =>
      type !== undefined &&
      checker
        .getSignaturesOfType(checker.getNonNullableType(type) ?? type, SignatureKind.Call)
        .some((signature) => checker.getReturnTypeOfSignature(signature)?.getSymbol()?.name === 'Promise');
    const seen = new Set<TypeSymbol>();
    const methodsOf = (path: string, type: Type | undefined): readonly string[] =>
      (type === undefined ? [] : checker.getPropertiesOfType(type)).flatMap((member) => {
        if (seen.has(member) || !isPublic(checker, member)) return [];
        seen.add(member);
        const inner = checker.getTypeOfSymbol(member);
        const name = `${path}.${member.name}`;
        if (isAsynchronous(inner)) return [name];
        // Such as `cluster.metrics`, whose class has no export.
        const own = inner?.getSymbol();
        const isHidden =
          own !== undefined && own.flags & SymbolFlags.Class && !exported.some(({ symbol }) => symbol === own);
        return isHidden ? methodsOf(name, inner) : [];
      });
    const calls = exported.flatMap(({ symbol, isValue }) => {
      const value = isValue ? checker.getTypeOfSymbol(symbol) : undefined;
      const isObject = symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface);
      return [
        ...(isAsynchronous(value) ? [symbol.name] : methodsOf(symbol.name, value)),
        ...(isObject ? methodsOf(symbol.name, checker.getDeclaredTypeOfSymbol(symbol)) : []),
      ];
    });
    return [...new Set(calls)].sort();
  });
}

function exportLines(): readonly string[] {
  return withExports((checker, exported) => {
    const walker = new TypeWalker(checker, new Set(exported.map(({ symbol }) => symbol)));
    return exported.flatMap(({ name, symbol, isValue }) => [
      ...(isValue ? walker.lines(`value ${name}`, checker.getTypeOfSymbol(symbol), 1) : []),
      ...(symbol.flags & SymbolFlags.Type ? walker.lines(`type ${name}`, checker.getDeclaredTypeOfSymbol(symbol)) : []),
    ]);
  });
}

interface Export {
  readonly isValue: boolean;
  /** With the entry before it. */
  readonly name: string;
  readonly symbol: TypeSymbol;
}

function withExports<Result>(read: (checker: Checker, exported: readonly Export[]) => Result): Result {
  const api = new API({ cwd: process.cwd() });
  try {
    const [project] = api.createSnapshot({ openProjects: [resolve('tsconfig.build.json')] }).getProjects();
    if (project === undefined) throw new Error('tsconfig.build.json cannot be read');
    const { checker, program } = project;
    const exported = Object.entries(entryPoints).flatMap(([entry, file]) => {
      const source = program.getSourceFile(resolve(file));
      const module = source && checker.getSymbolAtLocation(source);
      const namespace = module && checker.getTypeOfSymbol(module);
      if (module === undefined || namespace === undefined) return [];
      // A class that is exported as a type is no value of the module.
      const values = new Set(checker.getPropertiesOfType(namespace).map(({ name }) => name));
      return checker.getExportsOfModule(module).map((symbol) => ({
        isValue: values.has(symbol.name),
        name: `${entry} ${symbol.name}`,
        symbol: symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
      }));
    });
    return read(checker, exported);
  } finally {
    api.close();
  }
}

class TypeWalker {
  readonly #checker: Checker;
  readonly #exported: ReadonlySet<TypeSymbol>;

  constructor(checker: Checker, exported: ReadonlySet<TypeSymbol>) {
    this.#checker = checker;
    this.#exported = exported;
  }

  /** Returns a line for the path, for each text that it can have, and for each of its members. */
  lines(path: string, type: Type | undefined, depth = depthMax): readonly string[] {
    if (type === undefined || depth === 0) return [path];
    const parts = type.isUnionType() ? (type.getTypes() ?? []) : [type];
    return [path, ...parts.flatMap((part) => this.#partLines(path, part, depth))];
  }

  #partLines(path: string, type: Type, depth: number): readonly string[] {
    if (type.isStringLiteralType()) return [`${path} = '${type.value}'`];
    if (!type.isObjectType() && !type.isIntersectionType()) return [];
    if (this.#checker.isArrayType(type)) {
      const [item] = this.#checker.getTypeArguments(type as TypeReference);
      return this.#isExported(item) || path.endsWith('[][]') ? [] : this.lines(`${path}[]`, item, depth).slice(1);
    }
    const symbol = type.getSymbol();
    if (symbol && symbol.flags & SymbolFlags.Interface && isDeclaredIn(symbol, '/node_modules/')) return [];
    return this.#checker
      .getPropertiesOfType(type)
      .filter((member) => isPublic(this.#checker, member))
      .flatMap((member) => {
        const inner = this.#checker.getTypeOfSymbol(member);
        const isFollowed = !(this.#isExported(inner) || isDeclaredIn(member, '/src/kubernetes/'));
        return this.lines(`${path}.${member.name}`, inner, isFollowed ? depth - 1 : 0);
      });
  }

  #isExported(type: Type | undefined): boolean {
    const own = type && this.#checker.getNonNullableType(type);
    return [own?.getAliasSymbol(), own?.getSymbol()].some((symbol) => symbol && this.#exported.has(symbol));
  }
}

function isPublic(checker: Checker, member: TypeSymbol): boolean {
  if (/^(#|__|prototype$)/.test(member.name) || isDeclaredIn(member, '/node_modules/')) return false;
  return !member.getJsDocTags(checker).some(({ name }) => name === 'internal');
}

function isDeclaredIn({ declarations }: TypeSymbol, folder: string): boolean {
  return declarations.some(({ path }) => path.includes(folder));
}

if (process.argv[1]?.endsWith('public-surface.ts')) {
  writeFileSync(surfaceFile, `${publicSurface().join('\n')}\n`);
}
