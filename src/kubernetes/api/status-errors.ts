/**
 * One constructor and one predicate for each reason of a Status.
 * Models apimachinery pkg/api/errors/errors.go and apiserver pkg/endpoints/handlers/negotiation/errors.go.
 */
import { type FieldError, formatFieldErrors } from './field-error.ts';
import {
  formatGroupKind,
  formatGroupResource,
  type GroupKind,
  type GroupResource,
  type GroupVersionKind,
} from './group-version.ts';
import { quoted } from './json/json.ts';
import {
  reasonOf,
  type Status,
  type StatusCause,
  type StatusDetails,
  StatusError,
  type StatusReason,
} from './status.ts';

export function notFound(resource: GroupResource, name: string): StatusError {
  const message = `${formatGroupResource(resource)} ${quoted(name)} not found`;
  return new StatusError(404, 'NotFound', message, resourceDetails(resource, name));
}

/** For a path that no resource has. */
export function notServed(): StatusError {
  return new StatusError(404, 'NotFound', 'the server could not find the requested resource', {});
}

export function alreadyExists(resource: GroupResource, name: string, isBeingDeleted = false): StatusError {
  const prefix = isBeingDeleted ? 'object is being deleted: ' : '';
  const message = `${prefix}${formatGroupResource(resource)} ${quoted(name)} already exists`;
  return new StatusError(409, 'AlreadyExists', message, resourceDetails(resource, name));
}

/** For a generated name that is taken. Clients can try again. */
export function generateNameConflict(resource: GroupResource, name: string, retryAfterSeconds: number): StatusError {
  const message =
    `${formatGroupResource(resource)} ${quoted(name)} already exists, ` +
    'the server was not able to generate a unique name for the object';
  return new StatusError(409, 'AlreadyExists', message, { ...resourceDetails(resource, name), retryAfterSeconds });
}

const staleObject = 'the object has been modified; please apply your changes to the latest version and try again';

/** `cause` defaults to the message about a changed object (optimistic locking). */
export function conflict(resource: GroupResource, name: string, cause: string = staleObject): StatusError {
  const message = `Operation cannot be fulfilled on ${formatGroupResource(resource)} ${quoted(name)}: ${cause}`;
  return new StatusError(409, 'Conflict', message, resourceDetails(resource, name));
}

/** For server-side apply. `causes` contain the fields and their managers. */
export function applyConflict(causes: readonly StatusCause[], message: string): StatusError {
  return new StatusError(409, 'Conflict', message, { causes });
}

export function invalidObject(kind: GroupKind, name: string, errors: readonly FieldError[]): StatusError {
  const causes = errors.map((error) => ({ reason: error.reason, message: error.body, field: error.field }));
  const subject = `${formatGroupKind(kind)} ${quoted(name)} is invalid`;
  const message = errors.length === 0 ? subject : `${subject}: ${formatFieldErrors(errors)}`;
  const details: StatusDetails = { ...withoutEmpty({ name, group: kind.group, kind: kind.kind }), causes };
  return new StatusError(422, 'Invalid', message, details);
}

/** For a valid patch that cannot be applied to the object. */
export function unprocessablePatch(
  cause: string,
  message = 'the server rejected our request due to an error in our request',
): StatusError {
  return new StatusError(422, 'Invalid', message, { causes: [{ reason: 'UnexpectedServerResponse', message: cause }] });
}

export function badRequest(message: string): StatusError {
  return new StatusError(400, 'BadRequest', message);
}

/** Returns the error for a body that is not an object of the kind. */
export function unusable(kind: GroupVersionKind, problem: string): StatusError {
  return badRequest(`${kind.kind} in version ${quoted(kind.version)} cannot be handled as a ${kind.kind}: ${problem}`);
}

export function unauthorized(message = 'Unauthorized'): StatusError {
  return new StatusError(401, 'Unauthorized', message);
}

/** `name` is empty if the request is for a collection. `resource` is undefined for a non-resource path. */
export function forbidden(resource: GroupResource | undefined, name: string, cause: string): StatusError {
  if (resource === undefined) return new StatusError(403, 'Forbidden', `forbidden: ${cause}`, {});
  const subject = formatGroupResource(resource) + (name === '' ? '' : ` ${quoted(name)}`);
  return new StatusError(403, 'Forbidden', `${subject} is forbidden: ${cause}`, resourceDetails(resource, name));
}

