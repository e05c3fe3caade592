/**
 * Adds new defaults to objects that an earlier version of Threemaster has stored, and encodes these objects as this
 * version does. Otherwise, an update through this version would seem to change fields that the client did not touch.
 * Kubernetes sets defaults whenever it decodes a stored object (apimachinery pkg/runtime/serializer/versioning).
 *
 * A key in the store marks the revision after which all objects have the current defaults. Only older objects are
 * decoded, so a cluster that has always run this version has no extra work.
 */

import { equalBytes, utf8, utf8Text } from '../../../../base/bytes.ts';
import { readJson } from '../../../../kubernetes/api/json/json-text.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { decodeObject } from '../../../../kubernetes/kinds/decoding/decode.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { KeyValue } from '../../../../store/mvcc/key-value.ts';
import { type Operation, putOperation } from '../../../../store/mvcc/transaction.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { readKey } from './store-client.ts';
import { storedBytes } from './stored-bytes.ts';

const markKey = '/threemaster/defaults';

/** Increase this number when a kind gets a new default or its stored form changes. */
const defaultsVersion = '2';

/**
 * Returns the revision after which all objects have the current defaults; infinity if the store has no mark for them.
 */
export function* readDefaultsMark(environment: ObjectEnvironment): Flow<number> {
  const mark = yield* readKey(environment, markKey);
  return mark !== null && utf8Text(mark.value) === defaultsVersion ? mark.modRevision : Number.POSITIVE_INFINITY;
}

/** Returns the operation that marks the revision of its transaction. Empty if the store already has the mark. */
export function defaultsMark({ defaultsSince }: ObjectEnvironment): readonly Operation[] {
  return Number.isFinite(defaultsSince) ? [] : [putOperation(markKey, utf8(defaultsVersion))];
}

/**
 * Returns a key and its value with the current defaults. Keys that hold no object of a built-in kind stay unchanged.
 */
export function withCurrentDefaults(environment: ObjectEnvironment, keyValue: KeyValue): KeyValue {
  if (keyValue.modRevision > environment.defaultsSince) return keyValue;
  const stored = environment.catalog.ownerOf(keyValue.key)?.stored;
  if (stored === undefined || stored.custom !== null) return keyValue;
  try {
    const { object } = decodeObject(readJson(utf8Text(keyValue.value)), stored.info, environment.schemas, 'Ignore');
    stored.strategy.setDefaults(object);
    const value = storedBytes(object);
    return equalBytes(value, keyValue.value) ? keyValue : { ...keyValue, value };
  } catch (error: unknown) {
    // An earlier version has accepted an object that this version refuses. The object stays readable and can be
    // replaced.
    if (error instanceof StatusError) return keyValue;
    throw error;
  }
}
