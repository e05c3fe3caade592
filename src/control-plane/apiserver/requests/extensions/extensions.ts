/** The state that an API server keeps about extension API servers. */
import { compareVersions } from '../../../../kubernetes/api/group-version.ts';
import type { WatchCache } from '../../objects/cache/watch-cache.ts';
import type { Catalog } from '../../objects/catalog/catalog.ts';
import { CircuitBreaker } from './circuit-breaker.ts';
import { ExtensionClient } from './client.ts';
import { DiscoveredResources } from './discovered-resources.ts';
import type { Known } from './merged-discovery.ts';
import { RegisteredExtensions } from './registered-extensions.ts';
import { ExtensionSchemas } from './schemas.ts';

export class Extensions {
  readonly client = new ExtensionClient();
  readonly silences = new CircuitBreaker();
  readonly schemas = new ExtensionSchemas();
  readonly registered: RegisteredExtensions;
  readonly discovered: DiscoveredResources;

  constructor(cache: WatchCache, catalog: Catalog) {
    this.registered = new RegisteredExtensions(cache, catalog);
    this.discovered = new DiscoveredResources(this.registered);
  }

  /**
   * Returns all extension API servers that serve resources. The versions of a group are in the order in which clients
   * should prefer them.
   */
  known(group?: string): readonly Known[] {
    return this.registered
      .all()
      .filter((extension) => group === undefined || extension.group === group)
      .sort(
        (left, right) => right.versionPriority - left.versionPriority || compareVersions(left.version, right.version),
      )
      .map((extension) => ({ extension, discovered: this.discovered.of(extension) }));
  }

  /** Changes whenever the result of `known` or the schemas change. */
  get epoch(): string {
    return `${this.registered.epoch}/${this.discovered.epoch}/${this.schemas.epoch}`;
  }
}
