/** Generates the query parameters, headers and options of requests. */
import type { Random } from '../../../../src/base/random.ts';
import type { Tree } from '../request.ts';

/** Each parameter has its probability and its values. */
type Choices = Readonly<Record<string, readonly [number, ...Tree[]]>>;

export function choose(random: Random, choices: Choices): Tree {
  const chosen = Object.entries(choices).filter(([, [probability]]) => random.chance(probability));
  return Object.fromEntries(chosen.map(([name, [, ...values]]) => [name, random.pick(values)]));
}

export const writeQuery: Choices = {
  dryRun: [0.08, 'All', 'All', 'All', 'Some'],
  fieldValidation: [0.12, 'Strict', 'Strict', 'Warn', 'Ignore', 'Other'],
  fieldManager: [0.3, 'first', 'first', 'second', 'second', 'second', 'second', '', 'x'.repeat(129)],
  force: [0.005, 'true'],
};

export const applyQuery: Choices = {
  ...writeQuery,
  fieldManager: [0.98, 'first', 'second'],
  force: [0.5, 'true', 'true', 'true', 'false'],
};

const as = (kind: string, version = 'v1'): string => `application/json;as=${kind};g=meta.k8s.io;v=${version}`;

export const acceptHeader: Choices = {
  Accept: [
    0.5,
    as('Table'),
    as('Table'),
    as('Table'),
    as('Table', 'v1beta1'),
    as('PartialObjectMetadata'),
    as('PartialObjectMetadataList'),
    `${as('Other')},application/json`,
    as('Other'),
    'application/yaml',
    'text/html',
    '*/*',
  ],
};

export const getQuery: Choices = {
  includeObject: [0.15, 'None', 'Metadata', 'Object', 'Other'],
  resourceVersion: [0.08, '$resourceVersion', 'x', '-1'],
};

export const selectors: Choices = {
  labelSelector: [
    0.7,
    'app',
    'app=web',
    'app,tier notin (a,b)',
    'app in (web),!other',
    'app=other',
    'app>1',
    'app=(',
    '=a',
  ],
  fieldSelector: [
    0.3,
    'metadata.name=a',
    'metadata.name!=a',
    'metadata.namespace=compared',
    'spec.nodeName=',
    'status.phase=Pending',
    'status.successful=0',
    'status.replicas=0',
    'type=Opaque',
    'reason=Started',
    'other=a',
    'metadata.name',
  ],
};

export const listQuery: Choices = {
  ...getQuery,
  resourceVersionMatch: [0.08, 'NotOlderThan', 'Exact', 'Other'],
  limit: [0.15, '500', '0', '-1', 'x'],
  continue: [0.02, 'x'],
  sendInitialEvents: [0.02, 'true'],
  timeoutSeconds: [0.03, '5', 'x'],
};

export const deleteOptions: Choices = {
  propagationPolicy: [0.4, 'Foreground', 'Background', 'Orphan', 'Orphan', 'Foreground', 'Other'],
  orphanDependents: [0.08, true, false],
  gracePeriodSeconds: [0.3, 0, 1, 600, -1],
  preconditions: [
    0.2,
    { uid: '$uid' },
    { uid: 'other' },
    { resourceVersion: '$resourceVersion' },
    { resourceVersion: '1' },
  ],
  dryRun: [0.1, ['All'], ['All'], ['Some']],
};
