/**
 * The differences from kube-apiserver 1.34 that are known and stay. Each title stands in bold in docs/deviations.md,
 * which a test checks. Whatever is not listed here fails the comparison.
 */

import { listedFaults } from './built-in/listed-faults.ts';
import { registrationDifferences } from './built-in/listed-registrations.ts';
import type { Difference } from './compare.ts';
import { customDifferences } from './custom/listed.ts';
import { isBranch, noAnswer, patchTypes, type Request, type Response, type Tree } from './request.ts';
import { listedAtStart } from './start/listed.ts';

export interface Exchange {
  readonly request: Request;
  readonly ours: Response;
}

export interface ListedDifference {
  readonly title: string;
  readonly reason: string;
  /** Replacements in the errors and warnings of both servers, before they are compared. */
  readonly rewrites?: readonly (readonly [RegExp, string])[];
  /** Changes both responses before they are compared. */
  readonly adjust?: (real: Response, ours: Response, request: Request) => void;
  readonly matches?: (difference: Difference) => boolean;
  /** Returns whether the servers now hold different objects, although their responses do not show it. */
  readonly endsCase?: (last: Exchange, earlier: readonly Exchange[]) => boolean;
}

export const listedDifferences: readonly ListedDifference[] = [
  ...listedFaults,
  ...listedAtStart,
  {
    title: 'The wording of 1.36',
    reason: 'An emulated version changes what is served, but not the texts, as in kube-apiserver.',
    rewrites: [
      [/(must be no more than \d+) characters/g, '$1 bytes'],
      [/"Equal", "Exists", "Lt", "Gt"/g, '"Equal", "Exists"'],
      [/, `secretKeyRef` or `fileKeyRef`/g, ' or `secretKeyRef`'],
    ],
    matches: ({ real, ours }) => /^spec\.maxReplicas: .*greater than (0|or equal to 1) \(/.test(String(real ?? ours)),
  },
  {
    title: 'Null for unset fields',
    reason: 'Go writes null for some unset times, lists and pointers. Clients read null and absence in the same way.',
    adjust(real, ours, { path }) {
      if (!isCustom(path)) dropNulls(real.body, ours.body);
    },
    // There, such a time has an owner. And an applied reference without `apiGroup` differs from the stored one.
    matches: ({ place, ours, responses }) =>
      (/\.f:last\w+Time$/.test(place) &&
        ours === undefined &&
        /^(PartialObject|Table)/.test(responses.real.body.kind)) ||
      (responses.real.code === 409 && /\.spec\.dataSource/.test(responses.real.body.message)),
  },
  {
    title: "Go's types in messages",
    reason:
      "Kubernetes prints its internal structs, their differences, the names of Go types, and errors of Go's parsers.",
    rewrites: [
      [/(Invalid|Duplicate|Unsupported) value: (\{.*\}|\[.*\]|null)(?=: [^"{[]|$)/g, '$1 value: <value>'],
      [/(immutable after creation|previously negative\)|for bound claims|may not be (changed|removed))\n.*/gs, '$1'],
      [/(into Go struct field) \S+ of type \S+/g, '$1'],
      [/(continue key is not valid|<secret contents redacted>"): .*/g, '$1'],
      [/(illegal base64 data) at input byte \d+/g, '$1'],
      [/(cannot be handled as a \w+): .*converting \(.*/gs, '$1'],
      [/^(patch: )?Invalid value: "(\{|map\[).*": (?=strict decoding error)/gs, 'Invalid value: <patch>: '],
      [/^Invalid value: "(\{|map\[).*/gs, 'Invalid value: <patch>'],
    ],
  },
  {
    title: 'Malformed requests',
    reason: 'Kubernetes answers 500 for some errors of the client. Here they get 400, so that clients do not retry.',
    matches: ({ place, responses: { real, ours } }) =>
      place === 'code' &&
      real.code === 500 &&
      ours.code === 400 &&
      /typed patch object|merge key|unknown patch type|merging lists|invalid patch format|^invalid resource version|cannot be handled as a/.test(
        ours.body.message,
      ),
  },
  {
    title: 'Several faults',
    reason:
      'If a read has more than one wrong option, or a wrong pod has an overhead, the error may name another fault.',
    matches({ request: { method, query = {}, headers = {} }, responses: { real, ours } }) {
      if (real.code === 422 && /Pod Overhead set without/.test(ours.body?.message)) return true;
      const options = Object.values({ ...query, ...headers }).filter((value) => value !== 'app');
      return method === 'GET' && options.length > 1 && [real, ours].every(({ code }) => [400, 406, 422].includes(code));
    },
  },
  {
    title: 'A scale that changes nothing',
    reason: 'It leaves the owners alone. Kubernetes splits the entry that owns `replicas`, and then loses one half.',
    endsCase({ request, ours }, earlier) {
      if (request.method === 'GET' || ours.body?.kind !== 'Scale') return false;
      const before = earlier.findLast(
        (each) => each.request.query?.dryRun !== 'All' && each.ours.body?.spec !== undefined,
      );
      return (before?.ours.body.spec.replicas ?? 0) === (ours.body.spec.replicas ?? 0);
    },
  },
  {
    title: 'Keys in TLS Secrets',
    reason: 'They are not parsed, so there is no warning about a broken pair.',
    matches: ({ place, real }) => place === 'warning' && String(real).startsWith('299 - "tls: '),
  },
  {
    title: 'Panics',
    reason:
      'A few patches make kube-apiserver panic, or fail on a directive for a field that cannot be merged. Here they are answered.',
    matches: ({ responses: { real, ours } }) =>
      (real.code === noAnswer ||
        /^expected a .*, but received a |^cannot merge lists without merge key|declared merge key: $/.test(
          real.body?.message,
        )) &&
      ours.code < 500,
  },
  {
    title: 'Wrong options of an eviction',
    reason: 'They are refused at once. Kubernetes looks at them late, and may have marked the pod by then.',
    matches: ({ request, responses }) =>
      request.path.endsWith('/eviction') && responses.ours.body?.details?.kind === 'DeleteOptions',
    endsCase: ({ request, ours }) => request.path.endsWith('/eviction') && ours.code >= 400 && ours.code !== 404,
  },
  {
    title: 'List items without their key',
    reason: 'Their fields get owners. Kubernetes drops all managedFields of an object with such an item.',
    matches: ({ place, real, ours }) =>
      place.endsWith('.managedFields') && real === undefined && JSON.stringify(ours).includes('"k:{}"'),
  },
  {
    title: 'Extended resources of nodes',
    reason: 'A change of their capacity is allocatable at once. In Kubernetes, the kubelet copies it later.',
    matches: ({ request, place }) =>
      /\/nodes\/.*\/status$/.test(request.path) && /^\.status\.allocatable\..*\//.test(place),
  },
  {
    title: 'Owners in a TokenRequest',
    reason: 'The answer has no managedFields, because it is not stored.',
    matches: ({ request, place }) => request.path.endsWith('/token') && place === '.metadata.managedFields',
  },
  {
    title: 'Metadata that only the server sets',
    reason:
      'They are always dropped. Kubernetes repeats `selfLink` in the answer to a dry run, and lets an apply create an object that is being deleted.',
    matches: ({ request, place, ours, responses }) =>
      ours === undefined &&
      (place === '.metadata.selfLink' ||
        (request.method === 'PATCH' && responses.real.code === 201 && place.startsWith('.metadata.deletion'))),
  },
  {
    title: 'The order of rules in a review',
    reason: 'In Kubernetes it depends on the order of a hash map. So does the binding that a review names.',
    matches: ({ place, real, ours }) =>
      place === '.status.reason' && [real, ours].every((text) => String(text).startsWith('RBAC: allowed')),
    adjust(real, ours) {
      for (const { body } of [real, ours]) {
        if (body?.kind !== 'SelfSubjectRulesReview') continue;
        for (const list of ['resourceRules', 'nonResourceRules'])
          body.status[list] = body.status[list].map((rule: Tree) => JSON.stringify(rule)).sort();
      }
    },
  },
  {
    title: 'A JSON patch that fails',
    reason: 'The error has a cause that names the operation. Kubernetes only says that it rejected the request.',
    adjust(_real, ours, { headers }) {
      const isFailed = ours.body?.details?.causes?.[0]?.reason === 'UnexpectedServerResponse';
      if (headers?.['Content-Type'] === patchTypes.json && isFailed) delete ours.body.details.causes;
    },
  },
  {
    title: 'Protobuf in answers',
    reason: 'Answers are in JSON or YAML, so the error for other media types names fewer of them.',
    matches: ({ responses: { real, ours } }) => real.code === 406 && ours.code === 406,
  },
  {
    title: 'Tables and metadata',
    reason:
      'Columns have short descriptions. Both forms are in meta.k8s.io/v1, and either name of the metadata form works.',
    matches: ({ place, real, responses }) =>
      /^(\.object)?\.columnDefinitions\[\d+\]\.description$/.test(place) ||
      real === 'meta.k8s.io/v1beta1' ||
      String(responses.real.body?.message).startsWith('you requested PartialObjectMetadata'),
  },
  ...registrationDifferences,
  ...customDifferences,
];

function isCustom(path: string): boolean {
  return /^\/apis\/[^/]*example\.com\//.test(path);
}

/** Removes the fields that are null in `real` from both trees, and from their managedFields. */
function dropNulls(real: Tree, ours: Tree): void {
  if (!isBranch(real)) return;
  for (const tree of [real, ours]) {
    for (const { fieldsV1 } of tree?.metadata?.managedFields ?? []) dropOwnedNulls(fieldsV1, real);
  }
  for (const [name, value] of Object.entries(real)) {
    if (value !== null || Array.isArray(real)) dropNulls(value, ours?.[name]);
    else {
      delete real[name];
      if (ours?.[name] === null || ours?.[name]?.length === 0) delete ours[name];
    }
  }
}

function dropOwnedNulls(fields: Tree, value: Tree): void {
  if (!isBranch(fields) || !isBranch(value)) return;
  for (const name of Object.keys(fields)) {
    const key = name.startsWith('k:') ? Object.entries(JSON.parse(name.slice(2))) : undefined;
    const inner =
      key === undefined
        ? value[name.slice(2)]
        : value.find?.((item: Tree) => key.every(([field, wanted]) => item[field] === wanted));
    const hadFields = Object.keys(fields[name]).length > 0;
    dropOwnedNulls(fields[name], inner);
    const left = Object.keys(fields[name]);
    if (inner === null || (hadFields && left.length === 0)) delete fields[name];
    else if (left.join() === '.') fields[name] = {};
  }
}
