/** Expands references such as `$(PORT)` in the fields of a container. */
import type { Container, Probe } from './types.ts';

/** Replaces `$(NAME)` by the variable's value, if it is known, and `$$` by one dollar sign. */
export function expand(text: string, valueOf: (name: string) => string | undefined): string {
  return text.replace(/\$\$|\$\(([^)]*)\)/g, (found, name: string | undefined) =>
    name === undefined ? '$' : (valueOf(name) ?? found),
  );
}

/**
 * Expands the command of an exec probe. Unlike `command` and `args`, it sees only the `value` of each entry of `env`,
 * as written: a variable with `valueFrom` is empty, and one from `envFrom` is unknown.
 * Models kubernetes pkg/kubelet/container ExpandContainerCommandOnlyStatic.
 */
export function probeCommandOf({ exec }: Probe, { env = [] }: Pick<Container, 'env'>): readonly string[] {
  const values = new Map(env.map(({ name, value = '' }) => [name, value]));
  return (exec?.command ?? []).map((word) => expand(word, (name) => values.get(name)));
}
