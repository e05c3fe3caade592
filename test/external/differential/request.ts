/** Requests as plain data, so that they can be generated, sent to two servers, reduced and printed. */

// oxlint-disable-next-line typescript/no-explicit-any
export type Tree = any;

export type TreePath = readonly (string | number)[];

/** Sets a value, or removes it if `value` is absent. */
export interface Edit {
  readonly path: TreePath;
  readonly value?: Tree;
}

export interface Request {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Sent as JSON. Here and in the query, `$uid`, `$resourceVersion` and `$continue` stand for the last values that the
   * server answered, and `$firstVersion` for the resourceVersion of the first object that the case created.
   */
  readonly body?: Tree;
  /** A path. The body is what a GET of it answers, as in a client that reads, changes and writes. */
  readonly bodyFrom?: string;
  /** Changes of the body. */
  readonly edits?: readonly Edit[];
  /** Retries the request until this holds for the response, for work that a server does in the background. */
  readonly until?: (response: Response) => boolean;
  /** For a watch: returns whether an event is the last one to wait for. */
  readonly isLast?: ((event: Tree) => boolean) | undefined;
  /** The case ends if this request fails. */
  readonly isNeeded?: boolean;
}

export interface Response {
  readonly code: number;
  readonly contentType: string;
  readonly warnings: readonly string[];
  /** JSON or YAML as a tree, the list of the events of a watch, or else the text. */
  readonly body: Tree;
  /** For an update or a patch: whether the object has another resourceVersion than in the last response. */
  readonly isChanged?: boolean;
  /** The most that has changed in its managedFields since then. */
  readonly ownersChange?: 'none' | 'times' | 'order' | 'fields';
}

/** Requests that belong together. The objects that they create are removed afterwards. */
export type Case = readonly Request[];

/** The namespace of all generated objects. */
export const namespace = 'compared';

export const patchTypes = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

export function isBranch(tree: Tree): boolean {
  return typeof tree === 'object' && tree !== null;
}

/** Returns a changed copy. Creates the objects and lists on the way to a new value. */
export function edited(tree: Tree, edits: readonly Edit[] = []): Tree {
  return edits.reduce((result, { path, value }) => withValue(result, path, value), tree);
}

function withValue(tree: Tree, [key, ...rest]: TreePath, value: Tree): Tree {
  if (key === undefined) return value;
  if (value === undefined && tree?.[key] === undefined) return tree;
  if (typeof key === 'number') {
    const items = Array.isArray(tree) ? tree : [];
    const item = withValue(items[key], rest, value);
    return items.toSpliced(key, 1, ...(item === undefined ? [] : [item]));
  }
  const fields = isBranch(tree) && !Array.isArray(tree) ? { ...tree } : {};
  fields[key] = withValue(fields[key], rest, value);
  if (fields[key] === undefined) delete fields[key];
  return fields;
}

export function valueAt(tree: Tree, path: TreePath): Tree {
  return path.reduce((value, key) => value?.[key], tree);
}

/** Returns the paths of all values below the root, parents first. */
export function allPaths(tree: Tree, path: TreePath = []): TreePath[] {
  if (!isBranch(tree)) return [];
  const keys = Array.isArray(tree) ? [...tree.keys()] : Object.keys(tree);
  return keys.flatMap((key) => [[...path, key], ...allPaths(tree[key], [...path, key])]);
}

export function describeRequest({ method, path, query, headers, body, bodyFrom, edits }: Request): string {
  const search = new URLSearchParams(query).toString();
  return [
    `${method} ${path}${search === '' ? '' : `?${decodeURIComponent(search)}`}`,
    ...Object.entries(headers ?? {}).map(([name, value]) => `  ${name}: ${value}`),
    ...(bodyFrom === undefined ? [] : [`  the answer to GET ${bodyFrom}`]),
    ...(body === undefined ? [] : [`  ${JSON.stringify(body)}`]),
    ...(edits ?? []).map((edit) =>
      edit.value === undefined
        ? `  without ${edit.path.join('.')}`
        : `  with ${edit.path.join('.')} = ${JSON.stringify(edit.value)}`,
    ),
  ].join('\n');
}

/** The code of a response if the server has closed the connection instead. */
export const noAnswer = 0;

/** A request, and Threemaster's response to it. */
export interface Exchange {
  readonly request: Request;
  readonly ours: Response;
}
