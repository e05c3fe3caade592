/**
 * Reads and writes kubeconfig files. They contain clusters, users, and contexts, which combine a cluster and a user.
 */
import { encodeBase64 } from '../../base/base64.ts';
import { utf8 } from '../../base/bytes.ts';
import { equalJson, isJsonObject, type Json, type JsonObject } from '../api/json/json.ts';
import { editEntries } from '../api/yaml/edit-entries.ts';
import { readDocument } from '../api/yaml/read-document.ts';
import { writeYaml } from '../api/yaml/write-yaml.ts';

export interface KubeconfigFacts {
  /** The name of the cluster and the context, and a part of the user's name. */
  readonly name: string;
  /** A URL such as `https://127.0.0.1:6443`. */
  readonly server: string;
  readonly userName: string;
  /**
   * The certificate of the authority in PEM. If it is absent, as over plain HTTP, the file contains
   * insecure-skip-tls-verify, because some clients refuse plain HTTP otherwise.
   */
  readonly authorityCertificate?: string;
  /** PEM. */
  readonly clientCertificate?: string;
  readonly clientKey?: string;
  readonly token?: string;
  readonly namespace?: string;
}

export interface Kubeconfig {
  readonly apiVersion: 'v1';
  readonly kind: 'Config';
  readonly clusters: readonly { readonly name: string; readonly cluster: Readonly<Record<string, string | boolean>> }[];
  readonly users: readonly { readonly name: string; readonly user: Readonly<Record<string, string>> }[];
  readonly contexts: readonly { readonly name: string; readonly context: Readonly<Record<string, string>> }[];
  readonly 'current-context': string;
}

export function kubeconfig(facts: KubeconfigFacts): Kubeconfig {
  const { name, server } = facts;
  const userName = `${name}-${facts.userName}`;
  const trust =
    facts.authorityCertificate === undefined
      ? { 'insecure-skip-tls-verify': true }
      : { 'certificate-authority-data': base64(facts.authorityCertificate) };
  const user = {
    ...(facts.clientCertificate === undefined ? {} : { 'client-certificate-data': base64(facts.clientCertificate) }),
    ...(facts.clientKey === undefined ? {} : { 'client-key-data': base64(facts.clientKey) }),
    ...(facts.token === undefined ? {} : { token: facts.token }),
  };
  const context = {
    cluster: name,
    user: userName,
    ...(facts.namespace === undefined ? {} : { namespace: facts.namespace }),
  };
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server, ...trust } }],
    users: [{ name: userName, user }],
    contexts: [{ name, context }],
    'current-context': name,
  };
}

/** Returns the kubeconfig as YAML. */
export function formatKubeconfig(config: Kubeconfig): string {
  return writeYaml(config);
}

type Named = { readonly name: string };

const lists = ['clusters', 'users', 'contexts'] as const;
/** The entries of a file by name. */
export type KubeconfigEntries = Readonly<Record<(typeof lists)[number], readonly Named[]>>;

/** The extension of a context that names the context that was current before it. kubectl preserves extensions. */
const formerExtension = 'threemaster.dev/former-context';

/**
 * Adds the entries of `config` to a file, which is given as YAML or JSON. Replaces entries with the same names, and
 * selects the new context. All else stays as it is, also comments. Throws an Error if the text is not a kubeconfig.
 */
export function mergeKubeconfig(text: string, config: Kubeconfig): string {
  const present = openKubeconfig(text);
  if (present === null) return `${text}${formatKubeconfig(config)}`;
  const name = config['current-context'];
  const { successor, relinked } = unlink(present, config.contexts);
  const former = present['current-context'] === name ? successor : present['current-context'];
  const contexts = [...relinked, ...config.contexts.map((entry) => withFormer(entry, former))];
  return changed(text, present, { ...config, contexts }, [], name);
}

/**
 * Removes entries by name. If the current context is one of them, the context that was current before it is selected
 * again. Throws an Error if the text is not a kubeconfig.
 */
export function removeFromKubeconfig(text: string, entries: KubeconfigEntries): string {
  const present = openKubeconfig(text);
  if (present === null) return text;
  const { successor, relinked } = unlink(present, entries.contexts);
  const isCurrent = entries.contexts.some(({ name }) => name === present['current-context']);
  return changed(
    text,
    present,
    { clusters: [], users: [], contexts: relinked },
    entries,
    isCurrent ? successor : undefined,
  );
}

