/** What Threemaster leaves out, or does in another way. */

import { causes } from '../compare.ts';
import { patchTypes, type Response } from '../request.ts';
import type { ListedDifference } from './entry.ts';

export const ofChoices: readonly ListedDifference[] = [
  {
    title: 'Discovery',
    topic: 'discovery and tables',
    reason:
      'Documents also have the groups and versions that Kubernetes leaves empty. Objects are stored in the newest version, so some hashes differ. The address is that of the listener.',
    matches: ({ request, place, real }) =>
      /^\/(api(\/v1)?|apis(\/[^/]+){0,2})$/.test(request.path) &&
      (/storageVersionHash$|serverAddress$/.test(place) ||
        (!real && /responseKind\.(group|version)$|metadata\.name$|^\.apiVersion$/.test(place))),
  },
  {
    title: 'Keys in TLS Secrets',
    topic: 'TLS Secrets',
    reason: 'They are not parsed, so there is no warning about a broken pair.',
    matches: ({ place, real }) => place === 'warning' && String(real).startsWith('299 - "tls: '),
  },
  {
    title: 'Extended resources of nodes',
    topic: 'extended resources of nodes',
    reason: 'A change of their capacity is allocatable at once. In Kubernetes, the kubelet copies it later.',
    matches: ({ request, place }) =>
      /\/nodes\/.*\/status$/.test(request.path) && /^\.status\.allocatable\..*\//.test(place),
  },
  {
    title: 'Owners in a TokenRequest',
    topic: '`managedFields`',
    reason: 'The answer has no managedFields, because it is not stored.',
    matches: ({ request, place }) => request.path.endsWith('/token') && place === '.metadata.managedFields',
  },
  {
    title: 'Quotas and budgets',
    topic: '`managedFields`',
    reason:
      'What a request takes from them gets no manager, where Kubernetes names itself. The error for a pod with two budgets has a reason.',
  },
  {
    title: 'A JSON patch that fails',
    topic: 'error messages',
    reason: 'The error has a cause that names the operation. Kubernetes only says that it rejected the request.',
    adjust(_real, ours, { headers }) {
      const isFailed = ours.body?.details?.causes?.[0]?.reason === 'UnexpectedServerResponse';
      if (headers?.['Content-Type'] === patchTypes.json && isFailed) delete ours.body.details.causes;
    },
  },
  {
    title: 'Protobuf in answers',
    topic: 'error messages',
    reason: 'Answers are in JSON or YAML, so the error for other media types names fewer of them.',
    matches: ({ responses: { real, ours } }) => real.code === 406 && ours.code === 406,
  },
  {
    title: 'Tables and metadata',
    topic: 'discovery and tables',
    reason:
      'Columns have short descriptions. Both forms are in meta.k8s.io/v1, and either name of the metadata form works.',
    matches: ({ request, place, real, responses }) =>
      (place === 'events' && real === '' && request.headers?.['Accept']?.includes('MetadataList') === true) ||
      /^(\.object)?\.columnDefinitions\[\d+\]\.description$/.test(place) ||
      real === 'meta.k8s.io/v1beta1' ||
      String(responses.real.body?.message).startsWith('you requested PartialObjectMetadata'),
    // Only our answer has told the client a new resourceVersion.
    endsCase: ({ request, ours }, earlier) =>
      request.headers?.['Accept']?.includes('MetadataList') === true &&
      ours.body?.kind === 'PartialObjectMetadata' &&
      earlier.at(-1)?.ours.body?.status === 'Success',
  },
  {
    title: 'The status of APIServices and FlowSchemas',
    topic: 'FlowSchemas',
    reason:
      'Each server writes the condition Available in the background, at its own moment, and here without a manager. FlowSchemas have no effect, and never get the condition Dangling.',
    matches: ({ request, place, responses: { real, ours } }) =>
      /\/(apiservices|flowschemas)\b/.test(request.path) &&
      ((/\.status\b|\.managedFields|\.cells\[(2|5)\]|^\.message|^(events|isChanged)$/.test(place) &&
        !(place === '.message' && real.code !== 409)) ||
        (place === 'cause' && equalButForConditionIndexes(real, ours)) ||
        [real, ours].some(({ body }) =>
          /(has|might have) been modified|merge key: type|conflicts? with "(kube-apiserver|api-priority)/.test(
            body?.message,
          ),
        )),
  },
  {
    title: 'The status of CertificateSigningRequests',
    topic: '`managedFields`',
    reason: 'An approver owns the fields that it sends. In Kubernetes, it also owns the times that the server adds.',
    matches: ({ request, place, ours }) =>
      request.path.endsWith('/approval') && ours === undefined && /\.f:last(Update|Transition)Time$/.test(place),
  },
  {
    title: 'Definitions in use',
    topic: 'CRDs',
    reason:
      'Their deletion counts as a generation. A path that none serves gets a Status in place of a text. Objects stay readable after their stored version is removed. The path of a column cannot be a union or a template of several fields, and JSON in a cell does not escape HTML. A converted object is kept, so a webhook that fails later is not noticed for it. OpenAPI names fewer media types and responses, gives the scale its own kind, and in version 2 has fewer bounds.',
  },
  {
    title: 'Requests to admission webhooks',
    topic: 'admission webhooks',
    reason:
      'Reviews of tokens and rights are not admitted, and neither is an update that has a conflict. Scales, bindings and evictions have no managedFields. An object has the defaults and the resourceVersion that Kubernetes adds later. The options of a deletion are those of the client, and each deletion in a collection has its name. A resize is admitted twice. A patch cannot change the resourceVersion, and one with a wrong type or kind gets 500. The errors for an unknown paramKind and for a binding to a missing role have other words.',
  },
  {
    title: 'Checks that only Kubernetes makes',
    topic: 'field selectors',
    reason:
      'A fieldRef in the status of a policy is not parsed, every kind can be selected by metadata.namespace, and ReplicaSets by status.replicas.',
    matches: ({ request, real, responses }) =>
      /fieldRef: .*JSONPath/.test(String(real)) ||
      /^field label not supported.*: metadata\.namespace/.test(responses.real.body?.message) ||
      (request.path.endsWith('/replicasets') &&
        String(responses.real.body?.message).startsWith('"status.replicas" is not')),
  },
];

function equalButForConditionIndexes(...responses: Response[]): boolean {
  const [real, ours] = responses.map((response) =>
    causes(response)
      .map((cause) => cause.replace(/^status\.conditions\[\d+\]/, ''))
      .sort()
      .join(),
  );
  return real === ours;
}
