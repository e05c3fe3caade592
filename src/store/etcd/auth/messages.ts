/** The messages of etcd's service Auth, as in etcdserverpb/rpc.proto and authpb/auth.proto of etcd 3.5. */
import { flag, integer, key, type MessageOf, message, nested, rangeEnd, repeated, text, texts } from '../codec.ts';
import { header } from '../messages.ts';

/** `access` is 0 for read, 1 for write and 2 for readwrite. */
export type WirePermission = MessageOf<typeof permission>;
const permission = message({ access: integer(1), key: key(2), rangeEnd: rangeEnd(3) });

const userOptions = message({ noPassword: flag(1) });

/** A request that names a user or a role in its first field. */
export const nameRequest = message({ name: text(1) });
export const authenticateRequest = message({ name: text(1), password: text(2) });
export const userAddRequest = message({ name: text(1), password: text(2), options: nested(3, () => userOptions) });
export const passwordRequest = authenticateRequest;
export const userRoleRequest = message({ user: text(1), role: text(2) });
export const grantRequest = message({ role: text(1), permission: nested(2, () => permission) });
export const revokeRequest = message({ role: text(1), key: key(2), rangeEnd: rangeEnd(3) });

export const authStatusResponse = message({ header, enabled: flag(2), authRevision: integer(3) });
export const authenticateResponse = message({ header, token: text(2) });
/** The roles of a user, or the names of all users or roles. */
export const namesResponse = message({ header, names: texts(2) });
export const roleResponse = message({ header, permissions: repeated(2, () => permission) });
