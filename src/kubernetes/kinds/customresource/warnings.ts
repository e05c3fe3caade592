/**
 * Warns about new finalizers without a domain.
 * Models apiextensions-apiserver pkg/registry/customresource/validator.go.
 */
import { quoted } from '../../api/json/json.ts';
import type { AnyObject } from '../../api/object-meta.ts';
import { standardFinalizers } from '../object-meta-rules.ts';

export function finalizerWarnings({ metadata }: AnyObject, old: AnyObject | null): readonly string[] {
  const known = old?.metadata.finalizers ?? [];
  return (metadata.finalizers ?? [])
    .filter((name) => !name.includes('/') && !standardFinalizers.has(name) && !known.includes(name))
    .map((name) => {
      const better = `a domain-qualified finalizer name${name.includes('.') ? ' including a path (/)' : ''}`;
      const reason = 'to avoid accidental conflicts with other finalizer writers';
      return `metadata.finalizers: ${quoted(name)}: prefer ${better} ${reason}`;
    });
}
