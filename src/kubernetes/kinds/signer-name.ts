/** The names of signers and of their trust bundles. Models kubernetes pkg/apis/core/validation/names.go. */
import { type FieldError, invalid, required, tooLong } from '../api/field-error.ts';
import { checkLabel, checkSubdomain, type NameCheck } from '../api/names.ts';

const domainBytesMax = 253;
const nameBytesMax = 571;

export function checkedSigner(path: string, name = ''): FieldError[] {
  if (name === '') return [required(path)];
  const [domain = '', signer, ...rest] = name.split('/');
  if (signer === undefined || rest.length > 0) {
    return [invalid(path, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")];
  }
  const errors = domain.length > domainBytesMax ? [tooLong(path, domainBytesMax)] : [];
  errors.push(...checkedParts(path, domain, checkLabel));
  if (!domain.includes('.')) {
    errors.push(invalid(path, domain, 'should be a domain with at least two segments separated by dots'));
  }
  errors.push(...checkedParts(path, signer, checkSubdomain));
  return name.length > nameBytesMax ? [...errors, tooLong(path, nameBytesMax)] : errors;
}

/** Only the first wrong part is reported. */
function checkedParts(path: string, text: string, check: NameCheck): FieldError[] {
  const wrong = text.split('.').find((part) => check(part).length > 0);
  if (wrong === undefined) return [];
  return check(wrong).map((problem) => invalid(path, text, `validating label ${JSON.stringify(wrong)}: ${problem}`));
}

/** The name of a bundle begins with the name of its signer, if it has one, in which a colon replaces the slash. */
export function checkBundleName(name: string, signer: string): readonly string[] {
  if (signer === '') {
    if (!name.includes(':')) return checkSubdomain(name);
    return ['ClusterTrustBundle without signer name must not have ":" in its name'];
  }
  const prefix = `${signer.replaceAll('/', ':')}:`;
  if (name.startsWith(prefix)) return checkSubdomain(name.slice(prefix.length));
  return [`ClusterTrustBundle for signerName ${signer} must be named with prefix ${prefix}`];
}
