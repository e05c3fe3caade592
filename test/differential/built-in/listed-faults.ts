/** Differences that stay because kube-apiserver 1.34 has a fault there, or because a later release has changed it. */
import type { ListedDifference } from '../listed.ts';

export const listedFaults: readonly ListedDifference[] = [
  {
    title: 'Faults of kube-apiserver',
    reason:
      'It answers 500 for a repeated node port, loses node ports until it repairs them, gives IPAddresses a cell without a column, and creates a Service that does not exist when its status is written.',
    matches: ({ request, place, real, responses }) =>
      String(responses.real.body?.message).startsWith('duplicate nodePort') ||
      /^spec\.\S*[nN]odePort: .*provided port is already allocated/.test(String(real)) ||
      (/\/services\/.*\/status$/.test(request.path) && responses.ours.code === 404) ||
      (request.path.includes('/ipaddresses') && place.endsWith('.cells[2]')),
  },
  {
    title: 'Errors of dynamic resource allocation',
    reason:
      'They are those of 1.36, which rewrote many of them and stops after the first of several related errors. Version 1.34 also keeps some fields whose gates are off.',
    matches: ({ request, place, responses: { real, ours } }) =>
      request.path.startsWith('/apis/resource.k8s.io/') &&
      ((place === 'cause' && real.code === ours.code) ||
        /tolerations|distinctAttribute/.test(JSON.stringify(real.body))),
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
      request.path.includes('/servicecidrs') && (/\.managedFields|\.status\b/.test(place) || real.code === 409),
  },
];
