/**
 * Converts ResourceClaims, their templates and ResourceSlices between resource.k8s.io/v1beta1 and v1. In v1beta1, the
 * fields of `exactly` are part of the request, and those of a device are in `basic`. Models kubernetes
 * pkg/apis/resource/v1beta1/conversion.go.
 */
import { isJsonObject, type Json, type JsonObject } from '../../../../kubernetes/api/json/json.ts';

type ItemConversion = (item: JsonObject) => JsonObject;

export interface Conversion {
  /** Both functions may change the tree that they receive. */
  readonly toServed: (tree: JsonObject) => void;
  readonly toStored: (tree: JsonObject) => void;
}

export const claimConversion = ofItems(['spec', 'devices', 'requests'], requestToBeta, requestToV1);
export const claimTemplateConversion = ofItems(['spec', 'spec', 'devices', 'requests'], requestToBeta, requestToV1);
export const sliceConversion = ofItems(['spec', 'devices'], deviceToBeta, deviceToV1);

function ofItems(path: readonly string[], toBeta: ItemConversion, toV1: ItemConversion): Conversion {
  const converting = (convert: ItemConversion) => (tree: JsonObject) => {
    let items: Json | undefined = tree;
    for (const name of path) items = isJsonObject(items) ? items[name] : undefined;
    if (!Array.isArray(items)) return;
    for (const [index, item] of items.entries()) if (isJsonObject(item)) items[index] = convert(item);
  };
  return { toServed: converting(toBeta), toStored: converting(toV1) };
}

function requestToBeta({ exactly, name = '', ...others }: JsonObject): JsonObject {
  return { name, deviceClassName: '', ...(isJsonObject(exactly) ? exactly : {}), ...others };
}

function requestToV1({ name = '', firstAvailable, ...exactly }: JsonObject): JsonObject {
  const isExact = Object.values(exactly).some((value) => value !== '');
  return { name, ...(isExact ? { exactly } : {}), ...(firstAvailable === undefined ? {} : { firstAvailable }) };
}

function deviceToBeta({ name = '', ...basic }: JsonObject): JsonObject {
  return { name, basic };
}

function deviceToV1({ name = '', basic }: JsonObject): JsonObject {
  return { name, ...(isJsonObject(basic) ? basic : {}) };
}
