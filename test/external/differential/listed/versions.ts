/** What Threemaster does as 1.36 does, although it emulates 1.34. */

import type { Tree } from '../request.ts';
import { lastState, sentText } from '../symptoms.ts';
import { isAboutGatedDeviceField, isRewordedDeviceError } from './devices.ts';
import type { ListedDifference } from './entry.ts';

const initialObject =
  /\/(services\/kubernetes|servicecidrs\/kubernetes|ipaddresses\/10\.0\.0\.1|(flowschemas|prioritylevelconfigurations)\/[a-z-]{6,}|clusterroles\/(admin|edit|view))$/;

/** How the messages of generated rules begin. */
const ruleMessages = 'failed rule|is not allowed|padded|computed|1 of a';

export const ofVersions: readonly ListedDifference[] = [
  {
    title: 'Resizing',
    topic: 'an emulated older version',
    reason:
      'Version 1.34 refuses it for every container with claims. It lets it add claims, and any resource to a container without requests or limits.',
    matches({ request, real, ours }, earlier) {
      const { containers = [], initContainers = [] } = lastState(request, earlier)?.spec ?? {};
      const all: Tree[] = [...containers, ...initContainers].map(({ resources }) => resources ?? {});
      return (
        (/only cpu and memory resources/.test(real) && all.some(({ claims }) => claims !== undefined)) ||
        (/only cpu and memory resources/.test(ours) &&
          (sentText(request).includes('"claims":') || all.some(({ requests, limits }) => !requests || !limits)))
      );
    },
  },
  {
    title: 'Metadata in a write to the status',
    topic: 'an emulated older version',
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
    topic: 'an emulated older version',
    reason:
      'They are those of 1.36. Errors about repeated items and about the names of attributes have other places and words, and an empty driver, a changed spec and a request with both forms have only one error. Tolerations of results are checked.',
    matches: isRewordedDeviceError,
  },
  {
    title: 'Gated fields of devices',
    topic: 'an emulated older version',
    reason:
      'They are dropped first, as in 1.36. Version 1.34 keeps `distinctAttribute` and tolerations, and counts a generation or matches a status with other fields before it drops them.',
    matches: isAboutGatedDeviceField,
  },
  {
    title: 'Columns of 1.36',
    topic: 'an emulated older version',
    reason: 'ServiceAccounts have no column Secrets. Rows of pods have no conditions.',
    matches: ({ request, place }) =>
      /\.rows\[\d+\]\.conditions$/.test(place) ||
      (request.path.includes('/serviceaccounts') && /\.(cells|columnDefinitions)\[/.test(place)),
  },
  {
    title: 'The status of ServiceCIDRs',
    topic: 'an emulated older version',
    reason: 'As in 1.36, only the subresource changes it, and changes nothing else, whichever version is emulated.',
    matches: ({ request, place, responses: { real } }) =>
      request.path.includes('/servicecidrs') &&
      (/\.managedFields|\.status\b|^isChanged$/.test(place) || real.code === 409),
  },
  {
    title: 'Initial objects',
    topic: 'initial objects',
    reason:
      'The roles of components are those of 1.36, and admin, edit and view have their rules without a controller. Some objects have other field managers. API servers have no Leases. Under envtest, the target port of the Service kubernetes is 443.',
    matches: ({ request: { path }, place }) =>
      (initialObject.test(path) && /\.managedFields|\.targetPort$|^\.rules/.test(place)) ||
      (/roles\/system:(:leader-locking|controller:|kube-scheduler$|node$|node-proxier$)/.test(path) &&
        place.startsWith('.rules')),
  },
  {
    title: 'The wording of 1.36',
    topic: 'an emulated older version',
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
    title: 'Custom kinds follow 1.36',
    topic: 'an emulated older version',
    reason: 'Since 1.35, formats are checked for all types.',
    matches: ({ place, ours, responses }) =>
      (place === 'warning' && /unrecognized format/.test(ours)) ||
      (place === 'cause' &&
        /(Checked|boundary) value must be|must be of type (int32|int64|float|double)/.test(
          JSON.stringify(responses.ours.body),
        )),
  },
];
