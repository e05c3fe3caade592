/**
 * Checks names, labels and keys. Each check returns error messages with the texts of Kubernetes, or none for a valid
 * text.
 * Models apimachinery pkg/util/validation/validation.go and apiserver pkg/storage/names/generate.go.
 */
import { isAddressV4, isAddressV6, parseCidr } from '../../base/ip-address.ts';
import type { Random } from '../../base/random.ts';

const label = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
const subdomain = `${label}(\\.${label})*`;
const wildcard = `\\*\\.${subdomain}`;
const searchLabel = '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
const searchDomain = `${searchLabel}(\\.${searchLabel})*`;
const serviceLabel = '[a-z]([-a-z0-9]*[a-z0-9])?';
const qualified = '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]';
const labelValue = `(${qualified})?`;
const configKey = '[-._a-zA-Z0-9]+';
const environmentName = '[ -<>-~]+';
const headerName = '[-A-Za-z0-9]+';
const sysctlSegment = '[a-z0-9]([-_a-z0-9]*[a-z0-9])?';
const sysctlName = `^(${sysctlSegment}[\\./])*${sysctlSegment}$`;

const labelPattern = whole(label);
const subdomainPattern = whole(subdomain);
const searchDomainPattern = whole(searchDomain);
const wildcardPattern = whole(wildcard);
const dns1035Pattern = whole(serviceLabel);
const qualifiedPattern = whole(qualified);
const labelValuePattern = whole(labelValue);
const configKeyPattern = whole(configKey);
const environmentNamePattern = whole(environmentName);
const headerNamePattern = whole(headerName);
const sysctlPattern = new RegExp(sysctlName);

const identityMax = 2 ** 31 - 1;
const labelBytesMax = 63;
const subdomainBytesMax = 253;
const generatedSuffixLength = 5;
const generatedBaseBytesMax = labelBytesMax - generatedSuffixLength;
/** Without vowels, and without 0, 1 and 3, so that suffixes do not form words. */
const suffixAlphabet = 'bcdfghjklmnpqrstvwxz2456789';

const labelProblem = regexProblem(
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character",
  label,
  ['my-name', '123-abc'],
);
const subdomainProblem = regexProblem(
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character",
  subdomain,
  ['example.com'],
);
const searchDomainProblem = regexProblem(
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character",
  searchDomain,
  ['example.com'],
);
const dns1035Problem = regexProblem(
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character",
  serviceLabel,
  ['my-name', 'abc-123'],
);
const qualifiedProblem = regexProblem(
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
  qualified,
  ['MyName', 'my.name', '123-abc'],
);
const labelValueProblem = regexProblem(
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
  labelValue,
  ['MyValue', 'my_value', '12345'],
);
const wildcardProblem = regexProblem(
  "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric " +
    "characters, '-' or '.' and end with an alphanumeric character",
  wildcard,
  ['*.example.com'],
);
const configKeyProblem = regexProblem(
  "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
  configKey,
  ['key.name', 'KEY_NAME', 'key-name'],
);
const headerNameProblem = regexProblem(
  "a valid HTTP header must consist of alphanumeric characters or '-'",
  headerName,
  ['X-Header-Name'],
);

/** Returns error messages, or none for a valid text. */
export type NameCheck = (text: string) => readonly string[];

/** Checks an RFC 1123 label: the names of namespaces, containers and Service ports. */
export function checkLabel(text: string): readonly string[] {
  const hasOnlyDots = text.includes('.') && subdomainPattern.test(text);
  return checkPattern(text, labelBytesMax, labelPattern, hasOnlyDots ? 'must not contain dots' : labelProblem);
}

/** Checks a domain of a DNS search list, whose labels can also have underscores. */
export function checkSearchDomain(text: string): readonly string[] {
  return checkPattern(text, subdomainBytesMax, searchDomainPattern, searchDomainProblem);
}

/** Checks the start of a name. A final dash is valid there, because more characters follow it. */
export function checkPrefix(text: string, check: NameCheck): readonly string[] {
  return check(text.length > 1 && text.endsWith('-') ? `${text.slice(0, -2)}a` : text);
}

/** Checks an RFC 1123 subdomain: the names of most objects. */
export function checkSubdomain(text: string): readonly string[] {
  return checkPattern(text, subdomainBytesMax, subdomainPattern, subdomainProblem);
}

/** Checks a subdomain whose first label is a star. */
export function checkWildcard(text: string): readonly string[] {
  return checkPattern(text, subdomainBytesMax, wildcardPattern, wildcardProblem);
}

/** Checks an RFC 1035 label, which begins with a letter. */
export function checkDns1035Label(text: string): readonly string[] {
  return checkPattern(text, labelBytesMax, dns1035Pattern, dns1035Problem);
}

