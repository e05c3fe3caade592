/**
 * The differences from kube-apiserver 1.34 that are known and stay. Each title stands in docs/deviations.md,
 * which a test checks. Whatever is not listed here fails the comparison.
 */

import { isInitialEnd } from './built-in/watches.ts';
import type { Difference } from './compare.ts';
import type { Exchange, Tree } from './request.ts';
import { edited, isBranch, noAnswer, patchTypes, type Request, type Response } from './request.ts';
import {
  dropNulls,
  isAboutAppliedNull,
  isAboutEmptyInItem,
  isAboutOptionalOld,
  isCustom,
  isIdleScale,
  isOwnerOfNull,
  isPatch,
  isPrunedApply,
  lastState,
  movesNull,
  sentText,
  sortRandomLists,
} from './symptoms.ts';

interface ListedDifference {
  readonly title: string;
  readonly reason: string;
  /** Replacements in the errors and warnings of both servers, before they are compared. */
  readonly rewrites?: readonly (readonly [RegExp, string])[];
  /** Changes both responses before they are compared. */
  readonly adjust?: (real: Response, ours: Response, request: Request) => void;
  readonly matches?: (difference: Difference, earlier: readonly Exchange[]) => boolean;
  /** Returns whether the servers now hold different objects, although their responses do not show it. */
  readonly endsCase?: (last: Exchange, earlier: readonly Exchange[]) => boolean;
}

const initialObject =
  /\/(services\/kubernetes|servicecidrs\/kubernetes|ipaddresses\/10\.0\.0\.1|(flowschemas|prioritylevelconfigurations)\/[a-z-]{6,}|clusterroles\/(admin|edit|view))$/;

/** How the messages of generated rules begin. */
const ruleMessages = 'failed rule|is not allowed|padded|computed|1 of a';