export function methodNotAllowed(resource: GroupResource, action: string): StatusError {
  const message = `${action} is not supported on resources of kind ${quoted(formatGroupResource(resource))}`;
  return new StatusError(405, 'MethodNotAllowed', message, resourceDetails(resource, ''));
}

/** For a path that exists, but does not support the HTTP method. */
export function methodNotServed(): StatusError {
  const message = 'the server does not allow this method on the requested resource';
  return new StatusError(405, 'MethodNotAllowed', message, {});
}

export function notAcceptable(accepted: readonly string[]): StatusError {
  const message = `only the following media types are accepted: ${accepted.join(', ')}`;
  return new StatusError(406, 'NotAcceptable', message);
}

export function unsupportedMediaType(accepted: readonly string[]): StatusError {
  const types = accepted.join(', ');
  const message = `the body of the request was in an unknown format - accepted media types include: ${types}`;
  return new StatusError(415, 'UnsupportedMediaType', message);
}

export function requestEntityTooLarge(message: string): StatusError {
  return new StatusError(413, 'RequestEntityTooLarge', `Request entity too large: ${message}`);
}

/** For a resourceVersion or continue token that is older than the history. The client has to list again. */
export function expired(message: string): StatusError {
  return new StatusError(410, 'Expired', message);
}

/** For a list whose next page was requested too late. `token` continues the list with the current objects. */
export function expiredList(token: string): StatusError {
  const message =
    'The provided continue parameter is too old to display a consistent list result. You can start a new list without ' +
    'the continue parameter, or use the continue token in this response to retrieve the remainder of the results. ' +
    'Continuing with the provided token results in an inconsistent list - objects that were created, modified, or ' +
    'deleted between the time the first chunk was returned and now may show up in the list.';
  return new StatusError(410, 'Expired', message, undefined, { continue: token });
}

/** For a request that exceeded its deadline, so that its outcome is unknown. */
export function timeout(message: string, retryAfterSeconds = 0): StatusError {
  return new StatusError(504, 'Timeout', `Timeout: ${message}`, retryDetails(retryAfterSeconds));
}

export function serviceUnavailable(message: string, retryAfterSeconds = 0): StatusError {
  return new StatusError(503, 'ServiceUnavailable', message, retryDetails(retryAfterSeconds));
}

export function tooManyRequests(message: string, retryAfterSeconds: number): StatusError {
  return new StatusError(429, 'TooManyRequests', message, retryDetails(retryAfterSeconds));
}

export function internalError(cause: string): StatusError {
  return new StatusError(500, 'InternalError', `Internal error occurred: ${cause}`, { causes: [{ message: cause }] });
}

/** The reason of the cause when an object cannot be created because its namespace is being deleted. */
export const terminatingReason = 'NamespaceTerminating';

/** Returns whether an error says that the namespace is being deleted, so that nothing can be created in it. */
export function isOfTerminatingNamespace({ code, details }: Status): boolean {
  return code === 403 && (details?.causes ?? []).some(({ reason }) => reason === terminatingReason);
}

export const isNotFound = predicate('NotFound');
export const isAlreadyExists = predicate('AlreadyExists');
export const isConflict = predicate('Conflict');
export const isInvalid = predicate('Invalid');
export const isBadRequest = predicate('BadRequest');
export const isExpired = predicate('Expired');

function predicate(reason: StatusReason): (error: unknown) => error is StatusError {
  return (error): error is StatusError => reasonOf(error) === reason;
}

function resourceDetails(resource: GroupResource, name: string): StatusDetails {
  return withoutEmpty({ name, group: resource.group, kind: resource.resource });
}

function retryDetails(retryAfterSeconds: number): StatusDetails {
  return retryAfterSeconds > 0 ? { retryAfterSeconds } : {};
}

function withoutEmpty(details: Readonly<Record<'name' | 'group' | 'kind', string>>): StatusDetails {
  return Object.fromEntries(Object.entries(details).filter(([, text]) => text !== ''));
}
