/**
 * The filter of a list or watch request, and its evaluation against entries of the watch cache. A selection combines
 * the namespace and name from the request's path with its label and field selectors.
 */
import {
  everyField,
  type FieldSelector,
  matchesFields,
  meetsRequirement,
  pinnedField,
  type SelectableFields,
} from '../../../../kubernetes/api/selectors/field-selector.ts';
import { type LabelSelector, matchesLabels } from '../../../../kubernetes/api/selectors/label-selector.ts';
import type { CacheEntry } from './cache-entry.ts';

export interface Selection {
  /** Empty: all namespaces. */
  readonly namespace: string;
  /** Empty: all names. */
  readonly name: string;
  readonly labels: LabelSelector;
  readonly fields: FieldSelector;
  /** Only for the watches of the garbage collector. */
  readonly isOwnedOrDeleting?: true;
  /**
   * Returns the selectable fields of an object after a webhook has converted it. Throws ConversionNeeded if the
   * response of the webhook is not known yet. Absent if the stored object has the fields.
   */
  readonly convertedFields?: (entry: CacheEntry) => SelectableFields;
}

/** Returns a selection. A field selector that requires one name or namespace has the same effect as the path. */
export function selectionOf(namespace: string, name: string, labels: LabelSelector, fields: FieldSelector): Selection {
  return {
    namespace: namespace === '' ? (pinnedField(fields, 'metadata.namespace') ?? '') : namespace,
    name: name === '' ? (pinnedField(fields, 'metadata.name') ?? '') : name,
    labels,
    fields,
  };
}

/** Returns whether namespace and name alone decide what is selected. */
export function isUnfiltered(selection: Selection): boolean {
  const { labels, fields, isOwnedOrDeleting } = selection;
  return labels.requirements.length === 0 && fields.requirements.length === 0 && isOwnedOrDeleting !== true;
}

export function selects(selection: Selection, entry: CacheEntry): boolean {
  if (selection.namespace !== '' && entry.namespace !== selection.namespace) return false;
  if (selection.name !== '' && entry.name !== selection.name) return false;
  if (selection.isOwnedOrDeleting === true && !entry.isOwnedOrDeleting) return false;
  const { labels, fields, convertedFields } = selection;
  if (labels.requirements.length > 0 && !matchesLabels(labels, entry.facts.labels)) return false;
  if (convertedFields !== undefined) return matchesFields(fields, convertedFields(entry));
  return fields.requirements.every((requirement) => meetsRequirement(requirement, entry.field(requirement.field)));
}

/** Selects all objects that have to be converted before it is known what `selection` selects. */
export function candidatesOf(selection: Selection): Selection {
  const { namespace, name, labels, convertedFields } = selection;
  return convertedFields === undefined ? selection : { namespace, name, labels, fields: everyField };
}
