/** A worker of a queue of ConfigMaps. The leader does each job, and then removes it. */
import { concatMap, EMPTY, filter, firstValueFrom, switchMap } from 'rxjs';
import { type ActorApi, type ActorContext, defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ args, leadership$ }: ActorContext<{ hasBug: boolean }>) => {
  async function work(api: ActorApi, job: string): Promise<void> {
    // The bug: the job is lost if the worker dies before it has written the result.
    if (args.hasBug) await firstValueFrom(api.delete$(`configmap/${job}`));
    await firstValueFrom(api.apply$({ apiVersion: 'v1', kind: 'Secret', metadata: { name: job } }));
    if (!args.hasBug) await firstValueFrom(api.delete$(`configmap/${job}`));
  }
  const jobs$ = (api: ActorApi) =>
    api.watch$('configmaps', { selector: 'queue=jobs' }).pipe(
      filter(({ type }) => type === 'added'),
      concatMap(({ object }) => work(api, object.metadata.name ?? '')),
    );
  return { run: () => leadership$('queue').pipe(switchMap((turn) => (turn === null ? EMPTY : jobs$(turn.api)))) };
});
