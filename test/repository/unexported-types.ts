/**
 * Finds types in the declarations of the package's exports that a user cannot name, because they are not exported
 * themselves.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

interface Declared {
  readonly file: string;
  readonly name: string;
}

/** A declaration begins at the margin and lasts until the next one does. */
const declaration =
  /^(?:export )?(?:declare )?(?:abstract )?(?:class|interface|type|function|const|enum) (?<name>\w+)(?:(?!^(?:export |declare |import |\/\*\*|interface |type ))[\s\S])*/gm;

/**
 * Returns lines such as `ApiClient: PatchOptions`, for what stands in the signatures of classes and functions that the
 * file exports.
 */
export function unexportedTypes(entry: string): string[] {
  const exported = exportsOf(entry);
  const names = new Set(exported.map(({ file, name }) => `${file} ${name}`));
  return exported
    .filter(hasSignatures)
    .flatMap((each) =>
      neededBy(each).flatMap(({ file, name }) => (names.has(`${file} ${name}`) ? [] : [`${each.name}: ${name}`])),
    );
}

function hasSignatures({ file, name }: Declared): boolean {
  return new RegExp(`^export declare (?:class|function) ${name}\\b`, 'm').test(readFileSync(file, 'utf8'));
}

function neededBy({ file, name }: Declared): Declared[] {
  const text = readFileSync(file, 'utf8');
  const declarations = [...text.matchAll(declaration)];
  const own = declarations.map((match) => ({ file, name: match.groups?.['name'] ?? '' }));
  const places = new Map([...own, ...namesIn(file, text, 'import')].map((each) => [each.name, each]));
  const used = declarations
    .filter((match) => match.groups?.['name'] === name)
    // Comments name what they like, and nobody but the package itself calls a constructor.
    .flatMap(([whole]) => whole.replaceAll(/\/\*[\s\S]*?\*\/|^\tconstructor\(.*$/gm, '').match(/\b[A-Z]\w+/g) ?? []);
  return [...new Set(used)].flatMap((each) => places.get(each) ?? []);
}

/** Follows `export … from` to where each name is declared. */
function exportsOf(file: string): Declared[] {
  const text = readFileSync(file, 'utf8');
  const own = [...text.matchAll(declaration)]
    .filter(([whole]) => whole.startsWith('export '))
    .map((match) => ({ file, name: match.groups?.['name'] ?? '' }));
  return [...own, ...namesIn(file, text, 'export')];
}

function namesIn(file: string, text: string, word: 'import' | 'export'): Declared[] {
  const lists = text.matchAll(new RegExp(`^${word} (?:type )?\\{([^}]*)\\} from '(\\..*?)\\.js'`, 'gm'));
  return [...lists].flatMap(([, list = '', path = '']) =>
    list
      .replaceAll(/\/\*[^]*?\*\//g, '')
      .split(',')
      .flatMap((part) => {
        const [name = ''] = part
          .trim()
          .replace(/^type /, '')
          .split(' as ');
        return name === '' ? [] : [originOf(join(dirname(file), `${path}.d.ts`), name)];
      }),
  );
}

/** A file may pass on what it imported. */
function originOf(file: string, name: string): Declared {
  const text = readFileSync(file, 'utf8');
  if ([...text.matchAll(declaration)].some((match) => match.groups?.['name'] === name)) return { file, name };
  return namesIn(file, text, 'import').find((each) => each.name === name) ?? { file, name };
}
