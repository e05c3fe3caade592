/**
 * The values of `format` in a CustomResourceDefinition's schema that are validated, such as `date-time`. Other formats
 * are only documentation. Models kube-openapi pkg/validation/strfmt and apiextensions-apiserver
 * pkg/apiserver/validation/formats.go.
 */

import { isAddressV4, isAddressV6 } from '../../../base/ip-address.ts';
import { parseTimestamp, timestampSeconds } from '../../../base/time.ts';
import { parseLooseDuration } from '../../api/cel/times.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';

type FormatCheck = (text: string) => boolean;

const matches =
  (pattern: RegExp): FormatCheck =>
  (text) =>
    pattern.test(text);

const uuid = (version: string, variant: string): FormatCheck =>
  matches(new RegExp(`^[\\da-f]{8}-?[\\da-f]{4}-?${version}[\\da-f]{3}-?${variant}[\\da-f]{3}-?[\\da-f]{12}$`, 'i'));

/** By the names without hyphens: `date-time` and `datetime` are the same format. */
const stringFormats: ReadonlyMap<string, FormatCheck> = new Map(
  Object.entries<FormatCheck>({
    bsonobjectid: matches(/^[\da-f]{24}$/i),
    byte: (text) => text.length % 4 === 0 && /^[A-Za-z\d+/]+={0,2}$/.test(text),
    cidr: isCidr,
    creditcard: isCreditCard,
    date: isDate,
    datetime: isDateTime,
    duration: (text) => parseLooseDuration(text) !== undefined,
    email: isEmail,
    hexcolor: matches(/^#?([\da-f]{3}|[\da-f]{6})$/i),
    hostname: isHostname,
    ipv4: (text) => text.includes('.') && addressBits(text) > 0,
    ipv6: isAddressV6,
    isbn: (text) => isIsbn10(text) || isIsbn13(text),
    isbn10: isIsbn10,
    isbn13: isIsbn13,
    k8slongname: (text) => checkSubdomain(text).length === 0,
    k8sshortname: (text) => checkLabel(text).length === 0,
    mac: isMac,
    password: () => true,
    rgbcolor: isRgbColor,
    ssn: matches(/^\d{3}[- ]\d\d[- ]\d{4}$/),
    uri: isRequestUri,
    uuid: uuid('[\\da-f]', '[\\da-f]'),
    uuid3: uuid('3', '[\\da-f]'),
    uuid4: uuid('4', '[89ab]'),
    uuid5: uuid('5', '[89ab]'),
  }),
);

/** Returns whether a format has an effect on values of a type. `type` is undefined if the schema names none. */
export function isKnownFormat(format: string, type: string | undefined): boolean {
  if (type === 'integer') return format === 'int32' || format === 'int64';
  if (type === 'number') return format === 'float' || format === 'double';
  return (type ?? 'string') === 'string' && stringFormats.has(format.replaceAll('-', ''));
}

/** Returns whether `text` has the format. Every text is valid for an unknown format. */
export function hasFormat(text: string, format: string): boolean {
  return stringFormats.get(format.replaceAll('-', ''))?.(text) ?? true;
}

function isDate(text: string): boolean {
  const ms = /^\d{4}-\d\d-\d\d$/.test(text) ? parseTimestamp(`${text}T00:00:00Z`) : undefined;
  return ms !== undefined && timestampSeconds(ms).startsWith(text);
}

function isDateTime(text: string): boolean {
  const [date = '', time = ''] = text.toLowerCase().split('t');
  return isDate(date) && /^([01]\d|2[0-3]):[0-5]\d:[0-5]\d(.\d+)?(z|[+-]\d\d:\d\d)$/.test(time);
}

/** An address of RFC 5322, alone or in angle brackets after a name. */
function isEmail(text: string): boolean {
  const address = /<([^<>]*)>$/.exec(text.trim())?.[1] ?? text.trim();
  const split = address.lastIndexOf('@');
  const isAtoms = (part: string): boolean => part.split('.').every(matches(/^[^\s()<>[\]:;@\\,"]+$/));
  const local = address.slice(0, Math.max(0, split));
  return (isAtoms(local) || /^"[^"]+"$/.test(local)) && isAtoms(address.slice(split + 1));
}

/** A single label can have a hyphen only as its second character. The last of several labels has only letters. */
function isHostname(text: string): boolean {
  const labels = text.split('.');
  const last = labels.pop() ?? '';
  if (text.length > 255 || last.length > 63) return false;
  if (labels.length === 0) return /^[\d\p{S}\p{L}]-?[\d\p{S}\p{L}]*$/u.test(last);
  return /^\p{L}{2,}$/u.test(last) && labels.every(matches(/^(?!-)[-\d\p{S}\p{L}]{1,63}(?<!-)$/u));
}

/** Returns the length of an address, or 0 if it is none. Leading zeros are allowed. */
function addressBits(text: string): number {
  const plain = text.replace(/(?<![\da-f])0+(?=\d)/gi, '');
  return isAddressV4(plain) ? 32 : isAddressV6(plain) ? 128 : 0;
}

function isCidr(text: string): boolean {
  const [address = '', length = '', ...rest] = text.split('/');
  const bits = addressBits(address);
  return rest.length === 0 && bits > 0 && /^\d+$/.test(length) && Number(length) <= bits;
}

function isMac(text: string): boolean {
  const isGrouped = /^[\da-f]{2}([:-])[\da-f]{2}(\1[\da-f]{2})+$|^[\da-f]{4}(\.[\da-f]{4})+$/i.test(text);
  return isGrouped && [12, 16, 40].includes(text.replace(/[:.-]/g, '').length);
}

/** An absolute URI or an absolute path, as in the first line of an HTTP request. */
function isRequestUri(text: string): boolean {
  const [beforeQuery = ''] = text.split('?');
  if (/\p{Cc}/u.test(text) || /%(?![\da-f]{2})/i.test(beforeQuery)) return false;
  const host = /^[a-z][a-z\d+.-]*:\/\/(?:[^/]*@)?([^/]*)/i.exec(beforeQuery)?.[1];
  if (host !== undefined) return /^(\[[^\]]*\]|[^ #\\^`{|}:]*)(:\d*)?$/.test(host);
  return text === '*' || /^(\/|[a-z][a-z\d+.-]*:)/i.test(text);
}

function isRgbColor(text: string): boolean {
  const parts = /^rgb\((.*)\)$/s.exec(text)?.[1]?.split(',') ?? [];
  return parts.length === 3 && parts.every((part) => /^(0|[1-9]\d*)$/.test(part.trim()) && Number(part) < 256);
}

function checksum(digits: string, weigh: (digit: number, index: number) => number): number {
  return [...digits].reduce((sum, digit, index) => sum + weigh(digit === 'X' ? 10 : Number(digit), index), 0);
}

function isIsbn10(text: string): boolean {
  const digits = text.replace(/[\s-]/g, '');
  return /^\d{9}[\dX]$/.test(digits) && checksum(digits, (digit, index) => digit * (index + 1)) % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = text.replace(/[\s-]/g, '');
  return (
    /^\d{13}$/.test(digits) && checksum(digits, (digit, index) => (index % 2 === 0 ? digit : 3 * digit)) % 10 === 0
  );
}

/** The number of a known issuer, with the check digit of Luhn's algorithm. */
function isCreditCard(text: string): boolean {
  const digits = text.replace(/\D/g, '');
  const issuers: Readonly<Record<number, RegExp>> = {
    13: /^4/,
    14: /^3(0[0-5]|[68])/,
    15: /^(3[47]|2131|1800)/,
    16: /^(4|5[1-5]|6011|65|35)/,
  };
  const weigh = (digit: number, index: number): number =>
    (digits.length - index) % 2 === 0 ? 2 * digit - (digit > 4 ? 9 : 0) : digit;
  return issuers[digits.length]?.test(digits) === true && checksum(digits, weigh) % 10 === 0;
}
