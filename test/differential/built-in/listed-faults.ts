/** Differences that stay because kube-apiserver 1.34 has a fault there, or because a later release has changed it. */
import type { ListedDifference } from '../listed.ts';

export const listedFaults: readonly ListedDifference[] = [
  {
    title: 'Faults of kube-apiserver',
    reason:
      'It panics at some strategic merge patches, answers 500 for a repeated node port, loses node ports until it repairs them, and gives IPAddresses a cell without a column.',
    matches: ({ request, place, real, responses }) =>
      responses.real.code === 0 ||
      /^duplicate nodePort/.test(responses.real.body?.message) ||
      /^spec\.\S*[nN]odePort: .*provided port is already allocated/.test(String(real)) ||
      (request.path.includes('/ipaddresses') && place.endsWith('.cells[2]')),
  },
  {
    title: 'The status of ServiceCIDRs',
    reason: 'As in 1.36, its writer owns no other fields, whichever version is emulated.',
    matches: ({ request, place, responses: { real } }) =>
      /\/servicecidrs\/.*\/status$/.test(request.path) && (place.includes('.managedFields') || real.code === 409),
  },
];