/**
 * Each context that we add records the one that was current before it, so they form a linked list. This unlinks the
 * contexts `own`, so that the user's original context is restored in whichever order clusters are deleted. Returns
 * their predecessor, and the entries that now have to point to it.
 */
function unlink(
  file: JsonObject,
  own: readonly Named[],
): { readonly successor: string; readonly relinked: readonly Named[] } {
  const all = (file['contexts'] ?? []) as readonly object[] as readonly ContextEntry[];
  const isOwn = (context: string): boolean => own.some(({ name }) => name === context);
  const successor = formerOf(all.find(({ name }) => isOwn(name)));
  const later = all.filter((entry) => !isOwn(entry.name) && isOwn(formerOf(entry)));
  return { successor, relinked: later.map((entry) => withFormer(entry, successor)) };
}

interface ContextEntry extends Named {
  readonly context?: { readonly extensions?: unknown };
}

function extensionsOf(entry: ContextEntry | undefined): readonly JsonObject[] {
  const extensions = entry?.context?.extensions;
  return Array.isArray(extensions) ? extensions.filter(isJsonObject) : [];
}

function formerOf(entry: ContextEntry | undefined): string {
  const extension = extensionsOf(entry).find(({ name }) => name === formerExtension)?.['extension'];
  return isJsonObject(extension) && typeof extension['context'] === 'string' ? extension['context'] : '';
}

function withFormer(entry: ContextEntry, former: unknown): ContextEntry {
  const extensions = [
    ...extensionsOf(entry).filter(({ name }) => name !== formerExtension),
    ...(typeof former === 'string' && former !== '' ? [{ name: formerExtension, extension: { context: former } }] : []),
  ];
  const others = Object.entries(entry.context ?? {}).filter(([field]) => field !== 'extensions');
  return { ...entry, context: { ...Object.fromEntries(others), ...(extensions.length > 0 && { extensions }) } };
}

/**
 * Returns the text without the entries `removed` and with those of `put`. Throws an Error if the text is written in a
 * way in which that is not possible without other changes.
 */
function changed(
  text: string,
  present: JsonObject,
  put: KubeconfigEntries,
  removed: KubeconfigEntries | readonly [],
  context: string | undefined,
): string {
  const wanted: JsonObject = { ...present };
  const changes = lists.map((list) => {
    const names = 'users' in removed ? removed[list].map(({ name }) => name) : [];
    const before = (present[list] ?? []) as JsonObject[];
    const own = new Set([...names, ...put[list].map(({ name }) => name)]);
    wanted[list] = [...before.filter(({ name }) => !own.has(name as string)), ...put[list]];
    return [list, { put: put[list], removed: names }] as const;
  });
  const fields = context === undefined || context === present['current-context'] ? {} : { 'current-context': context };
  const result = editEntries(text, { lists: Object.fromEntries(changes), fields });
  if (equalJson(sorted(readDocument(result).tree), sorted({ ...wanted, ...fields }))) return result;
  throw new Error('its entries refer to each other (anchors of YAML); write it with kubectl config view --raw');
}

/** Returns the tree with its lists in the order of the names, and without empty ones. */
function sorted(tree: Json): Json {
  const result: JsonObject = { ...(tree as JsonObject) };
  for (const list of lists) {
    const entries = [...((result[list] ?? []) as JsonObject[])];
    result[list] = entries.sort((one, other) => (String(one['name']) < String(other['name']) ? -1 : 1));
  }
  return result;
}

/** Returns null for a string without content. */
function openKubeconfig(text: string): JsonObject | null {
  const { tree } = readDocument(text);
  if (tree === null) return null;
  if (!isJsonObject(tree) || (tree['kind'] ?? 'Config') !== 'Config')
    throw new Error('it is no kubeconfig: kind is not Config');
  for (const name of lists) {
    const list = tree[name] ?? [];
    if (!Array.isArray(list) || !list.every(isJsonObject)) throw new Error(`it is no kubeconfig: ${name} is no list`);
  }
  return tree;
}

function base64(text: string): string {
  return encodeBase64(utf8(text));
}
