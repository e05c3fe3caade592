/**
 * The admission rules of our stand-in for `agnhost webhook`, the test webhook of Kubernetes' e2e suite. The URL path of
 * an AdmissionReview, such as `/always-deny`, selects the rule. Models test/images/agnhost/webhook.
 */

export interface AdmissionRequest {
  readonly uid: string;
  readonly operation: string;
  readonly name?: string;
  readonly subResource?: string;
  readonly resource: { readonly group: string; readonly version: string; readonly resource: string };
  readonly object?: AdmittedObject | null;
  readonly oldObject?: AdmittedObject | null;
}

/** The fields of an object that the rules use. */
interface AdmittedObject {
  readonly metadata?: { readonly name?: string; readonly labels?: Readonly<Record<string, string>> };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: Readonly<Record<'containers' | 'initContainers', readonly { readonly name: string }[] | undefined>>;
  readonly stdin?: boolean;
  readonly container?: string;
}

interface Change {
  readonly op: 'add' | 'replace';
  readonly path: string;
  readonly value: unknown;
}

export type AdmissionDecision =
  | { readonly isAllowed: true; readonly changes?: readonly Change[] }
  | { readonly isAllowed: false; readonly message?: string; readonly reason?: string; readonly code?: number }
  /** The request gets no response. */
  | 'silence';

/** `sidecar` is the image that is added to pods. */
export type Rule = (request: AdmissionRequest, sidecar: string) => AdmissionDecision;

const allowed: AdmissionDecision = { isAllowed: true };
const mark = 'webhook-e2e-test';
const unwanted = 'webhook-disallow';

function kindOf({ resource: { group, version, resource } }: AdmissionRequest): string {
  return `${group}/${version}/${resource}`;
}

/** Returns a rule that only accepts objects of one kind. */
function ruleFor(kind: string, rule: Rule): Rule {
  return (request, sidecar) =>
    kindOf(request) === kind ? rule(request, sidecar) : { isAllowed: false, message: `expect resource to be ${kind}` };
}

function addLabel({ object }: AdmissionRequest): AdmissionDecision {
  const labels = object?.metadata?.labels ?? {};
  const value = labels['added-label'];
  if (value === 'yes') return allowed;
  const change: Change =
    Object.keys(labels).length === 0
      ? { op: 'add', path: '/metadata/labels', value: { 'added-label': 'yes' } }
      : { op: value === undefined ? 'add' : 'replace', path: '/metadata/labels/added-label', value: 'yes' };
  return { isAllowed: true, changes: [change] };
}

function admitPod({ object }: AdmissionRequest): AdmissionDecision {
  const label = object?.metadata?.labels?.[mark];
  if (label === 'wait-forever') return 'silence';
  const problems = [
    ...(label === unwanted ? ['the pod contains unwanted label;'] : []),
    ...(object?.spec?.containers ?? []).flatMap(({ name }) =>
      name.includes(unwanted) ? ['the pod contains unwanted container name;'] : [],
    ),
  ];
  return problems.length === 0 ? allowed : { isAllowed: false, message: problems.join(' ') };
}

function admitAttachment({ name, subResource, object }: AdmissionRequest): AdmissionDecision {
  const isRefused =
    name === 'to-be-attached-pod' &&
    subResource === 'attach' &&
    object?.stdin === true &&
    object.container === 'container1';
  return isRefused ? { isAllowed: false, message: "attaching to pod 'to-be-attached-pod' is not allowed" } : allowed;
}

function addInitContainer({ object }: AdmissionRequest): AdmissionDecision {
  const name = 'webhook-added-init-container';
  const isThere = (object?.spec?.initContainers ?? []).some((container) => container.name === name);
  if (object?.metadata?.name !== 'webhook-to-be-mutated' || isThere) return allowed;
  const value = [{ image: 'webhook-added-image', name, resources: {} }];
  return { isAllowed: true, changes: [{ op: 'add', path: '/spec/initContainers', value }] };
}

function addSidecar({ object }: AdmissionRequest, image: string): AdmissionDecision {
  if (image === '')
    return { isAllowed: false, message: 'No image specified by the sidecar-image parameter', code: 500 };
  const name = 'webhook-added-sidecar';
  if ((object?.spec?.containers ?? []).some((container) => container.name === name)) return allowed;
  return {
    isAllowed: true,
    changes: [{ op: 'add', path: '/spec/containers/-', value: { image, name, resources: {} } }],
  };
}

/**
 * Refuses objects that their data marks as unwanted. `refused` and `kept` are the reasons for creations and deletions.
 */
function admitData(refused: string, kept: string): Rule {
  return ({ operation, object, oldObject }) => {
    const value = (operation === 'DELETE' ? oldObject : object)?.data?.[mark];
    if (value === unwanted && (operation === 'CREATE' || operation === 'UPDATE'))
      return { isAllowed: false, reason: refused };
    return value === 'webhook-nondeletable' && operation === 'DELETE' ? { isAllowed: false, reason: kept } : allowed;
  };
}

/** Adds the mark of the next stage to the data, for tests with several webhooks. */
function changeData({ object }: AdmissionRequest): AdmissionDecision {
  const data = object?.data ?? {};
  const stage = data['mutation-stage-1'] === 'yes' ? 2 : data['mutation-start'] === 'yes' ? 1 : 0;
  return stage === 0
    ? allowed
    : { isAllowed: true, changes: [{ op: 'add', path: `/data/mutation-stage-${stage}`, value: 'yes' }] };
}

const configMaps = '/v1/configmaps';
const pods = '/v1/pods';

export const admissionRules: Readonly<Record<string, Rule>> = {
  '/always-allow-delay-5s': () => allowed,
  '/always-deny': () => ({ isAllowed: false, message: 'this webhook denies all requests' }),
  '/add-label': addLabel,
  '/pods': ruleFor(pods, admitPod),
  '/pods/attach': ruleFor(pods, admitAttachment),
  '/mutating-pods': ruleFor(pods, addInitContainer),
  '/mutating-pods-sidecar': ruleFor(pods, addSidecar),
  '/configmaps': ruleFor(
    configMaps,
    admitData(
      'the configmap contains unwanted key and value',
      'the configmap cannot be deleted because it contains unwanted key and value',
    ),
  ),
  '/mutating-configmaps': ruleFor(configMaps, changeData),
  '/custom-resource': admitData(
    'the custom resource contains unwanted data',
    'the custom resource cannot be deleted because it contains unwanted key and value',
  ),
  '/mutating-custom-resource': changeData,
  '/crd': ({ object }) =>
    object?.metadata?.labels?.[mark] === unwanted
      ? { isAllowed: false, message: 'the crd contains unwanted label' }
      : allowed,
};
