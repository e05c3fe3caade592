/**
 * The rules for creating and changing PriorityLevelConfigurations. Models kubernetes pkg/apis/flowcontrol/validation
 * and v1/defaults.go.
 */

import { child, type FieldError, forbiddenField, invalid, notSupported, required } from '../../api/field-error.ts';
import { setDefault, setNumberDefault } from '../../api/json/json.ts';
import { nameOf } from '../../api/object-meta.ts';
import { allMetadata, type RestStrategy } from '../rest-strategy.ts';
import { checkedLevel } from './mandatory.ts';
import type { LimitedPriorityLevel, PriorityLevelConfiguration, QueuingConfiguration } from './types.ts';
import { validateStatus } from './validate-status.ts';

const types = ['Exempt', 'Limited'];
const responses = ['Queue', 'Reject'];
const queuesMax = 10_000_000;
const hashBitsMax = 60;

export const priorityLevelStrategy: RestStrategy<PriorityLevelConfiguration> = {
  hasGeneration: true,
  keptByStatus: allMetadata,
  setDefaults({ spec }) {
    const { limited, exempt } = spec ?? {};
    if (exempt !== undefined) {
      setDefault(exempt, 'nominalConcurrencyShares', 0);
      setDefault(exempt, 'lendablePercent', 0);
    }
    if (limited === undefined) return;
    setDefault(limited, 'nominalConcurrencyShares', 30);
    setDefault(limited, 'lendablePercent', 0);
    const { queuing } = limited.limitResponse ?? {};
    if (queuing === undefined) return;
    setNumberDefault(queuing, 'queues', 64);
    setNumberDefault(queuing, 'handSize', 8);
    setNumberDefault(queuing, 'queueLengthLimit', 50);
  },
  validate: (level) => [...validateLevel(level), ...checkedLevel(level)],
  validateStatusUpdate: validateStatus,
};

function validateLevel(level: PriorityLevelConfiguration): FieldError[] {
  const { type = '', limited, exempt } = level.spec ?? {};
  const errors: FieldError[] = [];
  if ((nameOf(level) === 'exempt') !== (type === 'Exempt')) {
    errors.push(invalid('spec.type', type, "must be 'Exempt' if and only if `name` is 'exempt'"));
  }
  if (!types.includes(type)) return [...errors, notSupported('spec.type', type, types)];
  if (type === 'Exempt') {
    if (limited !== undefined) errors.push(forbiddenField('spec.limited', 'must be nil if the type is not Limited'));
    return exempt === undefined ? errors : [...errors, ...validateShares(exempt, 'spec.exempt')];
  }
  if (exempt !== undefined) errors.push(forbiddenField('spec.exempt', 'must be nil if the type is Limited'));
  if (limited === undefined) return [...errors, required('spec.limited', 'must not be empty when type is Limited')];
  return [...errors, ...validateLimited(limited, 'spec.limited')];
}

function validateShares(
  { nominalConcurrencyShares = 0, lendablePercent = 0 }: LimitedPriorityLevel,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  if (nominalConcurrencyShares < 0) {
    const fieldPath = child(path, 'nominalConcurrencyShares');
    errors.push(invalid(fieldPath, nominalConcurrencyShares, 'must be a non-negative integer'));
  }
  if (lendablePercent < 0 || lendablePercent > 100) {
    errors.push(invalid(child(path, 'lendablePercent'), lendablePercent, 'must be between 0 and 100, inclusive'));
  }
  return errors;
}

function validateLimited(limited: LimitedPriorityLevel, path: string): FieldError[] {
  const { limitResponse = {}, borrowingLimitPercent = 0 } = limited;
  const errors = validateShares(limited, path);
  const fieldPath = child(path, 'limitResponse');
  const { type = '', queuing } = limitResponse;
  if (!responses.includes(type)) errors.push(notSupported(child(fieldPath, 'type'), type, responses));
  else if (type === 'Reject' && queuing !== undefined) {
    const detail = 'must be nil if limited.limitResponse.type is not Limited';
    errors.push(forbiddenField(child(fieldPath, 'queuing'), detail));
  } else if (type === 'Queue' && queuing === undefined) {
    const detail = 'must not be empty if limited.limitResponse.type is Limited';
    errors.push(required(child(fieldPath, 'queuing'), detail));
  } else if (queuing !== undefined) errors.push(...validateQueuing(queuing, child(fieldPath, 'queuing')));
  if (borrowingLimitPercent >= 0) return errors;
  const detail = 'if specified, must be a non-negative integer';
  return [...errors, invalid(child(path, 'borrowingLimitPercent'), borrowingLimitPercent, detail)];
}

function validateQueuing(queuing: QueuingConfiguration, path: string): FieldError[] {
  const { queues = 0, handSize = 0, queueLengthLimit = 0 } = queuing;
  const errors = Object.entries({ queueLengthLimit, queues, handSize })
    .filter(([, value]) => value <= 0)
    .map(([name, value]) => invalid(child(path, name), value, 'must be positive'));
  if (queues > queuesMax) errors.push(invalid(child(path, 'queues'), queues, `must not be greater than ${queuesMax}`));
  const fieldPath = child(path, 'handSize');
  if (handSize > queues)
    return [...errors, invalid(fieldPath, handSize, `should not be greater than queues (${queues})`)];
  // Shuffle sharding picks `handSize` of the queues from one hash, which must have enough bits for that.
  const bits = queues > 0 ? Math.ceil(Math.log2(queues) * handSize) : 0;
  if (bits <= hashBitsMax) return errors;
  const need = `required entropy bits of deckSize ${queues} and handSize ${handSize}`;
  return [...errors, invalid(fieldPath, handSize, `${need} should not be greater than ${hashBitsMax}`)];
}
