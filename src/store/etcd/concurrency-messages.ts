/** The messages of etcd's services Lock and Election: fields as in v3lockpb and v3electionpb of etcd 3.5. */
import { bytes, integer, key, type MessageOf, message, nested } from './codec.ts';
import { header, keyValue } from './messages.ts';

export const lockRequest = message({ name: key(1), lease: integer(2) });
export const lockResponse = message({ header, key: key(2) });
export const unlockRequest = message({ key: key(1) });

/** Proves that its owner leads: valid as long as the key was created at `revision`. */
export type LeaderKey = MessageOf<typeof leaderKey>;
const leaderKey = message({ name: key(1), key: key(2), revision: integer(3), lease: integer(4) });

export const campaignRequest = message({ name: key(1), lease: integer(2), value: bytes(3) });
export const campaignResponse = message({ header, leader: nested(2, () => leaderKey) });
export const proclaimRequest = message({ leader: nested(1, () => leaderKey), value: bytes(2) });
export const resignRequest = message({ leader: nested(1, () => leaderKey) });
export const leaderRequest = message({ name: key(1) });
export const leaderResponse = message({ header, keyValue: nested(2, () => keyValue) });
