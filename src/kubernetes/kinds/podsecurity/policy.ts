/**
 * Reads the Pod Security Standards of a namespace from its labels. Models k8s.io/pod-security-admission api/helpers.go.
 */
import { at, type FieldError, invalid } from '../../api/field-error.ts';
import type { StringMap } from '../../api/object-meta.ts';
import { labelOf } from '../../api/selectors/label-selector.ts';

/** From the least to the most restrictive. */
export const securityLevels = ['privileged', 'baseline', 'restricted'] as const;
type SecurityLevel = (typeof securityLevels)[number];

export interface SecurityStandard {
  readonly level: SecurityLevel;
  /** The minor version of Kubernetes whose checks apply. Infinity means the latest. */
  readonly version: number;
}

export interface SecurityPolicy {
  readonly enforce: SecurityStandard;
  readonly audit: SecurityStandard;
  readonly warn: SecurityStandard;
}

export const securityPrefix = 'pod-security.kubernetes.io/';
const privileged: SecurityStandard = { level: 'privileged', version: Number.POSITIVE_INFINITY };

/**
 * Returns the policy of a namespace, and the errors in its labels. An invalid level is enforced as the most restrictive
 * one, but not used for audits and warnings. An invalid version means the latest.
 */
export function securityPolicyOf(labels: StringMap): {
  readonly policy: SecurityPolicy;
  readonly errors: readonly FieldError[];
} {
  const errors: FieldError[] = [];
  const read = (mode: keyof SecurityPolicy, otherwise: SecurityLevel): SecurityStandard => {
    const level = labelOf(labels, securityPrefix + mode);
    const isLevel = level === undefined || securityLevels.includes(level as SecurityLevel);
    if (!isLevel) errors.push(labelError(mode, level, `must be one of ${securityLevels.join(', ')}`));
    const text = labelOf(labels, `${securityPrefix}${mode}-version`);
    const version = versionOf(text);
    if (version === undefined) errors.push(labelError(`${mode}-version`, text, 'must be "latest" or "v1.x"'));
    const own = isLevel ? ((level ?? privileged.level) as SecurityLevel) : otherwise;
    return { level: own, version: version ?? privileged.version };
  };
  const enforce = read('enforce', 'restricted');
  const audit = read('audit', 'privileged');
  const warn = read('warn', 'privileged');
  return { policy: { enforce, audit, warn: warningOf(labels, enforce, warn) }, errors };
}

/** Returns the standard for warnings. Unless the labels set one, workloads get warnings for the enforced standard. */
function warningOf(labels: StringMap, enforce: SecurityStandard, warn: SecurityStandard): SecurityStandard {
  const level = labelOf(labels, `${securityPrefix}enforce`);
  const isEnforced = securityLevels.includes(level as SecurityLevel) && level !== 'privileged';
  if (!isEnforced || labelOf(labels, `${securityPrefix}warn`) !== undefined) return warn;
  const hasVersion = labelOf(labels, `${securityPrefix}warn-version`) !== undefined;
  return { level: enforce.level, version: hasVersion ? warn.version : enforce.version };
}

function versionOf(text = 'latest'): number | undefined {
  if (text === 'latest') return privileged.version;
  return /^v1\.(?:0|[1-9]\d*)$/.test(text) ? Number(text.slice('v1.'.length)) : undefined;
}

function labelError(name: string, value: unknown, detail: string): FieldError {
  return invalid(at('metadata.labels', securityPrefix + name), value, detail);
}

/** Formats a standard for messages: `baseline:v1.30`. */
export function formatStandard({ level, version }: SecurityStandard): string {
  return `${level}:${Number.isFinite(version) ? `v1.${version}` : 'latest'}`;
}
