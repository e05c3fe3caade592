/** Reads in which releases each version of a kind is introduced, deprecated and removed. */
import type { Row } from '../rows.ts';

/** Releases are minor versions: `36`. `replacement` is `group/version Kind`. */
export const lifecycleColumns = ['group', 'version', 'kind', 'introduced', 'deprecated', 'removed', 'replacement'];

/**
 * Returns a row for each kind of a package of the API, without lists. `register` is the text of its `register.go`, and
 * `lifecycles` that of its `zz_generated.prerelease-lifecycle.go`.
 */
export function lifecycleRows(register: string, lifecycles: string): readonly Row[] {
  const group = /GroupName = "([^"]*)"/.exec(register)?.[1] ?? '';
  const version = /^package (\w+)/m.exec(register)?.[1] ?? '';
  const rows = new Map<string, Row>();
  for (const [, kind = '', event = '', result = ''] of lifecycles.matchAll(
    /^func \(in \*(\w+)\) APILifecycle(\w+)\(.*\n\s*return (.*)/gm,
  )) {
    if (kind.endsWith('List')) continue;
    const row = rows.get(kind) ?? { group: group === '' ? '(core)' : group, version, kind };
    rows.set(kind, { ...row, [event.toLowerCase()]: result.replace(/^1, /, '').replace(replacement, '$1/$2 $3') });
  }
  return [...rows.values()];
}

const replacement = /.*Group: "(.*)", Version: "(.*)", Kind: "(.*)".*/;
