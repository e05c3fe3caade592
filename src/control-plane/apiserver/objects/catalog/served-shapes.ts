/** The field types of all served kinds, built-in and custom, for server-side apply and field ownership. */
import type { GroupVersionKind } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import type { MapShape } from '../../../../kubernetes/api/managed-fields/type-shape.ts';
import { customShape } from '../../../../kubernetes/kinds/customresource/type-shape.ts';
import type { CustomVersion } from '../../../../kubernetes/kinds/customresource/version.ts';
import type { Schemas } from '../../../../kubernetes/kinds/decoding/schema.ts';
import { type KindShapes, TypeShapes } from '../../../../kubernetes/kinds/decoding/type-shape.ts';
import type { Catalog } from './catalog.ts';

export class ServedShapes implements KindShapes {
  readonly #catalog: Catalog;
  readonly #schemas: Schemas;
  readonly #builtIn: TypeShapes;
  /** A weak map, because each change of a definition creates new versions. */
  readonly #custom = new WeakMap<CustomVersion, MapShape>();

  constructor(catalog: Catalog, schemas: Schemas) {
    this.#catalog = catalog;
    this.#schemas = schemas;
    this.#builtIn = new TypeShapes(schemas);
  }

  kind(kind: GroupVersionKind): MapShape {
    const version = this.#customVersion(kind);
    return version === undefined ? this.#builtIn.kind(kind) : this.custom(version);
  }

  custom(version: CustomVersion): MapShape {
    const known = this.#custom.get(version);
    if (known !== undefined) return known;
    const asObject = (own: MapShape): MapShape => this.#builtIn.object(own);
    const shape = asObject(customShape(version.schema, asObject));
    this.#custom.set(version, shape);
    return shape;
  }

  empty(kind: GroupVersionKind): JsonObject {
    return this.#builtIn.empty(kind);
  }

  #customVersion(kind: GroupVersionKind): CustomVersion | undefined {
    if (this.#schemas.kind(kind) !== undefined) return undefined;
    const info = this.#catalog.registry.kind(kind);
    return info === undefined ? undefined : this.#catalog.served(info)?.custom?.version;
  }
}
