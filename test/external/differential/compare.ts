/** Finds the differences between the responses of two servers, apart from values that each server chooses. */
import { isDeepStrictEqual } from 'node:util';
import { isBranch, type Request, type Response, type Tree } from './request.ts';

export interface Difference {
  readonly request: Request;
  /**
   * `code`, `contentType`, `warning`, `cause`, `events`, `isChanged`, or a path in the body such as
   * `.spec.ports[0].name`.
   */
  readonly place: string;
  /** Undefined if this server has nothing there. */
  readonly real: Tree;
  readonly ours: Tree;
  readonly responses: { readonly real: Response; readonly ours: Response };
}

/** Generators use times of the year 2020, uids without dashes, and addresses and node ports outside of these forms. */
const chosenByServer: readonly (readonly [RegExp, string])[] = [
  [/(?!2020-|0001-)\b\d{4}-\d\d-\d\dT[\d:.]+Z/g, '<time>'],
  [/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, '<uid>'],
  [/\b10\.0\.0\.(?!1\b|0\b)\d+/g, '<cluster IP>'],
  // A long run reaches revisions that look like node ports.
  [/(ResourceVersion in [a-z ]+[:(] ?|ResourceVersion: |current: )\d+/g, '$1<revision>'],
  [/\b(?!3000\d)3[0-2]\d{3}\b/g, '<node port>'],
  [/(generated-|x{58}(?!x{5}))[a-z\d]{5}/g, '$1<suffix>'],
  [/"(resourceVersion|continue|token)":"[^"]+"/g, '"$1":"<$1>"'],
];

const age = /^(\d+m)?\d+[sm]( \(x\d+ over [^)]*\))?$/;

/** Returns the response with placeholders for the values that its server has chosen. */
export function normalized(response: Response): Response {
  const text = JSON.stringify(response, (name, value) => {
    if (name === 'cells' && Array.isArray(value)) return value.map((cell) => (age.test(cell) ? '<age>' : cell));
    return typeof value === 'number' && /^(?!3000\d)3[0-2]\d{3}$/.test(String(value)) ? '<node port>' : value;
  });
  return JSON.parse(chosenByServer.reduce((result, [pattern, name]) => result.replace(pattern, name), text));
}

/**
 * Returns the fields and times of managedFields, by their places. Entries are sorted by their times in whole seconds,
 * so their order depends on the moment of a request. The time of an entry that `others` lacks is left out.
 */
function ownedFields(entries: readonly Tree[], others: readonly Tree[]): Tree {
  const nameOf = ({ manager, operation, subresource, apiVersion }: Tree): string =>
    `[${[manager, operation, subresource, apiVersion].join()}]`;
  const members = (place: string, fields: Tree): [string, Tree][] => {
    const below = Object.entries(fields).flatMap(([key, inner]) =>
      members(key === '.' ? place : `${place}.${key}`, inner),
    );
    return below.length === 0 ? [[place, true]] : below;
  };
  return Object.fromEntries(
    entries.flatMap((entry) => {
      const name = nameOf(entry);
      const fields = members(name, entry.fieldsV1).filter(([place]) => place !== name);
      return others.some((other) => nameOf(other) === name) ? [...fields, [`${name}.time`, entry.time]] : fields;
    }),
  );
}

export function differences(request: Request, real: Response, ours: Response): Difference[] {
  const found: Difference[] = [];
  const add = (place: string, realValue: Tree, ourValue: Tree): void => {
    found.push({ request, place, real: realValue, ours: ourValue, responses: { real, ours } });
  };
  const compareSets = (place: string, realItems: readonly string[], ourItems: readonly string[]): void => {
    for (const item of new Set(realItems)) if (!ourItems.includes(item)) add(place, item, undefined);
    for (const item of new Set(ourItems)) if (!realItems.includes(item)) add(place, undefined, item);
  };
  const compareTrees = (place: string, left: Tree, right: Tree): void => {
    if (isDeepStrictEqual(left, right)) return;
    if (!isBranch(left) || !isBranch(right) || Array.isArray(left) !== Array.isArray(right)) {
      add(place, left, right);
      return;
    }
    if (place.endsWith('.managedFields') && Array.isArray(left)) {
      const [real, ours] = [ownedFields(left, right), ownedFields(right, left)];
      for (const key of Object.keys({ ...real, ...ours })) compareTrees(place + key, real[key], ours[key]);
      return;
    }
    for (const key of new Set([...Object.keys(left), ...Object.keys(right)])) {
      compareTrees(Array.isArray(left) ? `${place}[${key}]` : `${place}.${key}`, left[key], right[key]);
    }
  };
  if (isValidation(real) || isValidation(ours)) compareSets('cause', causes(real), causes(ours));
  if (real.code !== ours.code) {
    if (found.length === 0) add('code', summary(real), summary(ours));
    return found;
  }
  if (real.contentType !== ours.contentType) add('contentType', real.contentType, ours.contentType);
  compareSets('warning', real.warnings, ours.warnings);
  if (request.isLast !== undefined && real.code === 200) {
    const [realTypes, ourTypes] = [real, ours].map(({ body }) => body.map(({ type }: Tree) => type).join(' '));
    if (realTypes !== ourTypes) add('events', realTypes, ourTypes);
    else {
      const event = (response: Response, index: number): Response => ({
        ...response,
        warnings: [],
        body: response.body[index].object,
      });
      const watched = { ...request, isLast: undefined };
      for (const index of real.body.keys()) found.push(...differences(watched, event(real, index), event(ours, index)));
    }
  } else compareTrees('', withoutCauses(real), withoutCauses(ours));
  // It is unknown to a session that has missed the former version.
  const isKnown = real.isChanged !== undefined && ours.isChanged !== undefined;
  if (found.length === 0 && isKnown && real.isChanged !== ours.isChanged)
    add('isChanged', real.isChanged, ours.isChanged);
  return found;
}

/** Returns a string that is equal for differences that probably have the same reason. */
export function signature({ request, place, real, ours }: Difference): string {
  if (place.includes('.cells[') || place === 'events' || place === 'isChanged') return `${request.path} ${place}`;
  const isText = place === 'cause' || place === 'warning' || place === 'code' || place === '.message';
  const values = [real, ours].map((value) =>
    isText || value === undefined ? String(value).replace(/^299 - "(.*)"$/, '$1') : typeof value,
  );
  return [place, ...values]
    .join(' | ')
    .replace(/"(?:[^"\\]|\\.)*"|\{.*\}|\[[^\]]*\]|-?\b\d+\b|\.items|\.object/g, '')
    .replace(/(spec\.jobTemplate\.)?(spec\.)?template\.|(?<=\.)init(?=C)/g, '')
    .replace(/\s+/g, ' ')
    .trim()
    .toLowerCase();
}

function isValidation({ body }: Response): boolean {
  return body?.kind === 'Status' && body.reason === 'Invalid' && causes({ body }).length > 0;
}

export function causes({ body }: Pick<Response, 'body'>): string[] {
  if (body?.reason !== 'Invalid') return [];
  return (body.details?.causes ?? []).map((cause: Tree) => `${cause.field}: ${cause.message} (${cause.reason})`);
}

/** The message of a validation error repeats its causes, which are compared as a set. */
function withoutCauses(response: Response): Tree {
  const { body } = response;
  if (!isValidation(response)) return body;
  return { ...body, message: body.message.split(' is invalid')[0], details: { ...body.details, causes: undefined } };
}

export function summary({ code, body }: Response): string {
  return code < 300 ? String(code) : `${code} ${body?.message ?? body}`;
}
