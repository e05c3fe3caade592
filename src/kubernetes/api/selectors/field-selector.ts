/**
 * Field selectors: `metadata.name=web,status.phase!=Running`. A backslash escapes `\`, `,` and `=`. Each kind has its
 * own selectable fields.
 * Models apimachinery pkg/fields/selector.go.
 */
import { StatusError } from '../status.ts';
import { badRequest } from '../status-errors.ts';

export interface FieldRequirement {
  readonly field: string;
  readonly operator: '=' | '!=';
  readonly value: string;
}

/** A selector matches if all requirements are met. An empty selector matches everything. */
export interface FieldSelector {
  readonly requirements: readonly FieldRequirement[];
}

/** The selectable fields of one object. A missing field counts as empty. */
export type SelectableFields = Readonly<Record<string, string>>;

export const everyField: FieldSelector = { requirements: [] };

/** Parses a selector. An empty string selects everything. Throws StatusError BadRequest. */
export function parseFieldSelector(text: string): FieldSelector {
  const requirements: FieldRequirement[] = [];
  for (const term of splitTerms(text)) {
    if (term === '') continue;
    const match = /^((?:\\.|[^\\=!]|!(?!=))*)(==|!=|=)(.*)$/s.exec(term);
    if (match === null) throw badRequest(`invalid selector: '${text}'; can't understand '${term}'`);
    const [, field = '', operator, value = ''] = match;
    requirements.push({ field, operator: operator === '!=' ? '!=' : '=', value: unescapeValue(value, text) });
  }
  return { requirements };
}

/** Does the same as parseFieldSelector, but an invalid text selects everything. */
export function readFieldSelector(text: string): FieldSelector {
  try {
    return parseFieldSelector(text);
  } catch (error: unknown) {
    if (error instanceof StatusError) return everyField;
    throw error;
  }
}

/** Formats a selector, so that parsing the text gives an equal selector. */
export function formatFieldSelector(selector: FieldSelector): string {
  return selector.requirements
    .map(({ field, operator, value }) => `${field}${operator}${value.replace(/[\\,=]/g, '\\$&')}`)
    .join(',');
}

export function matchesFields(selector: FieldSelector, fields: SelectableFields): boolean {
  return selector.requirements.every((requirement) =>
    meetsRequirement(requirement, Object.hasOwn(fields, requirement.field) ? fields[requirement.field] : ''),
  );
}

export function meetsRequirement({ operator, value }: FieldRequirement, actual: string | undefined): boolean {
  return (actual === value) === (operator === '=');
}

/**
 * Returns the value that the selector requires for `field`, so that an index can be used. Returns undefined if there is
 * none.
 */
export function pinnedField(selector: FieldSelector, field: string): string | undefined {
  return selector.requirements.find((requirement) => requirement.field === field && requirement.operator === '=')
    ?.value;
}

function splitTerms(text: string): readonly string[] {
  const terms: string[] = [];
  let start = 0;
  for (let index = 0; index < text.length; index += 1) {
    if (text[index] === '\\') index += 1;
    else if (text[index] === ',') {
      terms.push(text.slice(start, index));
      start = index + 1;
    }
  }
  terms.push(text.slice(start));
  return terms;
}

function unescapeValue(value: string, selector: string): string {
  if (!/[\\,=]/.test(value)) return value;
  let result = '';
  for (let index = 0; index < value.length; index += 1) {
    const character = value[index] as string;
    if (character === '\\') {
      index += 1;
      const next = value[index];
      if (next === undefined || !'\\,='.includes(next)) {
        throw badRequest(`invalid field selector: invalid escape sequence: \\${next ?? ''}`);
      }
      result += next;
    } else if (character === '=') {
      throw badRequest(`invalid field selector: unescaped character in '${selector}': ${character}`);
    } else result += character;
  }
  return result;
}

/** Returns the message for a field that a kind without selectable fields of its own does not know. */
export function unknownLabel(label: string): string {
  return `${JSON.stringify(label)} is not a known field selector: only "metadata.name", "metadata.namespace"`;
}
