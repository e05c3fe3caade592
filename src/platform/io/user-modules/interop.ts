/** Shows the exports of CommonJS modules to `import`, and those of ES modules to `require`. */
import { types } from 'node:util';

export type Exports = Readonly<Record<string, unknown>>;

/** Follows `esModuleInterop` of TypeScript: `module.exports` is the default export unless it has `__esModule`. */
export function asNamespace(value: unknown): Exports {
  if (types.isModuleNamespaceObject(value) || isMarked(value)) return value as Exports;
  const namespace = Object.create(value instanceof Object ? value : null);
  Object.defineProperty(namespace, 'default', { value, enumerable: true });
  exportAll(namespace, Object(value));
  return namespace;
}

/** Follows Node.js: `module.exports` is always the default export. */
export function asNodeNamespace(value: unknown): Exports {
  const namespace = { __proto__: null, default: value };
  exportAll(namespace, Object(value));
  return namespace;
}

/** Follows tsx, whose `import()` unwraps an ES module that was compiled to CommonJS. */
export function asDynamicNamespace(namespace: Exports): Exports {
  const { default: value } = namespace;
  return typeof value === 'object' && isMarked(value) ? (value as Exports) : namespace;
}

/** Follows tsx: marks the namespace of an ES module, so that compiled `import` statements find its default export. */
export function asRequired(namespace: Exports): Exports {
  return '__esModule' in namespace ? namespace : Object.defineProperty(namespace, '__esModule', { value: true });
}

/** Follows Node.js, "Loading ECMAScript modules using require()". */
export function asRequiredByNode(namespace: Exports): unknown {
  if ('module.exports' in namespace) return namespace['module.exports'];
  if (!('default' in namespace) || '__esModule' in namespace) return namespace;
  const facade = {
    __proto__: null,
    __esModule: true,
    get default() {
      return namespace['default'];
    },
  };
  exportAll(facade, namespace);
  return facade;
}

/** Does what `export * from` does. */
export function exportAll(namespace: object, source: Exports): void {
  for (const name of Object.keys(source)) {
    if (name !== 'default' && !Object.hasOwn(namespace, name))
      Object.defineProperty(namespace, name, { get: () => source[name], enumerable: true });
  }
}

function isMarked(value: unknown): boolean {
  return Boolean((value as Exports | null | undefined)?.['__esModule']);
}
