/** The differences in discovery and in the initial objects that stay. */
import type { ListedDifference } from '../listed.ts';

const initialObject =
  /\/(services\/kubernetes|servicecidrs\/kubernetes|ipaddresses\/10\.0\.0\.1|(flowschemas|prioritylevelconfigurations)\/[a-z-]{6,}|clusterroles\/(admin|edit|view))$/;

export const listedAtStart: readonly ListedDifference[] = [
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
];
