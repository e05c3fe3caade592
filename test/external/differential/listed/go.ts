/** What follows from the types, the libraries and the hash maps of Go. */

import { causes, type Difference } from '../compare.ts';
import { dropNulls, isAboutAppliedNull, isAboutMovedNull, isOwnerOfNull, needsNull } from '../nulls.ts';
import type { Response } from '../request.ts';
import {
  forbidsEmpty,
  isAboutEmptyInItem,
  isAboutQuantityInItem,
  isCustom,
  isPatch,
  sendsEmpty,
  sentText,
  sortRandomLists,
} from '../symptoms.ts';
import type { ListedDifference } from './entry.ts';

/** An error about the cost of a whole schema names this many rules at most. */
const namedRulesMax = 4;
const undecodable = /: (json: cannot unmarshal|illegal base64 data|parsing time|quantities must match)/;

export const ofGo: readonly ListedDifference[] = [
  {
    title: 'Null for unset fields',
    topic: 'unset and empty fields',
    reason:
      'Go writes null for some unset times, lists and pointers. Clients read null and absence in the same way. In Kubernetes, such a null has an owner, a JSON patch can name or move it, and an apply without it changes a reference or the conditions of a Job.',
    adjust(real, ours, { path }) {
      if (!isCustom(path)) dropNulls(real.body, ours.body);
    },
    matches: (difference, earlier) =>
      [isAboutAppliedNull, isOwnerOfNull, needsNull, isAboutMovedNull].some((is) => is(difference, earlier)),
  },
  {
    title: "Go's types in messages",
    topic: 'error messages',
    reason:
      "Kubernetes prints its internal structs, their differences, the names of Go types, and errors of Go's parsers.",
    rewrites: [
      [/(Invalid|Duplicate|Unsupported) value: (\{.*\}|\[.*\]|null)(?=: [^"{[]|$)/g, '$1 value: <value>'],
      [/(immutable after creation|previously negative\)|for bound claims|may not be (changed|removed))\n.*/gs, '$1'],
      [/(into Go struct field) \S+ of type \S+/g, '$1'],
      [/unsupported conversion to ref\.Val: \(\*errors\.errorString\)/g, ''],
      [/got '[^']+'(, expected iterable type)/g, 'got <type>$1'],
      [/(unsupported comprehension range type): \S+/g, '$1'],
      [/(continue key is not valid|<secret contents redacted>"): .*/g, '$1'],
      [/(illegal base64 data) at input byte \d+/g, '$1'],
      [/(cannot be handled as a \w+): .*converting \(.*/gs, '$1'],
      [/^(patch: )?Invalid value: "(\{|map\[).*": (?=strict decoding error)/gs, 'Invalid value: <patch>: '],
      [/^Invalid value: "(\{|map\[).*/gs, 'Invalid value: <patch>'],
    ],
    matches: ({ place, real, ours }) =>
      place.endsWith('.cells[2]') && String(real).startsWith('&LabelSelector{') && ours !== '<unset>',
  },
  {
    title: 'Several faults',
    topic: 'error messages',
    reason:
      'The error may name another fault if a read has several wrong options, if a body has several values of wrong types or forms, if a wrong Service asks for a node port that is taken, or if several embedded objects are malformed. Kubernetes picks one of the last at random.',
    matches({ request: { method, query = {}, headers = {}, edits = [] }, responses: { real, ours } }) {
      const isMistyped = [real, ours].every(({ body }) => undecodable.test(body?.message));
      if (isMistyped && edits.length > 1 && real.code === ours.code) return true;
      if (ours.code === 422 && String(real.body?.message).endsWith('provided port is already allocated')) return true;
      const malformed = /cannot be handled as a Kite: \S+\.(apiVersion|kind|metadata): Invalid value/;
      const fields = [real, ours].map(({ body }) => malformed.exec(body?.message)?.[0]);
      if (!fields.includes(undefined) && fields[0] !== fields[1]) return true;
      const options = Object.values({ ...query, ...headers }).filter((value) => value !== 'app');
      return (
        method === 'GET' &&
        options.length > 1 &&
        [real, ours].every(
          ({ code }) =>
            [400, 406, 422].includes(code) || (code === 500 && /^(x|-1)$/.test(query['resourceVersion'] ?? '')),
        )
      );
    },
  },
  {
    title: 'Random orders',
    topic: 'order of lists',
    reason:
      'In Kubernetes, hash maps decide the order of conflicts, of the rules in a review and of the finalizers of a deleted namespace, the binding that a review names, which of several equally expensive CEL rules an error names, and the indexes in errors about the volumes for the claims of a StatefulSet.',
    matches({ request, place, real, ours, responses }) {
      if (place === '.status.reason') return [real, ours].every((text) => String(text).startsWith('RBAC: allowed'));
      if (place === 'cause' && isNamedRule(real ?? ours)) return namesEqualRules(responses);
      const withoutIndex = (text: string): string => text.replace(/^(spec\.template\.spec\.volumes)\[\d\]/, '$1');
      const other = causes(real === undefined ? responses.real : responses.ours).map(withoutIndex);
      return place === 'cause' && request.path.includes('/statefulsets') && other.includes(withoutIndex(real ?? ours));
    },
    adjust(real, ours) {
      sortRandomLists(real);
      sortRandomLists(ours);
    },
  },
  {
    title: 'Empty lists and maps',
    topic: 'unset and empty fields',
    reason:
      'They count as absent. Kubernetes does not store them either, but may count a new generation or owner for one, and refuses one in a few places.',
    matches(difference, earlier) {
      const { request, place, real, ours } = difference;
      return (
        (place === '.metadata.generation' &&
          real === ours + 1 &&
          (request.path.includes('/admissionregistration.') ||
            (request.path.includes('/networkpolicies/') && sendsEmpty(request, 'matchLabels', earlier)) ||
            (!isCustom(request.path) && sentText(request).includes(':[]')))) ||
        (request.method !== 'POST' && isAboutEmptyInItem(difference)) ||
        forbidsEmpty(difference, earlier) ||
        (/Pod Overhead set without/.test(difference.responses.real.body?.message) &&
          sentText(request).includes('"overhead":{}')) ||
        (causes(difference.responses.real).some((cause) => cause.includes('fields are allowed at the root')) &&
          sentText(request).includes('"enum":[]'))
      );
    },
  },
  {
    title: 'Keys in storage errors',
    topic: 'error messages',
    reason: 'The error about a wrong uid names the key of the object, which has the API group here.',
    rewrites: [[/(Code: 4, Key: )[^,]+/g, '$1<key>']],
  },
  {
    title: 'Another spelling of a quantity',
    topic: 'writes without a visible change',
    reason:
      'It is no change. In a list with one owner as a whole, Kubernetes compares its structs, so `1000m` in place of `1` takes the list over.',
    matches: (difference) =>
      difference.request.method !== 'POST' &&
      !isPatch(difference.request, 'apply') &&
      isAboutQuantityInItem(difference),
  },
  {
    title: 'Errors of the CEL compiler',
    topic: 'CEL',
    reason:
      'Only the first error of an expression is reported, and syntax errors and object types have other words. A missing overload is not named.',
    rewrites: [
      [/selfType\d+[\w.@-]*?(?=\.\(|[,')\n])/g, 'object'],
      [/\nERROR: <input>.*/gs, ''],
      [/Syntax error: .*/g, 'Syntax error'],
      [/(undeclared reference to|found no matching overload for) 'sign'.*/g, 'no method sign'],
      [/no such overload: [^']*(?=')/g, 'no such overload'],
    ],
  },
  {
    title: 'Corners of CEL',
    topic: 'CEL',
    reason:
      'Here a wrong conversion of a constant fails at run time, and all libraries are there in each version. Values of different types are unequal, also lists and objects of the request. `isInteger` holds for each whole quantity such as `1.5Gi`, and none exceeds 63 bits. An int is compared exactly with a double, strings are ordered by UTF-16, and the sum of no durations is 0. `orValue` needs an optional. Errors about malformed URLs, addresses, versions and keys have other words, as do the results for the URLs `*` and `//a/b`, and for times in a zone near the years 1 and 9999.',
  },
  {
    title: 'Unknown fields',
    topic: 'unknown fields',
    reason:
      'They are named in the order of the client. Kubernetes drops them without a warning below items and additionalProperties of a schema. After a strategic patch, it leaves the keys of maps out of their paths.',
    adjust(real, ours, request) {
      const sorted = (text: string): string =>
        text
          .split(/, (?=unknown field)|: (?=unknown field)/)
          .sort()
          .join(', ');
      if (isPatch(request, 'strategic') && request.path.includes('/resourceslices/')) dropKeysOfMaps(ours);
      for (const { body } of isPatch(request, 'json') ? [real, ours] : []) {
        for (const cause of body?.details?.causes ?? []) cause.message &&= sorted(cause.message);
      }
    },
    matches: ({ place, ours }) => place === 'warning' && /openAPIV3Schema.*\.(items|additionalProperties)\./.test(ours),
  },
];

function isNamedRule(cause: string): boolean {
  return cause.includes(': Forbidden: contributed to estimated rule cost');
}

/** Returns whether the rules that only one server names are the last of its list, and exceed their limit equally. */
function namesEqualRules({ real, ours }: Difference['responses']): boolean {
  const [ofReal = [], ofOurs = []] = [real, ours].map((response) => causes(response).filter(isNamedRule));
  if (ofReal.length !== namedRulesMax || ofOurs.length !== namedRulesMax) return false;
  const excess = (named = ''): string | undefined =>
    causes(real)
      .find((cause) => cause.startsWith(`${named.split(': ')[0]}: Forbidden: estimated`))
      ?.match(/by factor of .*?x /)?.[0];
  const ofOne = [...ofReal, ...ofOurs].filter((named) => !ofReal.includes(named) || !ofOurs.includes(named));
  return [...ofOne, ofReal.at(-1), ofOurs.at(-1)].every((named) => excess(named) === excess(ofOne[0]));
}

/** Only devices have maps of structs. */
function dropKeysOfMaps(response: Response): void {
  const keyed =
    /(unknown field \\*"spec\.\S*?\.(?:attributes|capacity|counters))\.[^"]*?((?:\.requestPolicy[.\w]*)?\.\w+\\*")/g;
  Object.assign(response, JSON.parse(JSON.stringify(response).replace(keyed, '$1$2')));
}
