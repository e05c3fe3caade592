/** Faults and accidents of kube-apiserver that Threemaster does not repeat. */

import { isDeepStrictEqual } from 'node:util';
import { checkDns1035Label } from '../../../../src/kubernetes/api/names.ts';
import { isInitialEnd } from '../built-in/watches.ts';
import { causes } from '../compare.ts';
import { isBranch, noAnswer, type Request, type Tree } from '../request.ts';
import { isCustom, isIdleScale, isPatch, isPrunedApply, lastState, sentText, sentTree } from '../symptoms.ts';
import type { ListedDifference } from './entry.ts';

export const ofFaults: readonly ListedDifference[] = [
  {
    title: 'Faults of kube-apiserver',
    topic: 'malformed requests',
    reason:
      'It can lose the resourceVersion of a precondition in a second deletion or eviction. It answers 500 for a repeated node port and for a Service without a valid name, loses node ports until it repairs them, and gives IPAddresses a cell without a column. A write to the status creates a Service or a ValidatingAdmissionPolicy that does not exist. It answers a dry run of the last deletion with an empty object, warns about the former template of a ReplicationController, gives bookmarks zero values from its internal types, and checks the options of a path with `/watch/` as those of a list. The `test` of a JSON patch fails for an object into which the same patch has written null.',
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
      ((request.method === 'DELETE' || request.path.endsWith('/eviction')) &&
        /StorageError.*ResourceVersion in precondition: ,/.test(real)) ||
      (/serviceIP: range is full/.test(responses.real.body?.message) &&
        responses.ours.code === 422 &&
        checkDns1035Label(responses.ours.body.details.name ?? '').length > 0) ||
      (responses.real.code === 422 && responses.ours.code === 200 && testsWrittenNull(request)) ||
      /^spec\.\S*[nN]odePort: .*provided port is already allocated/.test(String(real)) ||
      (/\/(services|validatingadmissionpolicies)\/.*\/status$/.test(request.path) && responses.ours.code === 404) ||
      (request.path.includes('/ipaddresses') && place.endsWith('.cells[2]')),
  },
  {
    title: 'The traffic policy of an ExternalName',
    topic: 'ExternalName Services',
    reason: 'It is dropped. Kubernetes stores `internalTrafficPolicy`, and hides it in most answers.',
    matches: ({ request, place }, earlier) =>
      place.endsWith('internalTrafficPolicy') && lastState(request, earlier)?.spec?.type === 'ExternalName',
  },
  {
    title: 'Repeated finalizers',
    topic: 'order of lists',
    reason:
      'A strategic patch keeps the order of the others. Kubernetes overwrites its list while it removes the repetition.',
    matches({ request, place, real, ours }, earlier) {
      const { finalizers = [] } = lastState(request, earlier)?.metadata ?? {};
      const isRepeated = new Set(finalizers).size < finalizers.length;
      return isPatch(request, 'strategic') && isRepeated && `${place}${real}${ours}`.includes('metadata.finalizers[');
    },
  },
  {
    title: 'The data of a ControllerRevision',
    topic: 'ControllerRevisions',
    reason: 'They are compared as values. Kubernetes compares their text, so it refuses a patch that sorts their keys.',
    matches: ({ request, real, responses: { ours } }, earlier) =>
      request.path.includes('/controllerrevisions/') &&
      /^data: .*field is immutable/.test(real) &&
      (ours.code !== 200 || isDeepStrictEqual(ours.body.data, lastState(request, earlier)?.data)),
  },
  {
    title: 'A patch that removes the apiVersion',
    topic: 'malformed requests',
    reason:
      'The object keeps the version of the request, or gets 422. Kubernetes reads it as its internal type, or answers 500. For a scale, it records no owner.',
    matches: ({ request, responses }) => movesApiVersion(request) && responses.real.code >= 400,
    endsCase: ({ request, ours }) => movesApiVersion(request) && ours.body?.kind === 'Scale',
  },
  {
    title: 'Faults that an object already has',
    topic: 'invalid stored objects',
    reason:
      'They do not refuse a change. In Kubernetes, a pod cannot be changed after a Binding has given it an invalid node or annotation, and neither can an object after a write to its status has given it an invalid generateName, finalizer or size of swap. A pod with two statuses of a container may not be evicted.',
    matches({ request, real }, earlier) {
      if (request.path.endsWith('/eviction') && /^status\.\w+Statuses\[\d+\]\.state: Forbidden/.test(real)) return true;
      const { metadata, status } = lastState(request, earlier) ?? {};
      if (String(real).startsWith('metadata.nodeSwapStatus.')) return status?.nodeInfo?.swap?.capacity <= 0;
      const { generateName, finalizers = [] } = metadata ?? {};
      const [, field, value] =
        /^metadata\.(generateName|finalizers)(?:\[\d+\])?: Invalid value: "([^"]*)"/.exec(real) ?? [];
      const hasWritten = (part: RegExp): boolean =>
        earlier.some((last) => part.test(last.request.path) && last.ours.code < 300);
      if (field === undefined)
        return /^(spec\.nodeName|metadata\.annotations): Invalid/.test(real) && hasWritten(/\/binding$/);
      const isFormer = field === 'finalizers' ? finalizers.includes(value) : generateName === value;
      return isFormer && hasWritten(/\/(status|finalize)$/);
    },
  },
  {
    title: 'Malformed requests',
    topic: 'malformed requests',
    reason:
      'Kubernetes answers 500 for some errors of the client. Here they get 400, so that clients do not retry, or 403 or 422 for a RuntimeClass whose name fits into no path. The error for a body that is not an object of the kind has other words, and a method that does not fit a path can get 405 in place of 400 or 404, or of 200 for a health check. A time must follow RFC 3339 strictly, and the first one of the year 1 does not count as unset. JSON may begin with a byte order mark, a repeated field replaces the former one as a whole, and half of a surrogate pair is kept.',
    matches: ({ place, responses: { real, ours } }) =>
      real.code === 500 &&
      (/^(invalid resource name|resource name may not be empty)/.test(real.body.message)
        ? /RuntimeClass ".*" not found|spec\.runtimeClassName: Invalid/.test(ours.body.message)
        : place === 'code' &&
          ours.code === 400 &&
          /typed patch object|merge key|unknown patch type|merging lists|invalid patch format|^invalid resource version|cannot be handled as a/.test(
            ours.body.message,
          )),
  },
  {
    title: 'A scale that changes nothing',
    topic: '`managedFields`',
    reason: 'It leaves the owners alone. Kubernetes splits the entry that owns `replicas`, and then loses one half.',
    matches: ({ request, place, responses: { ours } }, earlier) =>
      place === 'isChanged' && isIdleScale({ request, ours }, earlier),
    endsCase: isIdleScale,
  },
  {
    title: 'Panics',
    topic: 'malformed requests',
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
    topic: 'malformed requests',
    reason:
      'They are refused at once. Kubernetes looks at them late, also at an empty uid, may have marked the pod by then, and answers 500 for a repeated dryRun.',
    matches: ({ request, responses }) =>
      request.path.endsWith('/eviction') &&
      (responses.ours.body?.details?.kind === 'DeleteOptions' ||
        (responses.real.code === 409 && /UID in the precondition \(\)/.test(responses.ours.body?.message)) ||
        String(responses.real.body?.message).endsWith('[All] and [All All]')),
    endsCase: ({ request, ours }) => request.path.endsWith('/eviction') && ours.code >= 400 && ours.code !== 404,
  },
  {
    title: 'List items without their key',
    topic: '`managedFields`',
    reason: 'Their fields get owners. Kubernetes drops all managedFields of an object with such an item.',
    matches: ({ request, place, real, ours }) =>
      place.endsWith('.managedFields') &&
      real === undefined &&
      (JSON.stringify(ours).includes('"k:{}"') ||
        sentTree(request)?.status?.conditions?.some?.((condition: Tree) => condition?.type === undefined) === true),
  },
  {
    title: 'Metadata that only the server sets',
    topic: 'fields that the server sets',
    reason:
      'They are always dropped. Kubernetes repeats `selfLink` in the answer to a dry run, and lets an apply or an update create an object that is being deleted.',
    matches: ({ request, place, ours, responses }) =>
      ours === undefined &&
      (place === '.metadata.selfLink' ||
        (request.method !== 'POST' && responses.real.code === 201 && place.startsWith('.metadata.deletion'))),
  },
  {
    title: 'The QoS class of a new pod',
    topic: 'fields that the server sets',
    reason:
      'It is always computed. Kubernetes believes the class that a client sends in the status, and ignores the containers beside empty resources of the pod.',
    matches: ({ request, place, real, responses }) =>
      place === '.status.qosClass' &&
      responses.real.code === 201 &&
      (sentText(request).includes(`"qosClass":"${real}"`) ||
        (real === 'BestEffort' && JSON.stringify(responses.real.body.spec.resources) === '{}')),
  },
  {
    title: 'The Service of a webhook',
    topic: 'error messages',
    reason:
      'If its name is missing, Kubernetes asks for its namespace, and the other way round. Here the error is right.',
    matches: ({ real, ours }) =>
      /^webhooks\[\d+\]\.clientConfig\.service\.name(space)?: Required/.test(String(real ?? ours)),
  },
  {
    title: 'Owners in a mistyped custom resource',
    topic: '`managedFields`',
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
    topic: 'writes without a visible change',
    reason:
      'They are not stored or counted. Kubernetes does both if it has stored something else than it shows, such as an applied custom resource that it prunes only for reading.',
    matches({ request, place, real, ours, responses }) {
      if (place === 'isChanged') return real === true && responses.real.ownersChange === 'none';
      const { deletionTimestamp, finalizers } = responses.real.body?.metadata ?? {};
      const isRemoved = deletionTimestamp !== undefined && finalizers === undefined;
      // The response to the write that removes an object was never read from the store.
      if (isRemoved && real === null && /^\.spec\..*\.metadata$/.test(place)) return isDeepStrictEqual(ours, {});
      const isUnread = isRemoved && ours === undefined;
      const isCounted = place === '.metadata.generation' && real === ours + 1;
      if (isCounted && sentText(request).includes('"deprecatedTopology"')) return true;
      return (
        (isCounted || (isUnread && place.startsWith('.spec.'))) && isPrunedApply({ request, ours: responses.ours })
      );
    },
  },
  {
    title: 'The turn of a second',
    topic: 'writes without a visible change',
    reason:
      'A write whose changes are dropped renews the time of its manager if a new second has begun. Kubernetes stores that. Here it is stored only if it changes the order of the managers.',
    matches: ({ place, real, responses }) =>
      place === 'isChanged' &&
      (real === true
        ? /^(times|order)$/.test(responses.real.ownersChange ?? '')
        : responses.ours.ownersChange === 'order'),
  },
  {
    title: 'Misleading errors about definitions',
    topic: 'error messages',
    reason: 'Kubernetes swaps the name and the namespace of a webhook service, and has errors that follow from others.',
    rewrites: [
      [/(webhookClientConfig\.service\.name)space/g, '$1'],
      [/may not be more than -1 bytes/g, 'value is too long'],
    ],
    matches: ({ real, responses }) =>
      /uncorrelatable/.test(real) && causes(responses.ours).some((cause) => cause.includes('map-type: Unsupported')),
  },
];

function movesApiVersion({ body }: Request): boolean {
  return /"op":"move"[^{]*"from":"\/apiVersion"/.test(JSON.stringify(body));
}

/** Returns whether a JSON patch tests an object after it has written null into it. */
function testsWrittenNull(request: Request): boolean {
  if (!isPatch(request, 'json') || !Array.isArray(request.body)) return false;
  const operations: Tree[] = request.body;
  const isTestedLater = (place: string, index: number): boolean =>
    operations.slice(index + 1).some(({ op, path }) => op === 'test' && place.startsWith(`${path}/`));
  return operations.some(({ op, path, value }, index) => op !== 'test' && value === null && isTestedLater(path, index));
}
