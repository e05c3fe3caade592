/**
 * Checks the audiences of tokens that a kubelet requests. A kubelet may request the audiences that its pods name in a
 * projected volume, and those of the CSI drivers of their volumes. For other audiences, it needs the permission to
 * `request-serviceaccounts-token-audience`. Models kubernetes plugin/pkg/admission/noderestriction
 * validateNodeServiceAccountAudience.
 */

import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { quoted } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Volume } from '../../../kubernetes/kinds/pod/volume-types.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { decide } from '../access/authorization.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { AdmissionAttributes } from './attributes.ts';
import type { AdmissionEnvironment } from './environment.ts';

const core = (resource: string): GroupVersionResource => ({ group: '', version: 'v1', resource });
const drivers = { group: 'storage.k8s.io', version: 'v1', resource: 'csidrivers' };

/** Returns the reason why a token is refused, or null. `pod`: the pod that the token is bound to. */
export function* audienceProblem(
  environment: AdmissionEnvironment,
  { object, user, namespace, name }: AdmissionAttributes,
  pod: Pod,
): Flow<string | null> {
  const { audiences = [] } = (object?.spec ?? {}) as { readonly audiences?: readonly string[] };
  if (audiences.length > 1) return 'node may only request 0 or 1 audiences';
  const [audience = ''] = audiences;
  for (const volume of pod.spec.volumes ?? []) {
    const sources = volume.projected?.sources ?? [];
    if (sources.some(({ serviceAccountToken: token }) => token !== undefined && (token.audience ?? '') === audience)) {
      return null;
    }
    const driver = yield* driverOf(environment, pod, volume);
    if (driver !== '' && (yield* wantsAudience(environment, driver, audience))) return null;
  }
  const verb = 'request-serviceaccounts-token-audience';
  const permission = {
    type: 'resource',
    verb,
    group: '',
    resource: audience,
    subresource: '',
    namespace,
    name,
  } as const;
  if ((yield* decide(environment, user, permission)).isAllowed) return null;
  return `${user.name} is not authorized to request tokens for audience ${quoted(audience)}`;
}

/** Returns the CSI driver of a volume; empty if it has none. */
function* driverOf(environment: AdmissionEnvironment, pod: Pod, volume: Volume): Flow<string> {
  if (volume.csi !== undefined) return volume.csi.driver;
  const own = volume.ephemeral === undefined ? undefined : `${nameOf(pod)}-${volume.name}`;
  const claimName = own ?? volume.persistentVolumeClaim?.claimName;
  if (claimName === undefined) return '';
  const claim = yield* readThrough(environment, core('persistentvolumeclaims'), namespaceOf(pod), claimName);
  const volumeName = (claim as PersistentVolumeClaim | undefined)?.spec?.volumeName ?? '';
  if (volumeName === '') return '';
  const found = yield* readThrough(environment, core('persistentvolumes'), '', volumeName);
  return (found as PersistentVolume | undefined)?.spec?.csi?.driver ?? '';
}

function* wantsAudience(environment: AdmissionEnvironment, driver: string, audience: string): Flow<boolean> {
  const found = (yield* readThrough(environment, drivers, '', driver)) as CsiDriver | undefined;
  return (found?.spec?.tokenRequests ?? []).some((request) => request.audience === audience);
}

interface CsiDriver extends AnyObject {
  readonly spec?: { readonly tokenRequests?: readonly { readonly audience?: string }[] };
}