export const listedDifferences: readonly ListedDifference[] = [
  {
    title: 'Faults of kube-apiserver',
    reason:
      'It can lose the resourceVersion of a precondition in a second deletion. It answers 500 for a repeated node port and for a Service without a valid name, loses node ports until it repairs them, and gives IPAddresses a cell without a column. A write to the status creates a Service or a ValidatingAdmissionPolicy that does not exist. It answers a dry run of the last deletion with an empty object, warns about the former template of a ReplicationController, gives bookmarks zero values from its internal types, and checks the options of a path with `/watch/` as those of a list.',
    matches: ({ request, place, real, ours, responses }) =>
      (place === 'warning' &&
        /\/replicationcontrollers\/\w+$/.test(request.path) &&
        responses.real.code === 200 &&
        String(real ?? ours).startsWith('299 - "spec.template.')) ||
      (request.query?.['allowWatchBookmarks'] === 'true' &&
        isInitialEnd({ object: responses.real.body }) &&
        ours === undefined &&
        /^(0|\[\]|\{\}|false|)$/.test(isBranch(real) ? JSON.stringify(real) : real)) ||
      (request.method === 'DELETE' &&
        /"dryRun":\[?"All"/.test(JSON.stringify([request.query, request.body])) &&
        responses.real.code < 300 &&
        JSON.stringify(responses.real.body.metadata) === '{}' &&
        responses.real.body.kind !== 'Status') ||
      (request.path.includes('/watch/') &&
        /"(sendInitialEvents|resourceVersionMatch)"/.test(JSON.stringify(request.query))) ||
      String(responses.real.body?.message).startsWith('duplicate nodePort') ||
      (request.method === 'DELETE' && /StorageError.*ResourceVersion in precondition: ,/.test(real)) ||
      (/serviceIP: range is full/.test(responses.real.body?.message) &&
        /metadata\.name: (Required|Invalid)/.test(responses.ours.body?.message)) ||
      /^spec\.\S*[nN]odePort: .*provided port is already allocated/.test(String(real)) ||
      (/\/(services|validatingadmissionpolicies)\/.*\/status$/.test(request.path) && responses.ours.code === 404) ||
      (request.path.includes('/ipaddresses') && place.endsWith('.cells[2]')),
  },
  {
    title: 'The traffic policy of an ExternalName',
    reason: 'It is dropped. Kubernetes stores `internalTrafficPolicy`, and hides it in most answers.',
    matches: ({ request, place }, earlier) =>
      place.endsWith('internalTrafficPolicy') && lastState(request, earlier)?.spec?.type === 'ExternalName',
  },
  {
    title: 'Resizing',
    reason:
      'Version 1.34 refuses it for every container with claims, and lets it add any resource to one without requests or limits.',
    matches({ request, real, ours }, earlier) {
      const { containers = [], initContainers = [] } = lastState(request, earlier)?.spec ?? {};
      const all: Tree[] = [...containers, ...initContainers].map(({ resources }) => resources ?? {});
      return (
        (/only cpu and memory resources/.test(real) && all.some(({ claims }) => claims !== undefined)) ||
        (/only cpu and memory resources/.test(ours) && all.some(({ requests, limits }) => !requests || !limits))
      );
    },
  },
  {
    title: 'Repeated finalizers',
    reason:
      'A strategic patch keeps the order of the others. Kubernetes overwrites its list while it removes the repetition.',
    matches({ request, place, real, ours }, earlier) {
      const { finalizers = [] } = lastState(request, earlier)?.metadata ?? {};
      const isRepeated = new Set(finalizers).size < finalizers.length;
      return isPatch(request, 'strategic') && isRepeated && `${place}${real}${ours}`.includes('metadata.finalizers[');
    },
  },
  {
    title: 'A patch that removes the apiVersion',
    reason:
      'The object keeps the version of the request, or gets 422. Kubernetes reads it as its internal type, or answers 500.',
    matches: ({ request, responses }) =>
      /"op":"move"[^{]*"from":"\/apiVersion"/.test(sentText(request)) && responses.real.code >= 400,
  },
  {
    title: 'Faults that an object already has',
    reason:
      'They do not refuse a change. In Kubernetes, a pod cannot be changed after a Binding has named an invalid node.',
    matches: ({ real }, earlier) =>
      String(real).startsWith('spec.nodeName: Invalid') &&
      earlier.some(({ request, ours }) => request.path.endsWith('/binding') && ours.code === 201),
  },
  {
    title: 'Metadata in a write to the status',
    reason: 'As in 1.36, the writer does not own metadata that it cannot change. In 1.34, it does for some kinds.',
    matches: ({ request, place, responses: { real } }) =>
      /\/(kites|resourceclaims|volumeattachments)\/.*\/status$/.test(request.path) &&
      (/\.managedFields\[.*\]\.f:metadata/.test(place) ||
        (place === '.metadata.managedFields' &&
          real.body.metadata.managedFields?.every(
            ({ fieldsV1 }: Tree) => Object.keys(fieldsV1).join() === 'f:metadata',
          )) ||
        (real.code === 409 && / \.metadata\./.test(real.body.message))),
  },
  {
    title: 'Errors of dynamic resource allocation',
    reason:
      'They are those of 1.36, which rewrote many of them and stops after the first of several related errors. Version 1.34 also keeps some fields whose gates are off, and acts on others before it drops them.',
    matches: ({ request, place, responses: { real, ours } }) =>
      request.path.startsWith('/apis/resource.k8s.io/') &&
      ((place === 'cause' && real.code === ours.code) ||
        (/\.status\.devices|f:status\.f:devices/.test(place) && sentText(request).includes('"shareID"')) ||
        (/^(\.metadata\.generation|isChanged)$/.test(place) &&
          /sharedCounters|onsumesCounters|taints|bind[si]|perDevice|allowMultiple|requestPolicy|allNodes|nodeSelector/.test(
            sentText(request),
          )) ||
        /tolerations|distinctAttribute/.test(JSON.stringify(real.body) + sentText(request))),
  },
  {
    title: 'Columns of 1.36',
    reason: 'ServiceAccounts have no column Secrets. Rows of pods have no conditions.',
    matches: ({ request, place }) =>
      /\.rows\[\d+\]\.conditions$/.test(place) ||
      (request.path.includes('/serviceaccounts') && /\.(cells|columnDefinitions)\[/.test(place)),
  },
  {
    title: 'The status of ServiceCIDRs',
    reason: 'As in 1.36, only the subresource changes it, and changes nothing else, whichever version is emulated.',
    matches: ({ request, place, responses: { real } }) =>
      request.path.includes('/servicecidrs') &&
      (/\.managedFields|\.status\b|^isChanged$/.test(place) || real.code === 409),
  },
  {
    title: 'Discovery',
    reason:
      'Documents also have the groups and versions that Kubernetes leaves empty. Objects are stored in the newest version, so some hashes differ. The address is that of the listener.',
    matches: ({ request, place, real }) =>
      /^\/(api(\/v1)?|apis(\/[^/]+){0,2})$/.test(request.path) &&
      (/storageVersionHash$|serverAddress$/.test(place) ||
        (!real && /responseKind\.(group|version)$|metadata\.name$|^\.apiVersion$/.test(place))),
  },
  {
    title: 'Initial objects',
    reason:
      'The roles of components are those of 1.36, and admin, edit and view have their rules without a controller. Some objects have other field managers. API servers have no Leases. Under envtest, the target port of the Service kubernetes is 443.',
    matches: ({ request: { path }, place }) =>
      (initialObject.test(path) && /\.managedFields|\.targetPort$|^\.rules/.test(place)) ||
      (/roles\/system:(:leader-locking|controller:|kube-scheduler$|node$|node-proxier$)/.test(path) &&
        place.startsWith('.rules')),
  },
  {
    title: 'The wording of 1.36',
    reason:
      'An emulated version changes what is served, but not the texts, as in kube-apiserver. For example, a broken CEL rule shows the value instead of its type.',
    rewrites: [
      [new RegExp(`Invalid value: (?:(?:\\\\?"[^"]*"|[^ "]+): )?(?=${ruleMessages})`, 'g'), 'Invalid value: '],
      [/Duplicate value(: (\\?"[^"]*"|[\w.-]+))?(?=$|"$)/g, 'Duplicate value'],
      [/(must be no more than \d+) characters/g, '$1 bytes'],
      [/"Equal", "Exists", "Lt", "Gt"/g, '"Equal", "Exists"'],
      [/, `secretKeyRef` or `fileKeyRef`/g, ' or `secretKeyRef`'],
    ],
    matches: ({ real, ours, responses }) =>
      /^spec\.maxReplicas: .*greater than (0|or equal to 1) \(/.test(real ?? ours) ||
      (/^status\.startTime: .* for unsuspended job/.test(real ?? ours) &&
        [responses.real, responses.ours].every(({ body }) => / for unsuspended job/.test(body.message))),
  },
  {
    title: 'Null for unset fields',
    reason:
      'Go writes null for some unset times, lists and pointers. Clients read null and absence in the same way. In Kubernetes, such a null has an owner, a patch can move it, and an apply without it changes a reference or the conditions of a Job.',
    adjust(real, ours, { path }) {
      if (!isCustom(path)) dropNulls(real.body, ours.body);
    },
    matches: (difference, earlier) =>
      isAboutAppliedNull(difference) || isOwnerOfNull(difference, earlier) || movesNull(difference.request, earlier),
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
      'The error may name another fault if a read has several wrong options, if a body has several values of wrong types, if a wrong Service asks for a node port that is taken, or if several embedded objects are malformed. Kubernetes picks one of the last at random.',
    matches({ request: { method, query = {}, headers = {}, edits = [] }, responses: { real, ours } }) {
      const isMistyped = [real, ours].every(({ body }) => String(body?.message).includes(': json: cannot unmarshal'));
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
    title: 'A scale that changes nothing',
    reason: 'It leaves the owners alone. Kubernetes splits the entry that owns `replicas`, and then loses one half.',
    matches: ({ request, place, responses: { ours } }, earlier) =>
      place === 'isChanged' && isIdleScale({ request, ours }, earlier),
    endsCase: isIdleScale,
  },
  {
    title: 'Keys in TLS Secrets',
    reason: 'They are not parsed, so there is no warning about a broken pair.',
    matches: ({ place, real }) => place === 'warning' && String(real).startsWith('299 - "tls: '),
  },
  {
    title: 'Panics',
    reason:
      'A few patches make kube-apiserver panic, or fail on a field that cannot be merged. So do CEL rules that compare sets of bytes or objects. Here they are answered.',
    matches: ({ responses: { real, ours } }) =>
      (real.code === noAnswer ||
        /^expected a .*, but received a |^cannot merge lists without merge key|declared merge key: $|^list element types are not identical|^no elements in any of the given slices|^unable to find api field in struct RawExtension|hash of unhashable type/.test(
          real.body?.message,
        )) &&
      ours.code < 500,
  },
  {
    title: 'Wrong options of an eviction',
    reason:
      'They are refused at once. Kubernetes looks at them late, may have marked the pod by then, and answers 500 for a repeated dryRun.',
    matches: ({ request, responses }) =>
      request.path.endsWith('/eviction') &&
      (responses.ours.body?.details?.kind === 'DeleteOptions' ||
        String(responses.real.body?.message).endsWith('[All] and [All All]')),
    endsCase: ({ request, ours }) => request.path.endsWith('/eviction') && ours.code >= 400 && ours.code !== 404,
  },
  {
    title: 'List items without their key',
    reason: 'Their fields get owners. Kubernetes drops all managedFields of an object with such an item.',
    matches: ({ request, place, real, ours }) =>
      place.endsWith('.managedFields') &&
      real === undefined &&
      (JSON.stringify(ours).includes('"k:{}"') ||
        edited(request.body, request.edits)?.status?.conditions?.some?.(
          (condition: Tree) => condition?.type === undefined,
        ) === true),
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
      'They are always dropped. Kubernetes repeats `selfLink` in the answer to a dry run, and lets an apply or an update create an object that is being deleted.',
    matches: ({ request, place, ours, responses }) =>
      ours === undefined &&
      (place === '.metadata.selfLink' ||
        (request.method !== 'POST' && responses.real.code === 201 && place.startsWith('.metadata.deletion'))),
  },
  {
    title: 'The QoS class of a new pod',
    reason: 'It is always computed. Kubernetes believes the class that a client sends in the status.',
    matches: ({ request, place, real, responses }) =>
      place === '.status.qosClass' && responses.real.code === 201 && sentText(request).includes(`"qosClass":"${real}"`),
  },
  {
    title: 'Random orders',
    reason:
      'In Kubernetes, hash maps decide the order of conflicts, of the rules in a review and of the finalizers of a deleted namespace, and the binding that a review names.',
    matches: ({ place, real, ours }) =>
      place === '.status.reason' && [real, ours].every((text) => String(text).startsWith('RBAC: allowed')),
    adjust(real, ours) {
      sortRandomLists(real);
      sortRandomLists(ours);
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
    matches: ({ request, place, real, responses }) =>
      (place === 'events' && real === '' && request.headers?.['Accept']?.includes('MetadataList') === true) ||
      /^(\.object)?\.columnDefinitions\[\d+\]\.description$/.test(place) ||
      real === 'meta.k8s.io/v1beta1' ||
      String(responses.real.body?.message).startsWith('you requested PartialObjectMetadata'),
  },
  {
    title: 'The Service of a webhook',
    reason:
      'If its name is missing, Kubernetes asks for its namespace, and the other way round. Here the error is right.',
    matches: ({ real, ours }) =>
      /^webhooks\[\d+\]\.clientConfig\.service\.name(space)?: Required/.test(String(real ?? ours)),
  },
  {
    title: 'Empty lists and maps',
    reason:
      'They count as absent. Kubernetes does not store them either, but may count a new generation or owner for one, and refuses one in a few places.',
    matches: ({ request, place, real, ours }) =>
      (place === '.metadata.generation' &&
        real === ours + 1 &&
        (request.path.includes('/admissionregistration.') ||
          (!isCustom(request.path) && sentText(request).includes(':[]')))) ||
      (request.method !== 'POST' && isAboutEmptyInItem({ request, place })) ||
      (String(real).startsWith('parameters: Forbidden') &&
        JSON.stringify(edited(request.body, request.edits)?.parameters) === '{}') ||
      (/resources\.claims: Forbidden/.test(real) && sentText(request).includes('"claims":[]')) ||
      (/fields are allowed at the root/.test(real) && sentText(request).includes('"enum":[]')),
  },
  {
    title: 'The status of APIServices and FlowSchemas',
    reason:
      'Each server writes the condition Available in the background, at its own moment, and here without a manager. FlowSchemas have no effect, and never get the condition Dangling.',
    matches: ({ request, place, responses: { real, ours } }) =>
      /\/(apiservices|flowschemas)\b/.test(request.path) &&
      ((/\.status\b|\.managedFields|\.cells\[(2|5)\]|^\.message|^(events|isChanged)$/.test(place) &&
        !(place === '.message' && real.code !== 409)) ||
        [real, ours].some(({ body }) =>
          /(has|might have) been modified|merge key: type|conflicts? with "(kube-apiserver|api-priority)/.test(
            body?.message,
          ),
        )),
  },
  {
    title: 'The status of CertificateSigningRequests',
    reason: 'Its writer owns the fields that it sends. In Kubernetes, it also owns the times that the server adds.',
    matches: ({ request, place }) =>
      request.path.includes('/certificatesigningrequests') &&
      /\/(status|approval)$/.test(request.path) &&
      /\.managedFields|^isChanged$/.test(place),
  },
  {
    title: 'Checks that only Kubernetes makes',
    reason:
      'A fieldRef in the status of a policy is not parsed, every kind can be selected by metadata.namespace, and ReplicaSets by status.replicas.',
    matches: ({ request, real, responses }) =>
      /fieldRef: .*JSONPath/.test(String(real)) ||
      /^field label not supported.*: metadata\.namespace/.test(responses.real.body?.message) ||
      (request.path.endsWith('/replicasets') &&
        String(responses.real.body?.message).startsWith('"status.replicas" is not')),
  },
  {
    title: 'Keys in storage errors',
    reason: 'The error about a wrong uid names the key of the object, which has the API group here.',
    rewrites: [[/(Code: 4, Key: )[^,]+/g, '$1<key>']],
  },
  {
    title: 'Custom kinds follow 1.36',
    reason: 'Since 1.35, formats are checked for all types.',
    matches: ({ place, ours, responses }) =>
      (place === 'warning' && /unrecognized format/.test(ours)) ||
      (place === 'cause' &&
        /(Checked|boundary) value must be|must be of type (int32|int64|float|double)/.test(
          JSON.stringify(responses.ours.body),
        )),
  },
  {
    title: 'Owners in a mistyped custom resource',
    reason:
      'They stay. Kubernetes drops all managedFields if a write has a value of a wrong type that is not refused, and answers 500 to an apply while it is stored.',
    matches: ({ request, place, responses: { real } }) =>
      isCustom(request.path) &&
      (isPatch(request, 'apply')
        ? real.code === 500 &&
          /^failed to create (manager for existing fields|typed live object)/.test(real.body.message)
        : place === '.metadata.managedFields' && real.body.metadata.managedFields === undefined),
  },
  {
    title: 'Changes that nobody sees',
    reason:
      'They are not stored or counted. Kubernetes does both if it has stored something else than it shows, such as an applied custom resource that it prunes only for reading.',
    matches({ request, place, real, ours, responses }) {
      if (place === 'isChanged') return real === true && responses.real.hasNewOwners === false;
      const { deletionTimestamp, finalizers } = responses.real.body?.metadata ?? {};
      const isUnread = deletionTimestamp !== undefined && finalizers === undefined && ours === undefined;
      const isCounted = place === '.metadata.generation' && real === ours + 1;
      if (isCounted && sentText(request).includes('"deprecatedTopology"')) return true;
      return (
        (isCounted || (isUnread && place.startsWith('.spec.'))) && isPrunedApply({ request, ours: responses.ours })
      );
    },
  },
  {
    title: 'An optional oldSelf',
    reason:
      'It has the types of its schema. In 1.34, an object or list loses them, so its times and bytes differ from those of `self`.',
    matches: isAboutOptionalOld,
  },
  {
    title: 'Errors of the CEL compiler',
    reason:
      'Only the first error of an expression is reported, and syntax errors and object types have other words. A missing overload is not named.',
    rewrites: [
      [/selfType\d+[\w.@-]*?(?=\.\(|[,')])/g, 'object'],
      [/\nERROR: <input>.*/gs, ''],
      [/Syntax error: .*/g, 'Syntax error'],
      [/(undeclared reference to|found no matching overload for) 'sign'.*/g, 'no method sign'],
      [/no such overload: [^']*(?=')/g, 'no such overload'],
    ],
  },
  {
    title: 'Unknown fields',
    reason:
      'They are named in the order of the client. Kubernetes drops them without a warning below items and additionalProperties of a schema.',
    adjust(real, ours, request) {
      const sorted = (text: string): string =>
        text
          .split(/, (?=unknown field)|: (?=unknown field)/)
          .sort()
          .join(', ');
      for (const { body } of isPatch(request, 'json') ? [real, ours] : []) {
        for (const cause of body?.details?.causes ?? []) cause.message &&= sorted(cause.message);
      }
    },
    matches: ({ place, ours }) => place === 'warning' && /openAPIV3Schema.*\.(items|additionalProperties)\./.test(ours),
  },
  {
    title: 'Misleading errors about definitions',
    reason: 'Kubernetes swaps the name and the namespace of a webhook service, and has errors that follow from others.',
    rewrites: [
      [/(webhookClientConfig\.service\.name)space/g, '$1'],
      [/may not be more than -1 bytes/g, 'value is too long'],
    ],
    matches: ({ real, responses: { ours } }) =>
      (/uncorrelatable/.test(real) && /map-type: Unsupported/.test(ours.body.message)) ||
      (/validations: Internal error: .*failed to (convert to declType|construct type)/.test(real) && ours.code === 422),
  },
];
