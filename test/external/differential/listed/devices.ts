/** Recognizes what 1.36 has changed in the kinds of dynamic resource allocation. */
import { causes, type Difference } from '../compare.ts';
import { allPaths, valueAt } from '../request.ts';
import { sentText, sentTree } from '../symptoms.ts';

const group = '/apis/resource.k8s.io/';

/** These make the forms that an error has in both versions equal. */
const rewordings: readonly (readonly [RegExp, string])[] = [
  [/\]\.(name|uid|deviceID): Duplicate.*/, ']: Duplicate'],
  [/\]: Duplicate.*/, ']: Duplicate'],
  [/(attributes|capacity)\[[^\]]*\]: (?=Too long|.*(must not be empty|C identifier|RFC 1123))/, '$1: '],
  [/a fully qualified name must be .* slash/, 'must include a domain'],
  [/: .*: (the \w+ must not be empty|exactly one value must be specified|must be an allocated device).*/, ': $1'],
  [/<input>:1:[01]: Syntax error(\n \| \n \| \^)? /, 'empty '],
];

/** Errors that only one version has: about empty names, constraints without attributes, and tolerations of results. */
const ofOneVersion =
  /\.driver: Invalid value: ""|: name required|(attributes|capacity|matchAttribute): Invalid value: "": a (valid C|fully)|constraints\[\d+\](\.matchAttribute)?: Required|results\[\d+\]\.tolerations/;

export function isRewordedDeviceError({ request, place, real, ours, responses }: Difference): boolean {
  if (!request.path.startsWith(group) || place !== 'cause') return false;
  const reworded = (cause: string): string => rewordings.reduce((text, [from, to]) => text.replace(from, to), cause);
  const others = causes(real === undefined ? responses.real : responses.ours);
  if (ofOneVersion.test(real ?? ours) || others.map(reworded).includes(reworded(real ?? ours))) return true;
  // Version 1.36 looks no further into a changed spec of a claim, and into a request with both forms.
  const isFinal = (cause: string): boolean =>
    (request.path.includes('/resourceclaims/') && /^spec: .*immutable/.test(cause)) ||
    cause.includes('multiple fields');
  const isAround = (cause: string): boolean => String(real).startsWith(`${cause.split(': ')[0]}.`);
  return others.some((cause) => isFinal(cause) && isAround(cause));
}

const keptField = /requests\W.*\.tolerations|\.distinctAttribute/;
const droppedLate =
  /"(sharedCounters|consumesCounters|taints|bind[si]\w+|perDevice\w+|allowMultiple\w+|requestPolicy|allNodes|nodeSelector)"|"devices":\[.*"nodeName".*\]/;

export function isAboutGatedDeviceField({ request, place, real, ours }: Difference): boolean {
  if (!request.path.startsWith(group)) return false;
  const field = place === 'cause' ? (real ?? ours).split(': ')[0] : place;
  if (keptField.test(field)) return ours === undefined;
  if (place === 'cause' && field === 'spec' && ours === undefined) {
    const sent = sentTree(request);
    return allPaths(sent).some(
      (path) => keptField.test(path.join('.')) && JSON.stringify(valueAt(sent, path)) !== '[]',
    );
  }
  if (/^(\.metadata\.generation|isChanged)$/.test(place))
    return request.path.includes('/resourceslices/') && droppedLate.test(sentText(request));
  return /status\.(f:)?devices/.test(field) && sentText(request).includes('"shareID"');
}
