/** Creates objects as the API server has them before validation: decoded, with defaults, and prepared. */

import { must } from '../../../src/base/assert.ts';
import type { WallMs } from '../../../src/base/brand.ts';
import { Random } from '../../../src/base/random.ts';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import { cloneJson, type Json } from '../../../src/kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';
import { decodeObject } from '../../../src/kubernetes/kinds/decoding/decode.ts';
import { builtInSchemas } from '../../../src/kubernetes/kinds/decoding/schema.ts';
import { type FeatureSettings, Features } from '../../../src/kubernetes/kinds/features/features.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';
import { KindStrategy } from '../../../src/kubernetes/kinds/strategy.ts';

const registry = builtInRegistry({ includesUnstable: true });

export class KindBench {
  readonly strategy: KindStrategy;

  constructor(group: string, kind: string, settings: FeatureSettings = {}, version = 'v1') {
    const info = must(registry.kind({ group, version, kind }), kind);
    this.strategy = new KindStrategy(info, undefined, new Features(settings));
  }

  decoded(tree: Json): AnyObject {
    const { object } = decodeObject(cloneJson(tree), this.strategy.info, builtInSchemas, 'Strict');
    this.strategy.setDefaults(object);
    return object;
  }

  created(tree: Json): AnyObject {
    const object = this.decoded(tree);
    this.strategy.prepareForCreate(object, { uid: 'u-1', wallMs: 0 as WallMs, random: new Random(1) });
    return object;
  }

  updated(old: AnyObject, tree: Json): AnyObject {
    const object = this.decoded(tree);
    this.strategy.prepareForUpdate(object, old, 0 as WallMs);
    return object;
  }

  /** What is wrong with a new object. */
  problems(tree: Json): readonly string[] {
    return this.strategy.validateCreate(this.created(tree)).map(formatFieldError);
  }

  /** What is wrong with changing the first into the second. */
  updateProblems(before: Json, after: Json): readonly string[] {
    const old = this.created(before);
    return this.strategy.validateUpdate(this.updated(old, after), old).map(formatFieldError);
  }
}
