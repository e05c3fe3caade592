/** Validates the status of FlowSchemas and PriorityLevelConfigurations. Models kubernetes pkg/apis/flowcontrol. */
import { duplicatesIn } from '../../../base/repeats.ts';
import { duplicate, type FieldError, required } from '../../api/field-error.ts';
import type { AnyObject, KubeObject } from '../../api/object-meta.ts';

interface Status {
  readonly conditions?: readonly { readonly type?: string }[];
}

export function validateStatus(object: KubeObject): FieldError[] {
  const { conditions = [] } = ((object as AnyObject).status ?? {}) as Status;
  const types = conditions.map(({ type = '' }) => type);
  const repeated = duplicatesIn(types);
  return types.flatMap((type, index) => {
    const path = `status.conditions[${index}].type`;
    return [...(repeated.has(index) ? [duplicate(path, type)] : []), ...(type === '' ? [required(path)] : [])];
  });
}
