/** The rules for creating and changing Services. Models kubernetes pkg/registry/core/service/strategy.go. */
import { equalSemantic, type Mutable } from '../../api/json/json.ts';
import { checkDns1035Label, checkLabel } from '../../api/names.ts';
import type { Features } from '../features/features.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { setServiceDefaults } from './defaults.ts';
import { canHaveNodePorts, isBalanced, isReachedFromOutside, needsAddress, needsHealthPort } from './needs.ts';
import type { Service, ServicePort, ServiceSpec } from './types.ts';
import { validateService, validateServiceStatus, validateServiceUpdate } from './validate.ts';

export const serviceStrategy: RestStrategy<Service> = {
  allowsCreateOnUpdate: true,
  setStatusDefaults: setServiceDefaults,
  checkName: checkServiceName,
  fieldLabels: ['spec.clusterIP', 'spec.type'],
  selectableFields: ({ spec }) => ({ 'spec.clusterIP': spec.clusterIP ?? '', 'spec.type': spec.type ?? '' }),
  setDefaults: setServiceDefaults,
  prepareForCreate(service) {
    (service as Mutable<Service>).status = { loadBalancer: {} };
    dropIdlePolicy(service.spec);
  },
  prepareForUpdate(service, old) {
    dropWhatTypeForbids(service, old);
    dropIdlePolicy(service.spec);
    if (!isBalanced(service.spec)) (service as Mutable<Service>).status = { ...service.status, loadBalancer: {} };
  },
  validate: validateService,
  validateUpdate: validateServiceUpdate,
  validateStatusUpdate: (service, _old, _write, features) => validateServiceStatus(service, features),
};

/** Before RelaxedServiceNameValidation, the name of a Service must begin with a letter. */
export function checkServiceName(name: string, features: Features): readonly string[] {
  return features.isEnabled('RelaxedServiceNameValidation') ? checkLabel(name) : checkDns1035Label(name);
}

/** An ExternalName has no traffic. An unknown policy stays, so that the validation reports it. */
function dropIdlePolicy(spec: Mutable<ServiceSpec>): void {
  const isKnown = spec.internalTrafficPolicy === 'Cluster' || spec.internalTrafficPolicy === 'Local';
  if (spec.type === 'ExternalName' && isKnown) delete spec.internalTrafficPolicy;
}

/** The fields that only some Services can have, each with a function that checks whether a Service can have them. */
const conditionalFields: readonly (readonly [readonly (keyof ServiceSpec)[], (spec: ServiceSpec) => boolean])[] = [
  [['clusterIP', 'clusterIPs'], needsAddress],
  [['ipFamilies'], needsAddress],
  [['ipFamilyPolicy'], needsAddress],
  [['healthCheckNodePort'], needsHealthPort],
  [['externalTrafficPolicy'], isReachedFromOutside],
  [['allocateLoadBalancerNodePorts'], isBalanced],
  [['loadBalancerClass'], isBalanced],
];

/**
 * Removes fields that the new type of a Service cannot have. If a client changes only the type, the values for the old
 * type would cause errors. Fields that the client has changed are kept.
 * Models pkg/registry/core/service/strategy.go dropTypeDependentFields.
 */
function dropWhatTypeForbids({ spec }: Service, { spec: former }: Service): void {
  for (const [names, mayHave] of conditionalFields) {
    if (!mayHave(former) || mayHave(spec) || !names.every((name) => equalSemantic(spec[name], former[name]))) continue;
    for (const name of names) delete (spec as Mutable<ServiceSpec>)[name];
  }
  if (!canHaveNodePorts(former) || canHaveNodePorts(spec)) return;
  const isFormer = new Set((former.ports ?? []).map(({ nodePort }) => nodePort));
  const ports = (spec.ports ?? []) as Mutable<ServicePort>[];
  if (ports.every(({ nodePort }) => nodePort === undefined || isFormer.has(nodePort))) {
    for (const port of ports) delete port.nodePort;
  }
}
