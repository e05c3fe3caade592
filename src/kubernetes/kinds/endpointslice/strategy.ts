/** The rules for creating and changing EndpointSlices. Models kubernetes pkg/apis/discovery. */
import {
  at,
  child,
  duplicate,
  type FieldError,
  invalid,
  notSupported,
  required,
  tooMany,
} from '../../api/field-error.ts';
import { equalSemantic, type Mutable, setDefault } from '../../api/json/json.ts';
import { checkLabel, checkLabelValue, checkQualifiedName, checkSubdomain, type NameCheck } from '../../api/names.ts';
import { checkedEndpointAddress, checkedLegacyAddress } from '../address-checks.ts';
import type { Features } from '../features/features.ts';
import { checkedChoice, checkedImmutable, checkedName } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { addressFamily } from '../service/validate-addresses.ts';
import type { Endpoint, EndpointPort, EndpointSlice } from './types.ts';

const endpointsMax = 1000;
const addressesMax = 100;
const portsMax = 20_000;
const hintsMax = 8;
const protocols = ['SCTP', 'TCP', 'UDP'];

export const endpointSliceStrategy: RestStrategy<EndpointSlice> = {
  hasGeneration: true,
  countedMetadata: ['labels'],
  setDefaults({ ports }) {
    for (const port of ports ?? []) {
      setDefault(port, 'name', '');
      setDefault(port, 'protocol', 'TCP');
    }
  },
  prepareForCreate: (slice) => dropTopology(slice, null),
  prepareForUpdate: dropTopology,
  validate: validateSlice,
  validateCreate: validateEndpoints,
  validateUpdate: (next, old, features) => [
    ...(equalSemantic(next.endpoints, old.endpoints) ? [] : validateEndpoints(next, features)),
    ...checkedImmutable('addressType', next.addressType, old.addressType),
  ],
};

/** Clients of this version cannot write `deprecatedTopology`. It stays only while the endpoints do not change. */
function dropTopology({ endpoints }: EndpointSlice, old: EndpointSlice | null): void {
  if (!endpoints?.some(({ deprecatedTopology }) => deprecatedTopology !== undefined)) return;
  if (equalSemantic(endpoints, old?.endpoints)) return;
  for (const endpoint of endpoints as readonly Mutable<Endpoint>[]) delete endpoint.deprecatedTopology;
}

function validateSlice({ addressType, ports }: EndpointSlice): FieldError[] {
  return [
    ...(addressType ? checkedChoice('addressType', addressType, ['FQDN', 'IPv4', 'IPv6']) : [required('addressType')]),
    ...validatePorts(ports ?? []),
  ];
}

function validateEndpoints({ addressType, endpoints }: EndpointSlice, features: Features): FieldError[] {
  const list = endpoints ?? [];
  if (list.length > endpointsMax) return [tooMany('endpoints', list.length, endpointsMax)];
  return list.flatMap((endpoint, index) => validateEndpoint(endpoint, addressType, at('endpoints', index), features));
}

function validateEndpoint(
  { addresses = [], hostname, nodeName, hints = {} }: Endpoint,
  addressType: EndpointSlice['addressType'],
  fieldPath: string,
  features: Features,
): FieldError[] {
  const errors: FieldError[] = [];
  const path = child(fieldPath, 'addresses');
  if (addresses.length === 0) errors.push(required(path, 'must contain at least 1 address'));
  if (addresses.length > addressesMax) errors.push(tooMany(path, addresses.length, addressesMax));
  for (const [index, address] of addresses.entries()) {
    if (addressType === 'FQDN') errors.push(...validateDomainName(address, at(path, index)));
    if (addressType !== 'IPv4' && addressType !== 'IPv6') continue;
    const malformed = checkedLegacyAddress(at(path, index), address, features);
    errors.push(...malformed);
    if (malformed.length > 0) continue;
    if (addressFamily(address) !== addressType)
      errors.push(invalid(path, address, `must be an ${addressType} address`));
    errors.push(...checkedEndpointAddress(at(path, index), address));
  }
  if (nodeName !== undefined) errors.push(...checkedName(child(fieldPath, 'nodeName'), nodeName, checkSubdomain));
  if (hostname !== undefined) errors.push(...checkedName(child(fieldPath, 'hostname'), hostname, checkLabel));
  return errors.concat(
    validateHints(hints.forZones ?? [], child(fieldPath, 'hints.forZones'), checkLabelValue),
    validateHints(hints.forNodes ?? [], child(fieldPath, 'hints.forNodes'), checkSubdomain),
  );
}

/** Models apimachinery IsFullyQualifiedDomainName. */
function validateDomainName(address: string, path: string): FieldError[] {
  if (address === '') return [required(path)];
  const name = address.replace(/\.$/, '');
  const labels = name.split('.');
  const problems = [
    checkSubdomain(name),
    labels.length < 2 ? ['should be a domain with at least two segments separated by dots'] : [],
  ].find((each) => each.length > 0);
  if (problems !== undefined) return [invalid(path, name, problems.join(','))];
  const wrong = labels.find((label) => checkLabel(label).length > 0);
  return wrong === undefined ? [] : [invalid(path, wrong, checkLabel(wrong).join(','))];
}

function validateHints(hints: readonly { readonly name: string }[], path: string, check: NameCheck): FieldError[] {
  if (hints.length > hintsMax) return [tooMany(path, hints.length, hintsMax)];
  return hints.flatMap(({ name }, index) => {
    const fieldPath = child(at(path, index), 'name');
    const isRepeated = hints.slice(0, index).some((other) => other.name === name);
    return [...(isRepeated ? [duplicate(fieldPath, name)] : []), ...checkedName(fieldPath, name, check)];
  });
}

function validatePorts(ports: readonly EndpointPort[]): FieldError[] {
  if (ports.length > portsMax) return [tooMany('ports', ports.length, portsMax)];
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [index, { name = '', protocol = 'TCP', appProtocol }] of ports.entries()) {
    const path = at('ports', index);
    if (name !== '') errors.push(...checkedName(child(path, 'name'), name, checkLabel));
    if (names.has(name)) errors.push(duplicate(child(path, 'name'), name));
    names.add(name);
    if (!protocols.includes(protocol)) errors.push(notSupported(child(path, 'protocol'), protocol, protocols));
    if (appProtocol !== undefined) {
      errors.push(...checkedName(child(path, 'appProtocol'), appProtocol, checkQualifiedName));
    }
  }
  return errors;
}
