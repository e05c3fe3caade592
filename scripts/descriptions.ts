/**
 * The descriptions of kinds and fields for `kubectl explain`. When dist/ is built, they are read from the installed
 * @kubernetes/client-node, so that this repository does not contain them. They lack the descriptions of fields that
 * refer to another type.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { builtInSchemas } from '../src/kubernetes/kinds/decoding/schema.ts';
import type { Descriptions } from '../src/kubernetes/kinds/openapi/descriptions.ts';
import { repositoryText } from './repository-text.ts';

/** Returns the descriptions of all structs in the schema table that the package contains, as compressed JSON. */
export function compressedDescriptions(): Buffer {
  const entry = createRequire(import.meta.url).resolve('@kubernetes/client-node');
  const models = join(dirname(entry), 'gen', 'models');
  const descriptions: Record<string, Descriptions[string]> = {};
  for (const struct of builtInSchemas.names()) {
    const file = modelNames(struct)
      .map((name) => join(models, `${name}.d.ts`))
      .find((path) => existsSync(path));
    if (file !== undefined) descriptions[struct] = describedIn(repositoryText(file));
  }
  return brotliCompressSync(JSON.stringify(descriptions));
}

/**
 * Returns the possible names of a struct in the package. `rbac.v1.Subject` is RbacV1Subject, or V1Subject if no other
 * API group has such a struct.
 */
function modelNames(struct: string): readonly string[] {
  const [home = '', version = '', name = ''] = struct.split('.');
  const plain = `${capitalized(version)}${name}`;
  return [`${capitalized(home)}${plain}`, plain];
}

/** Reads the comments in a generated declaration: that of the class, and those of its properties. */
function describedIn(declaration: string): Descriptions[string] {
  const [, text = ''] = /\/\*\*\n\* ([^\n]*)\n\*\/\nexport declare class/.exec(declaration) ?? [];
  const fields: Record<string, string> = {};
  for (const [, comment = '', name = ''] of declaration.matchAll(
    / {4}\/\*\*\n {4}\* ([^\n]*)\n {4}\*\/\n {4}'(\w+)'/g,
  )) {
    fields[fieldName(name)] = plainText(comment);
  }
  return [plainText(text), fields];
}

/**
 * Returns the original name of a field. In the package, reserved words of TypeScript begin with an underscore, and
 * dashes are underscores.
 */
function fieldName(property: string): string {
  if (property.startsWith('x_kubernetes_')) return property.replaceAll('_', '-');
  return property.replace(/^_/, '');
}

function plainText(comment: string): string {
  return comment.replaceAll('*_/', '*/').replaceAll(/\\(["'`])/g, '$1');
}

function capitalized(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}
