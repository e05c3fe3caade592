/** Differences that stay for the kinds that register webhooks, policies, APIs and flows. */
import type { ListedDifference } from '../listed.ts';

export const registrationDifferences: readonly ListedDifference[] = [
  {
    title: 'The Service of a webhook',
    reason:
      'If its name is missing, Kubernetes asks for its namespace, and the other way round. Here the error is right.',
    matches: ({ real, ours }) =>
      /^webhooks\[\d+\]\.clientConfig\.service\.name(space)?: Required/.test(String(real ?? ours)),
  },
  {
    title: 'Empty lists in admission configurations',
    reason: 'Kubernetes counts a new generation if an absent list is sent as an empty one, although nothing is stored.',
    matches: ({ request, place, real, ours }) =>
      request.path.includes('/admissionregistration.') && place === '.metadata.generation' && real === ours + 1,
  },
  {
    title: 'The status of APIServices and FlowSchemas',
    reason:
      'Each server writes the condition Available in the background, at its own moment, and here without a manager. FlowSchemas have no effect, and never get the condition Dangling.',
    matches: ({ request, place, responses: { real, ours } }) =>
      /\/(apiservices|flowschemas)\b/.test(request.path) &&
      ((/\.status\b|\.managedFields|\.cells\[(2|5)\]|^\.message/.test(place) &&
        !(place === '.message' && real.code !== 409)) ||
        [real, ours].some(({ body }) =>
          /has been modified|merge key: type|conflicts? with "(kube-apiserver|api-priority)/.test(body?.message),
        )),
  },
  {
    title: 'The status of CertificateSigningRequests',
    reason: 'Its writer owns the fields that it sends. In Kubernetes, it also owns the times that the server adds.',
    matches: ({ request, place }) =>
      request.path.includes('/certificatesigningrequests') &&
      /\/(status|approval)$/.test(request.path) &&
      place.includes('.managedFields'),
  },
  {
    title: 'Checks that only Kubernetes makes',
    reason: 'A fieldRef in the status of a policy is not parsed, and every kind can be selected by metadata.namespace.',
    matches: ({ real }) =>
      /fieldRef: .*JSONPath|^400 field label not supported: metadata\.namespace/.test(String(real)),
  },
  {
    title: 'The metadata of Events',
    reason: 'Kubernetes reports errors in the metadata of an Event only if it has no others. Here all come at once.',
    matches: ({ request, real, ours, responses }) =>
      /\/events\b/.test(request.path) &&
      responses.real.code === 422 &&
      real === undefined &&
      String(ours).startsWith('metadata.'),
  },
  {
    title: 'Keys in storage errors',
    reason: 'The error about a wrong uid names the key of the object, which has the API group here.',
    rewrites: [[/(Code: 4, Key: )[^,]+/g, '$1<key>']],
  },
];
