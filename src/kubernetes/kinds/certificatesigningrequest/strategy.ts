/**
 * The rules for creating and changing CertificateSigningRequests. The API server sets the requesting user. The spec
 * never changes. An approver cannot set the certificate, and a signer cannot approve or deny.
 * Models kubernetes pkg/registry/certificates/certificates/strategy.go.
 */

import { timestampSeconds } from '../../../base/time.ts';
import { equalJson, type Mutable } from '../../api/json/json.ts';
import type { RestStrategy, StatusWrite } from '../rest-strategy.ts';
import type { CertificateSigningRequest, SigningCondition } from './types.ts';
import { validateRequest, validateStatusChange } from './validate.ts';

type Conditions = readonly SigningCondition[];
type Owned = Mutable<CertificateSigningRequest>;

/** The conditions that approve or deny the request. */
const verdicts: ReadonlySet<string> = new Set(['Approved', 'Denied']);

export const certificateSigningRequestStrategy: RestStrategy<CertificateSigningRequest> = {
  checkName: () => [],
  hasUnownedSpec: true,
  unownedStatus: { status: 'conditions', approval: 'certificate' },
  fieldLabels: ['spec.signerName'],
  selectableFields: ({ spec }) => ({ 'spec.signerName': spec?.signerName ?? '' }),
  prepareForCreate(request, { user }) {
    const spec: Mutable<CertificateSigningRequest['spec']> = { ...request.spec };
    for (const name of ['username', 'uid', 'groups', 'extra'] as const) delete spec[name];
    if (user !== undefined) Object.assign(spec, { username: user.name, groups: user.groups });
    if (user?.uid !== undefined) spec.uid = user.uid;
    if (user?.extra !== undefined) spec.extra = user.extra;
    (request as Owned).spec = spec;
    (request as Owned).status = {};
  },
  prepareForUpdate(request, old) {
    (request as Owned).spec = old.spec;
  },
  prepareForStatusUpdate(request, old, write) {
    const { conditions = [], certificate } = request.status ?? {};
    const before = old.status?.conditions ?? [];
    const isApproval = write.part === 'approval';
    const kept = isApproval ? conditions : withVerdictsOf(conditions, before);
    const issued = isApproval ? old.status?.certificate : certificate;
    (request as Owned).status = {
      ...(kept.length === 0 ? {} : { conditions: withTimes(kept, before, write) }),
      ...(issued === undefined ? {} : { certificate: issued }),
    };
  },
  validate: validateRequest,
  validateStatusUpdate: (request, old, { part }) => [
    ...validateRequest(request),
    ...validateStatusChange(request, old, part === 'approval'),
  ],
};

/** Returns the conditions from a signer, with the existing approval or denial unchanged, unless it is repeated. */
function withVerdictsOf(conditions: Conditions, before: Conditions): Conditions {
  const count = (list: Conditions, type: string): number => list.filter((each) => each.type === type).length;
  const kept = new Set([...verdicts].filter((type) => count(conditions, type) === count(before, type)));
  return conditions.map((each) =>
    kept.has(each.type) ? (before.find(({ type }) => type === each.type) ?? each) : each,
  );
}

function withTimes(conditions: Conditions, before: Conditions, { wallMs }: StatusWrite): Conditions {
  const now = timestampSeconds(wallMs);
  return conditions.map((condition) => {
    const former = before.find(({ type, status }) => type === condition.type && status === condition.status);
    if (former !== undefined && equalJson(former, condition)) return former;
    return {
      ...condition,
      lastUpdateTime: condition.lastUpdateTime ?? now,
      lastTransitionTime: condition.lastTransitionTime ?? former?.lastTransitionTime ?? now,
    };
  });
}
