/**
 * Managed fields for writes to the `scale` subresource. A Scale is not stored, so it has no managedFields of its own.
 * For a write, the managers of the parent object's replicas are mapped onto the Scale, and the result is mapped back to
 * the parent afterwards. Models apimachinery pkg/util/managedfields/scalehandler.go.
 */

import { must } from '../../../../base/assert.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { applyConfiguration } from '../../../../kubernetes/api/managed-fields/apply.ts';
import { fieldConflictError } from '../../../../kubernetes/api/managed-fields/conflict-message.ts';
import type { FieldSet } from '../../../../kubernetes/api/managed-fields/field-set.ts';
import { differenceOf, intersects, noFields, setOfPaths } from '../../../../kubernetes/api/managed-fields/field-set.ts';
import type { Managers } from '../../../../kubernetes/api/managed-fields/managers.ts';
import { entriesOf, managerId, managersOf, withoutIdle } from '../../../../kubernetes/api/managed-fields/managers.ts';
import { fieldElement } from '../../../../kubernetes/api/managed-fields/path-element.ts';
import { wholeObject } from '../../../../kubernetes/api/managed-fields/tracked-fields.ts';
import type { Change, Versions, Writer } from '../../../../kubernetes/api/managed-fields/update.ts';
import { updateManagers } from '../../../../kubernetes/api/managed-fields/update.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../../kubernetes/api/object-tree.ts';
import type { PatchOptions } from '../../../../kubernetes/api/request.ts';
import { ServedShapes } from '../catalog/served-shapes.ts';
import type { ObjectEnvironment } from '../environment.ts';
import type { ServedResource } from '../storage/stored-resource.ts';
import type { Ownership } from './field-ownership.ts';
import { setManagedFields } from './field-ownership.ts';

export const scaleKind = { group: 'autoscaling', version: 'v1', kind: 'Scale' };

const replicasInScale = fieldAt('.spec.replicas');

export class ScaleOwners {
  readonly #served: ServedResource;
  readonly #shapes: ServedShapes;
  readonly #ofObject: Managers;
  /** The owners of the replicas, with the ids that they have in the object. */
  readonly #ofScale: Managers;

  constructor({ shapes }: ObjectEnvironment, served: ServedResource, { metadata }: AnyObject) {
    this.#served = served;
    this.#shapes = shapes;
    this.#ofObject = managersOf(metadata.managedFields ?? []);
    this.#ofScale = new Map(
      [...this.#ofObject]
        .filter(([, { apiVersion, fields }]) => intersects(fields, this.#replicasIn(apiVersion)))
        .map(([id, manager]) => [id, { ...manager, apiVersion: apiVersionOf(scaleKind), fields: replicasInScale }]),
    );
  }

  /** Returns the Scale as a patch finds it. */
  shownIn(scale: AnyObject): JsonObject {
    setManagedFields(scale, entriesOf(this.#ofScale));
    return treeOf(scale);
  }

  /** Returns the object's ownership after an update or a patch. Replicas without an owner do not get one. */
  updated(name: string, change: Change): Ownership {
    const before = this.#ofScale;
    return this.#inObject(before.size === 0 ? before : updateManagers(before, change, writer(name), this.#versions()));
  }

  /** Applies a configuration to a Scale. Throws StatusError Conflict if other managers own the replicas. */
  applied(
    { fieldManager, isForced }: PatchOptions,
    live: JsonObject,
    configuration: JsonObject,
  ): { readonly scale: JsonObject; readonly ownership: Ownership } {
    const application = { live, configuration, managers: this.#ofScale, isForced };
    const shape = this.#shapes.kind(scaleKind);
    const result = applyConfiguration(application, shape, writer(fieldManager), this.#versions());
    if (result.type === 'conflict') throw fieldConflictError(result.conflicts);
    return { scale: result.object, ownership: this.#inObject(result.managers) };
  }

  #inObject(ofScale: Managers): Ownership {
    const owners = new Map([...ofScale].filter(([, { fields }]) => intersects(fields, replicasInScale)));
    const managers = new Map(this.#ofObject);
    for (const id of this.#ofScale.keys()) {
      const former = must(managers.get(id), 'an owner of the replicas');
      owners.delete(id);
      // As in Kubernetes, an applier keeps the replicas as long as it sends any field of the Scale.
      if (ofScale.has(id)) continue;
      managers.set(id, { ...former, fields: differenceOf(former.fields, this.#replicasIn(former.apiVersion)) });
    }
    const apiVersion = apiVersionOf(this.#served.info);
    for (const owner of owners.values()) {
      const manager = { ...owner, apiVersion, fields: this.#replicasIn(apiVersion) };
      managers.set(managerId(manager), manager);
    }
    return { type: 'applied', entries: entriesOf(withoutIdle(managers)) };
  }

  #replicasIn(apiVersion: string): FieldSet {
    const { custom } = this.#served.stored;
    if (custom === null) return replicasInScale;
    const path = custom.version(apiVersion)?.scale?.specReplicasPath;
    return path === undefined ? noFields : fieldAt(path);
  }

  #versions(): Versions {
    return {
      shape: () => this.#shapes.kind(scaleKind),
      empty: () => this.#shapes.empty(scaleKind),
      convert: (scale) => scale,
    };
  }
}

/** Kubernetes records no time for a write to a scale. */
function writer(name: string): Writer {
  return { name, apiVersion: apiVersionOf(scaleKind), subresource: 'scale', time: undefined, tracked: wholeObject };
}

function fieldAt(path: string): FieldSet {
  return setOfPaths([path.slice(1).split('.').map(fieldElement)]);
}
