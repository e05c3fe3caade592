/** The error for conflicts of server-side apply. Models apimachinery pkg/util/managedfields/internal/conflict.go. */
import type { StatusError } from '../status.ts';
import { applyConflict } from '../status-errors.ts';
import type { FieldConflict } from './apply.ts';
import type { FieldManager } from './managers.ts';
import { formatPath } from './path-element.ts';

/** Returns a 409 Conflict. It has a cause with the reason FieldManagerConflict for each field. */
export function fieldConflictError(conflicts: readonly FieldConflict[]): StatusError {
  const causes = conflicts.map(({ manager, path }) => ({
    reason: 'FieldManagerConflict',
    message: `conflict with ${nameForPeople(manager)}`,
    field: formatPath(path),
  }));
  return applyConflict(causes, messageOf(conflicts));
}

function messageOf(conflicts: readonly FieldConflict[]): string {
  const [first] = conflicts;
  if (first !== undefined && conflicts.length === 1) {
    return `Apply failed with 1 conflict: conflict with ${nameForPeople(first.manager)}: ${formatPath(first.path)}`;
  }
  const byManager = new Map<string, string[]>();
  for (const { manager, path } of conflicts) {
    const name = nameForPeople(manager);
    const lines = byManager.get(name) ?? [];
    lines.push(`- ${formatPath(path)}`);
    byManager.set(name, lines);
  }
  const parts = [...byManager].flatMap(([name, lines]) => [`conflicts with ${name}:`, ...lines]);
  return `Apply failed with ${conflicts.length} conflicts: ${parts.join('\n')}`;
}

function nameForPeople({ name, operation, apiVersion, subresource }: FieldManager): string {
  const part = subresource === '' ? '' : ` with subresource ${JSON.stringify(subresource)}`;
  const version = operation === 'Update' ? ` using ${apiVersion}` : '';
  return `${JSON.stringify(name)}${part}${version}`;
}
