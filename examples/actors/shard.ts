/** A shard that gives each of its names to one owner. It keeps them in ConfigMaps, with a cache in memory. */
import { firstValueFrom } from 'rxjs';
import { type ActorContext, defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ api, args }: ActorContext<{ hasBug: boolean }>) => {
  const owners = new Map<string, string>();
  async function claim({ name, owner }: { name: string; owner: string }): Promise<string> {
    const known = owners.get(name);
    if (known !== undefined) return known;
    // The bug: the cache has an owner whose write can still fail.
    if (args.hasBug) owners.set(name, owner);
    const wanted = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { owner } };
    const stored = await firstValueFrom(api.create$(wanted)).catch(() => firstValueFrom(api.get$(`configmap/${name}`)));
    owners.set(name, stored.data.owner);
    return stored.data.owner;
  }
  return { asks: { claim } };
});
