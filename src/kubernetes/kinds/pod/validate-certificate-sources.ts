/**
 * Validates the sources `clusterTrustBundle` and `podCertificate` of projected volumes, which only exist with their
 * feature gates. Models kubernetes pkg/apis/core/validation validateProjectionSources.
 */
import { at, child, type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import { validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { checkBundleName, checkedSigner } from '../signer-name.ts';
import { checkedFile } from './validate-volumes.ts';
import type { PodCertificateProjection, TrustBundleProjection, Volume } from './volume-types.ts';

const keyTypes = ['RSA3072', 'RSA4096', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'ED25519'];
const fileFields = ['credentialBundlePath', 'keyPath', 'certificateChainPath'] as const;
const hourSeconds = 3600;
const daySeconds = 24 * hourSeconds;

export function validateCertificateSources(volumes: readonly Volume[], path: string): FieldError[] {
  return volumes.flatMap(({ projected }, volumeIndex) =>
    (projected?.sources ?? []).flatMap(({ clusterTrustBundle: bundle, podCertificate: certificate }, index) => {
      if (bundle === undefined && certificate === undefined) return [];
      const fieldPath = at(child(at(path, volumeIndex), 'projected.sources'), index);
      return [
        ...(bundle === undefined ? [] : validateBundle(bundle, child(fieldPath, 'clusterTrustBundle'))),
        ...(certificate === undefined ? [] : validateCertificate(certificate, child(fieldPath, 'podCertificate'))),
      ];
    }),
  );
}

function validateBundle(bundle: TrustBundleProjection, path: string): FieldError[] {
  return [...validateChoice(bundle, path), ...checkedFile(child(path, 'path'), bundle.path)];
}

/** A source names one bundle, or selects among the bundles of a signer. */
function validateChoice(bundle: TrustBundleProjection, path: string): FieldError[] {
  const { name, signerName, labelSelector } = bundle;
  const selectorPath = child(path, 'labelSelector');
  if (signerName !== undefined) {
    if (name !== undefined) return [invalid(path, bundle, 'only one of name and signerName may be used')];
    const fieldPath = child(path, 'signerName');
    return [
      ...(signerName === '' ? [required(fieldPath, 'must be a valid signer name')] : []),
      ...checkedSigner(fieldPath, signerName),
      ...validateLabelSelector(labelSelector ?? {}, selectorPath),
    ];
  }
  if (name === undefined) return [required(path, 'either name or signerName must be specified')];
  const fieldPath = child(path, 'name');
  const errors = name === '' ? [required(fieldPath, 'must be a valid object name')] : [];
  for (const problem of checkBundleName(name, name.split(':').slice(0, -1).join('/'))) {
    errors.push(invalid(fieldPath, name, `not a valid clustertrustbundlename: ${problem}`));
  }
  if (labelSelector === undefined) return errors;
  return [...errors, invalid(selectorPath, labelSelector, 'labelSelector must be unset if name is specified')];
}

function validateCertificate(certificate: PodCertificateProjection, path: string): FieldError[] {
  const { signerName = '', keyType = '', maxExpirationSeconds: seconds = hourSeconds } = certificate;
  const errors = checkedSigner(child(path, 'signerName'), signerName);
  if (!keyTypes.includes(keyType)) errors.push(notSupported(child(path, 'keyType'), keyType, keyTypes));
  const secondsMax = /^([^/]*\.)?kubernetes\.io(\/|$)/.test(signerName) ? daySeconds : 91 * daySeconds;
  if (seconds < hourSeconds || seconds > secondsMax) {
    const bound = seconds < hourSeconds ? `>= ${hourSeconds}` : `<= ${secondsMax}`;
    const detail = `if provided, maxExpirationSeconds must be ${bound}`;
    errors.push(invalid(child(path, 'maxExpirationSeconds'), seconds, detail));
  }
  const files = fileFields.filter((name) => (certificate[name] ?? '') !== '');
  if (files.length === 0) {
    errors.push(required(path, 'specify at least one of credentialBundlePath, keyPath, and certificateChainPath'));
  }
  return errors.concat(files.flatMap((name) => checkedFile(child(path, name), certificate[name])));
}
