/** Validates the address of a webhook. Models apiserver pkg/util/webhook/validation.go. */
import { child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { checkPortNumber, checkSubdomain } from '../../api/names.ts';
import type { WebhookClientConfig, WebhookServiceReference } from './types.ts';
import { problemOfUrl } from './url-problem.ts';

const form = '; desired format: https://host[/path]';

export function validateClientConfig({ url, service }: WebhookClientConfig, path: string): FieldError[] {
  if (url === undefined && service !== undefined) return validateService(service, child(path, 'service'));
  if (url !== undefined && service === undefined) return validateUrl(url, child(path, 'url'));
  return [required(path, 'exactly one of url or service is required')];
}

/** The parts of a URL, as url.Parse in Go finds them. */
const urlForm =
  /^(?:(?<scheme>[a-z][a-z\d+.-]*):)?(?:\/\/(?:(?<user>[^/?#@]*)@)?(?<host>[^/?#]*))?[^?#]*(?:\?(?<query>[^#]*))?(?:#(?<fragment>.*))?$/is;

function validateUrl(url: string, path: string): FieldError[] {
  const problem = problemOfUrl(url);
  if (problem !== undefined) return [required(path, `url must be a valid URL: ${problem}${form}`)];
  const { scheme = '', user, host = '', query = '', fragment = '' } = urlForm.exec(url)?.groups ?? {};
  const errors: FieldError[] = [];
  if (scheme.toLowerCase() !== 'https')
    errors.push(invalid(path, scheme, `'https' is the only allowed URL scheme${form}`));
  if (host === '') errors.push(invalid(path, host, `host must be specified${form}`));
  if (user !== undefined) errors.push(invalid(path, user, 'user information is not permitted in the URL'));
  if (fragment !== '') errors.push(invalid(path, fragment, 'fragments are not permitted in the URL'));
  if (query !== '') errors.push(invalid(path, query, 'query parameters are not permitted in the URL'));
  return errors;
}

function validateService(
  { name, namespace, path = '', port = 443 }: WebhookServiceReference,
  fieldPath: string,
): FieldError[] {
  const errors: FieldError[] = [];
  if (name === '') errors.push(required(child(fieldPath, 'name')));
  if (namespace === '') errors.push(required(child(fieldPath, 'namespace')));
  const problems = checkPortNumber(port);
  if (problems.length > 0)
    errors.push(invalid(child(fieldPath, 'port'), port, `port is not valid: ${problems.join(', ')}`));
  return [...errors, ...pathProblems(path).map((problem) => invalid(child(fieldPath, 'path'), path, problem))];
}

function pathProblems(path: string): readonly string[] {
  if (path === '' || path === '/') return [];
  if (path === '//') return ['segment[0] may not be empty'];
  const segments = path.slice(1).replace(/\/$/, '').split('/');
  const problems = segments.flatMap((segment, index) =>
    segment === ''
      ? [`segment[${index}] may not be empty`]
      : checkSubdomain(segment).map((problem) => `segment[${index}]: ${problem}`),
  );
  return path.startsWith('/') ? problems : ["must start with a '/'", ...problems];
}
