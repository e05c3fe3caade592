/**
 * The rules for creating and changing ClusterTrustBundles. The content of the certificates is not checked.
 * Models kubernetes pkg/apis/certificates/validation ValidateClusterTrustBundle.
 */
import { type FieldError, invalid, tooLong } from '../../api/field-error.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { checkBundleName, checkedSigner } from '../signer-name.ts';

/** ClusterTrustBundle: the certificates of the authorities that a signer stands for. */
interface ClusterTrustBundle extends KubeObject {
  readonly spec?: { readonly signerName?: string; readonly trustBundle?: string };
}

const bundleBytesMax = 1024 * 1024;
const block = /^-----BEGIN ([^\n-]+)-----\r?\n([^-]*)-----END \1-----/gm;

export const clusterTrustBundleStrategy: RestStrategy<ClusterTrustBundle> = {
  needsVersion: true,
  // The rule for the name depends on the signer.
  checkName: () => [],
  fieldLabels: ['spec.signerName'],
  selectableFields: ({ spec }) => ({ 'spec.signerName': spec?.signerName ?? '' }),
  validate({ metadata: { name = '' }, spec: { signerName = '', trustBundle = '' } = {} }) {
    return [
      ...(name === '' ? [] : checkedName('metadata.name', name, (text) => checkBundleName(text, signerName))),
      ...(signerName === '' ? [] : checkedSigner('spec.signerName', signerName)),
      ...validateBundle(trustBundle),
    ];
  },
  validateUpdate: (next, old) =>
    checkedImmutable('spec.signerName', next.spec?.signerName ?? '', old.spec?.signerName ?? ''),
};

function validateBundle(bundle: string): FieldError[] {
  const path = 'spec.trustBundle';
  if (bundle.length > bundleBytesMax) return [tooLong(path, bundleBytesMax)];
  const problem = (detail: string): FieldError => invalid(path, '<value omitted>', detail);
  const blocks = [...bundle.matchAll(block)];
  if (blocks.length === 0) return [problem('at least one trust anchor must be provided')];
  const errors = blocks.flatMap(([, type], index) =>
    type === 'CERTIFICATE' ? [] : [problem(`entry ${index} has bad block type: ${type}`)],
  );
  if (errors.length > 0) return errors;
  const positions = new Map<string, number[]>();
  for (const [index, [, , content = '']] of blocks.entries()) {
    const key = content.replaceAll(/\s/g, '');
    if (positions.get(key)?.push(index) === undefined) positions.set(key, [index]);
  }
  return [...positions.values()]
    .filter((indices) => indices.length > 1)
    .map((indices) => problem(`duplicate trust anchor (indices [${indices.join(' ')}])`));
}
