/**
 * Version conversion for the managed fields of custom resources. Each entry of managedFields names an API version, so
 * server-side apply must convert the object to that version before it can compare fields. Models apimachinery
 * pkg/util/managedfields/internal/versionconverter.go and apiextensions-apiserver pkg/apiserver/conversion.
 */
import { cloneJson } from '../../../../kubernetes/api/json/json.ts';
import { checkConfiguration, formatFindings } from '../../../../kubernetes/api/managed-fields/check-configuration.ts';
import { wholeObject } from '../../../../kubernetes/api/managed-fields/tracked-fields.ts';
import type { Versions } from '../../../../kubernetes/api/managed-fields/update.ts';
import { objectOf } from '../../../../kubernetes/api/object-tree.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import type { CustomVersion } from '../../../../kubernetes/kinds/customresource/version.ts';
import type { StoredCustom } from '../catalog/custom-versions.ts';
import type { ServedShapes } from '../catalog/served-shapes.ts';

/** The version of a manager has been removed from the definition, or its schema does not fit the converted object. */
export class UnusableVersion extends StatusError {
  constructor(message: string) {
    super(500, '', message);
  }
}

/** The functions of the result throw UnusableVersion and ConversionNeeded. */
export function customVersions(shapes: ServedShapes, stored: StoredCustom): Versions {
  const find = (apiVersion: string): CustomVersion => {
    const version = stored.version(apiVersion);
    if (version !== undefined) return version;
    throw new UnusableVersion(`request to convert CR to an invalid group/version: ${apiVersion}`);
  };
  return {
    // Kubernetes ignores fields (such as the status in a write to the object) only in the version of the request. In
    // all other versions, it tracks the whole object.
    trackedElsewhere: wholeObject,
    shape: (apiVersion) => shapes.custom(find(apiVersion)),
    empty: (apiVersion) => shapes.empty(find(apiVersion).info),
    convert: (object, apiVersion) => {
      const to = find(apiVersion);
      const converted = cloneJson(object);
      stored.convert(objectOf(converted), to.info);
      // The metadata are the same in all versions, and the shape does not describe managedFields.
      const findings = checkConfiguration(shapes.custom(to), { ...converted, metadata: {} });
      if (findings.length > 0) throw new UnusableVersion(formatFindings(findings));
      return converted;
    },
  };
}
