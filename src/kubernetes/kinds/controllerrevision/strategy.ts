/**
 * The rules for creating and changing ControllerRevisions. Models kubernetes pkg/apis/apps/validation
 * ValidateControllerRevision.
 */

import { invalid, required } from '../../api/field-error.ts';
import { equalJson, isJsonObject, type JsonObject } from '../../api/json/json.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedNonNegative } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/**
 * ControllerRevision: an earlier or the current template of a DaemonSet or StatefulSet. Only its revision number can
 * change.
 */
export interface ControllerRevision extends KubeObject {
  /** A strategic merge patch that restores this template. */
  readonly data?: JsonObject;
  /** The newest template has the highest number. If an old template is used again, it gets a new highest number. */
  readonly revision: number;
}

export const controllerRevisionStrategy: RestStrategy<ControllerRevision> = {
  validate: ({ revision }) => checkedNonNegative('revision', revision),
  validateCreate({ data = null }) {
    if (data === null) return [required('data', 'data is mandatory')];
    return isJsonObject(data) ? [] : [required('data', 'data must be a valid JSON object')];
  },
  validateUpdate: (next, old) =>
    equalJson(next.data ?? null, old.data ?? null) ? [] : [invalid('data', next.data, 'field is immutable')],
};