/** Checks a name with an optional domain prefix: keys of labels and annotations, finalizers, resources. */
export function checkQualifiedName(text: string): readonly string[] {
  const parts = text.split('/');
  if (parts.length > 2) {
    return [
      `a qualified name ${qualifiedProblem} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];
  }
  const problems: string[] = [];
  if (parts.length === 2) {
    const prefix = parts[0] as string;
    const found = prefix === '' ? ['must be non-empty'] : checkSubdomain(prefix);
    problems.push(...found.map((problem) => `prefix part ${problem}`));
  }
  const name = parts.at(-1) as string;
  if (name === '') problems.push('name part must be non-empty');
  else if (name.length > labelBytesMax) problems.push(`name part ${tooLongProblem(labelBytesMax)}`);
  if (!qualifiedPattern.test(name)) problems.push(`name part ${qualifiedProblem}`);
  return problems;
}

/** Checks the value of a label, which can be empty. */
export function checkLabelValue(text: string): readonly string[] {
  return checkPattern(text, labelBytesMax, labelValuePattern, labelValueProblem);
}

/** Checks a key of a ConfigMap or Secret. */
export function checkConfigKey(text: string): readonly string[] {
  const problems = [...checkPattern(text, subdomainBytesMax, configKeyPattern, configKeyProblem)];
  if (text === '.') problems.push("must not be '.'");
  else if (text === '..') problems.push("must not be '..'");
  else if (text.startsWith('..')) problems.push("must not start with '..'");
  return problems;
}

/** Checks the name of an environment variable by the relaxed rules of Kubernetes 1.30 and later. */
export function checkEnvironmentName(text: string): readonly string[] {
  if (text === '') return ['environment variable name must be non-empty'];
  if (environmentNamePattern.test(text)) return [];
  return ["a valid environment variable name must consist only of printable ASCII characters other than '='"];
}

/** Checks the name of an HTTP header. */
export function checkHeaderName(text: string): readonly string[] {
  return checkPattern(text, Number.MAX_SAFE_INTEGER, headerNamePattern, headerNameProblem);
}

/** Checks the name of a sysctl, with dots or slashes. */
export function checkSysctlName(text: string): readonly string[] {
  const isShort = text.length <= subdomainBytesMax;
  if (isShort && sysctlPattern.test(text)) return [];
  return [`must have at most ${subdomainBytesMax} characters and match regex ${sysctlName}`];
}

/** Checks a user id or group id. */
export function checkIdentity(value: number): readonly string[] {
  return value >= 0 && value <= identityMax ? [] : [`must be between 0 and ${identityMax}, inclusive`];
}

/** Checks the name of a container port, which has the form of an IANA service name. */
export function checkPortName(text: string): readonly string[] {
  const problems: string[] = [];
  if (text.length > 15) problems.push(tooLongProblem(15));
  if (!/^[-a-z0-9]+$/.test(text)) {
    problems.push('must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)');
  }
  if (!/[a-z]/.test(text)) problems.push('must contain at least one letter (a-z)');
  if (text.includes('--')) problems.push('must not contain consecutive hyphens');
  if (text.startsWith('-') || text.endsWith('-')) problems.push('must not begin or end with a hyphen');
  return problems;
}

export function checkPortNumber(port: number): readonly string[] {
  return Number.isInteger(port) && port >= 1 && port <= 65_535 ? [] : ['must be between 1 and 65535, inclusive'];
}

/** Checks that a string can be one segment of a path: the names of RBAC objects. */
export function checkPathSegment(text: string): readonly string[] {
  return text === '.' || text === '..' ? [`may not be '${text}'`] : checkPathPrefix(text);
}

/** Checks that a string can be the beginning of a segment of a path. */
export function checkPathPrefix(text: string): readonly string[] {
  return ['/', '%'].filter((character) => text.includes(character)).map((found) => `may not contain '${found}'`);
}

/** Checks an IPv4 or IPv6 address. */
export function checkAddress(text: string): readonly string[] {
  return isAddressV4(text) || isAddressV6(text)
    ? []
    : ['must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'];
}

/** Checks a CIDR range: an address and its prefix length. */
export function checkRange(text: string): readonly string[] {
  if (parseCidr(text) !== undefined) return [];
  return ['must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)'];
}

/** Returns a name for generateName: `base`, cut to 58 characters, with five random characters. */
export function generateName(base: string, random: Random): string {
  return base.slice(0, generatedBaseBytesMax) + random.text(generatedSuffixLength, suffixAlphabet);
}

function checkPattern(text: string, bytesMax: number, pattern: RegExp, problem: string): readonly string[] {
  const problems: string[] = [];
  if (text.length > bytesMax) problems.push(tooLongProblem(bytesMax));
  if (!pattern.test(text)) problems.push(problem);
  return problems;
}

function tooLongProblem(bytesMax: number): string {
  return `must be no more than ${bytesMax} bytes`;
}

function regexProblem(message: string, pattern: string, examples: readonly string[]): string {
  const shown = examples.map((example, index) => `${index > 0 ? ' or ' : ''}'${example}', `).join('');
  return `${message} (e.g. ${shown}regex used for validation is '${pattern}')`;
}

function whole(pattern: string): RegExp {
  return new RegExp(`^(?:${pattern})$`);
}
