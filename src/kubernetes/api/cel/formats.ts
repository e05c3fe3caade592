/**
 * The CEL library of named string formats, as in `format.dns1123Label().validate(name)`. Models apiserver
 * pkg/cel/library/format.go.
 */
import { checkDns1035Label, checkLabel, checkLabelValue, checkQualifiedName, checkSubdomain } from '../names.ts';
import type { FunctionTable, Run } from './function-table.ts';
import { parseTime } from './times.ts';
import { urlFunctions } from './urls.ts';
import { OpaqueValue, Optional } from './values.ts';

const type = 'kubernetes.NamedFormat';

type Check = (text: string) => readonly string[];

class Format extends OpaqueValue {
  readonly type = type;
  readonly identity: string;
  readonly check: Check;
  constructor(name: string, check: Check) {
    super();
    this.identity = name;
    this.check = check;
  }
}

/** Returns a check for prefixes. A prefix can end with a dash, because more characters follow. */
function prefix(check: Check): Check {
  return (text) => check(text.replace(/(?<=.)-$/, 'a'));
}

function unless(isGood: (text: string) => boolean, problem: string): Check {
  return (text) => (isGood(text) ? [] : [problem]);
}

const isUrl = urlFunctions['isURL']?.[0]?.[1] as (text: string) => boolean;

const checks: Readonly<Record<string, Check>> = {
  dns1123Label: checkLabel,
  dns1123Subdomain: checkSubdomain,
  dns1035Label: checkDns1035Label,
  qualifiedName: checkQualifiedName,
  dns1123LabelPrefix: prefix(checkLabel),
  dns1123SubdomainPrefix: prefix(checkSubdomain),
  dns1035LabelPrefix: prefix(checkDns1035Label),
  labelValue: checkLabelValue,
  uri: unless(isUrl, 'invalid URI for request'),
  uuid: unless(
    (text) => /^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$/i.test(text),
    'does not match the UUID format',
  ),
  byte: unless(
    (text) => /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text),
    'invalid base64',
  ),
  date: unless(
    (text) => /^\d{4}-\d\d-\d\d$/.test(text) && parseTime(`${text}T00:00:00Z`) !== undefined,
    'invalid date',
  ),
  datetime: unless((text) => parseTime(text) !== undefined, 'invalid datetime'),
};
const formats: ReadonlyMap<string, Format> = new Map(
  Object.entries(checks).map(([name, check]) => [name, new Format(name, check)]),
);

function validate({ check }: Format, text: string): Optional {
  const problems = check(text);
  return new Optional(problems.length === 0 ? undefined : problems);
}

export const formatFunctions: FunctionTable = {
  ...Object.fromEntries(
    [...formats].map(([name, format]): [string, FunctionTable[string]] => [
      `format.${name}`,
      [[`() ${type}`, (() => format) satisfies Run]],
    ]),
  ),
  'format.named': [[`(string) optional_type<${type}>`, (name: string) => new Optional(formats.get(name))]],
  validate: [[`${type}.(string) optional_type<list<string>>`, validate]],
};
