/** Validates the fields of pods for Windows nodes. Models kubernetes pkg/apis/core/validation validateWindows*. */
import { at, child, type FieldError, invalid } from '../../api/field-error.ts';
import { checkSubdomain } from '../../api/names.ts';
import { checkedName } from '../field-checks.ts';
import type { WindowsOptions } from './security-types.ts';
import type { PodSpec } from './types.ts';

const credentialKibibytesMax = 64;
const domainLengthLimit = 256;
const userLengthMax = 104;
const netBiosName = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;
const domainLabel = '[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?';
const domainName = new RegExp(`^${domainLabel}(?:\\.${domainLabel})*$`);
const forbiddenCharacters = '"/\\:;|=,+*?<>@[]';

export function validateWindowsOptions(options: WindowsOptions, path: string): FieldError[] {
  const { gmsaCredentialSpecName: name, gmsaCredentialSpec: credentials, runAsUserName: user } = options;
  const fieldPath = child(path, 'gmsaCredentialSpec');
  const errors = name === undefined ? [] : checkedName(child(path, 'gmsaCredentialSpecName'), name, checkSubdomain);
  if (credentials === '') errors.push(invalid(fieldPath, '', 'gmsaCredentialSpec cannot be an empty string'));
  if (credentials !== undefined && credentials.length > credentialKibibytesMax * 1024) {
    errors.push(invalid(fieldPath, credentials, `gmsaCredentialSpec size must be under ${credentialKibibytesMax} KiB`));
  }
  if (user === undefined) return errors;
  return errors.concat(checkUser(user).map((detail) => invalid(child(path, 'runAsUserName'), user, detail)));
}

/** Checks the name of a Windows user, which can have a domain: `DOMAIN\user`. */
function checkUser(name: string): readonly string[] {
  if (name === '') return ['runAsUserName cannot be an empty string'];
  if (/\p{Cc}/u.test(name)) return ['runAsUserName cannot contain control characters'];
  const parts = name.split('\\');
  if (parts.length > 2) return ['runAsUserName cannot contain more than one backslash'];
  const user = parts.at(-1) as string;
  const problems = parts.length === 2 ? checkDomain(parts[0] as string) : [];
  if (user === '') problems.push("runAsUserName's User cannot be empty");
  if (user.length > userLengthMax) {
    problems.push(`runAsUserName's User length must not be longer than ${userLengthMax} characters`);
  }
  if (/^[. ]+$/.test(user)) problems.push("runAsUserName's User cannot contain only periods or spaces");
  if ([...forbiddenCharacters].some((character) => user.includes(character))) {
    problems.push(`runAsUserName's User cannot contain the following characters: ${forbiddenCharacters}`);
  }
  return problems;
}

function checkDomain(domain: string): string[] {
  const problems: string[] = [];
  if (domain.length >= domainLengthLimit) {
    problems.push(`runAsUserName's Domain length must be under ${domainLengthLimit} characters`);
  }
  if (!netBiosName.test(domain) && !domainName.test(domain)) {
    problems.push("runAsUserName's Domain doesn't match the NetBios nor the DNS format");
  }
  return problems;
}

/**
 * Validates HostProcess containers. Either all containers of a pod are HostProcess containers or none is, and they must
 * use the network of the node.
 */
export function validateHostProcesses(spec: PodSpec, path: string): FieldError[] {
  const ofPod = spec.securityContext?.windowsOptions?.hostProcess;
  const errors: FieldError[] = [];
  const replies: boolean[] = [];
  for (const list of ['initContainers', 'containers', 'ephemeralContainers'] as const) {
    for (const [index, { securityContext }] of (spec[list] ?? []).entries()) {
      const own = securityContext?.windowsOptions?.hostProcess;
      replies.push(own ?? ofPod ?? false);
      if (ofPod === undefined || own === undefined || own === ofPod) continue;
      const fieldPath = child(at(child(path, list), index), 'securityContext.windowsOptions.hostProcess');
      const detail = `pod hostProcess value must be identical if both are specified, was ${String(ofPod)}`;
      errors.push(invalid(fieldPath, own, detail));
    }
  }
  if (!replies.includes(true)) return errors;
  if (replies.includes(false)) {
    const detail = 'If pod contains any hostProcess containers then all containers must be HostProcess containers';
    errors.push(invalid(path, '', detail));
  }
  if (spec.hostNetwork !== true) {
    const detail = 'hostNetwork must be true if pod contains any hostProcess containers';
    errors.push(invalid(child(path, 'hostNetwork'), false, detail));
  }
  return errors;
}
