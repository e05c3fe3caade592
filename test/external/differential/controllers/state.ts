/** The state of a namespace, without what depends on chance, on time or on the number of steps that a controller took. */
import { isBranch, type Tree } from '../request.ts';

const hashLabels = ['pod-template-hash', 'controller-revision-hash', 'controller.kubernetes.io/hash'];
const dropped = /^(managedFields|resourceVersion|clusterIPs?|lastProbeTime|creationTimestamp|apiVersion)$/;

/** Returns the objects by kind and name. Objects with generated names are numbered in the order of their content. */
export function comparableState(objects: readonly Tree[]): Record<string, Tree> {
  const replacements = generatedTexts(objects);
  const texts = objects.map((object) => {
    const text = JSON.stringify(sorted(withoutHistory(object)));
    return replacements
      .reduce((result, [from, to]) => result.replaceAll(from, to), text)
      .replace(/[a-z\d]{5}(?=\\" is forbidden)/g, '*')
      .replace(/(?!2020-)\d{4}-\d\d-\d\dT[\d:.]+Z/g, '<time>')
      .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, '<uid>');
  });
  const state: Record<string, Tree> = {};
  for (const object of texts.sort().map((text) => JSON.parse(text))) {
    const name = `${object.kind} ${object.metadata.name}`;
    const count = Object.keys(state).filter((key) => key.split(' #')[0] === name).length;
    state[count === 0 ? name : `${name} #${count + 1}`] = object;
  }
  return state;
}

/** A generated name is replaced by its prefix, and the hash of a template by its image. */
function generatedTexts(objects: readonly Tree[]): (readonly [string, string])[] {
  const names = objects.flatMap(({ metadata: { name, generateName } }) =>
    generateName !== undefined && name.length === generateName.length + 5 ? [[name, `${generateName}*`] as const] : [],
  );
  const hashes = objects.flatMap(({ metadata, spec, data }) => {
    const image = (data?.spec?.template?.spec ?? spec?.template?.spec ?? spec)?.containers?.[0].image;
    const hash = hashLabels.map((label) => metadata.labels?.[label]?.split('-').at(-1)).find(Boolean);
    return hash === undefined ? [] : [[hash, `<${image}>`] as const];
  });
  return [...names, ...hashes];
}

/** The generation of an object that a controller writes counts its steps. */
function withoutHistory({ metadata, status, ...rest }: Tree): Tree {
  const { generation, ...others } = metadata;
  const lag = status?.observedGeneration === undefined ? undefined : generation - status.observedGeneration;
  return { ...rest, metadata: others, status: status && { ...status, observedGeneration: lag } };
}

/** Sorts fields, and the lists whose order has no meaning. Empty values count as absent. */
function sorted(tree: Tree, name = ''): Tree {
  if (!isBranch(tree)) return tree ?? undefined;
  if (Array.isArray(tree)) {
    const items = tree.map((item) => sorted(item));
    if (items.length === 0) return undefined;
    const isUnordered = /^(conditions|endpoints|subsets|ports|addresses|notReadyAddresses)$/.test(name);
    const key = (item: Tree): string => item.type ?? JSON.stringify(item);
    return isUnordered ? items.sort((left, right) => key(left).localeCompare(key(right))) : items;
  }
  const names = Object.keys(tree)
    .filter((each) => !dropped.test(each))
    .sort();
  if (names.length === 0 && name === 'annotations') return undefined;
  return Object.fromEntries(names.map((each) => [each, sorted(tree[each], each)]));
}
