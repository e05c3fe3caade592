/** The texts of the messages about violations. Models k8s.io/pod-security-admission policy/helpers.go. */

export function quotedList(items: readonly string[]): string {
  return items.map((item) => `"${item}"`).join(', ');
}

/** Returns the singular, or the plural with an s. */
export function counted(word: string, count: number): string {
  return count === 1 ? word : `${word}s`;
}

export function containersOf(names: readonly string[]): string {
  return `${counted('container', names.length)} ${quotedList(names)}`;
}

/** Returns a string that names where a field is set: in the pod, in some containers, or in both. */
export function settersOf(isPod: boolean, containers: readonly string[]): string {
  const names = containers.length === 0 ? [] : [containersOf(containers)];
  return [...(isPod ? ['pod'] : []), ...names].join(' and ');
}

export function distinct(values: readonly string[]): readonly string[] {
  return [...new Set(values)].sort();
}
