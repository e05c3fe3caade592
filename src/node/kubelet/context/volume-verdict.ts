/**
 * Types for the kubelet functions that turn a volume in a pod spec into content that the runtime can mount. Their
 * result, a *verdict*, is `found`, `waiting` (a referenced object has not been loaded yet) or `missing` (an error).
 */
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { VolumeContent } from '../../../kubernetes/protocol/runtime.ts';
import type { PodHost } from './downward.ts';
import type { ObjectSource } from './object-cache.ts';

export type VolumeVerdict =
  /** `attachment`: the unique name of a volume that has to be attached to the node; else empty. */
  { readonly type: 'found'; readonly content: VolumeContent; readonly attachment: string } | NoVolume;

export type NoVolume =
  /** An object that it refers to is not known yet. */
  | { readonly type: 'waiting' }
  /** The volume cannot be set up. */
  | { readonly type: 'missing'; readonly message: string; readonly isCausedByClaim: boolean };

/** A service account token that a volume projects. */
export interface TokenRequest {
  readonly namespace: string;
  readonly account: string;
  readonly pod: { readonly name: string; readonly uid: string };
  /** Empty for the API server. */
  readonly audience: string;
  readonly expirationSeconds: number;
}

export type TokenVerdict =
  | { readonly type: 'found'; readonly token: string }
  | { readonly type: 'waiting' }
  | { readonly type: 'missing'; readonly message: string };

export interface VolumeSources {
  readonly pod: Pod;
  readonly place: PodHost;
  readonly objects: ObjectSource;
  /** Extra files for each pod's service account token volume, as contents by path. */
  readonly tokenFiles?: Readonly<Record<string, string>> | undefined;
  token(audience: string, expirationSeconds: number): TokenVerdict;
}

export const waiting = { type: 'waiting' } as const;

export function missing(message: string, isCausedByClaim = false): NoVolume {
  return { type: 'missing', message, isCausedByClaim };
}

export function foundVolume(content: VolumeContent, attachment = ''): VolumeVerdict {
  return { type: 'found', content, attachment };
}
