/** A controller must set its finalizer before it creates what the finalizer protects. */
import assert from 'node:assert/strict';
import { concatMap } from 'rxjs';
import { type ApiClient, StatusError } from 'threemaster';
import type { LabTest } from 'threemaster/lab';

function unlessAbsent(error: unknown): undefined {
  if (!(error instanceof StatusError && error.status.code === 404)) throw error;
}

export function finalizer(hasBug: boolean): LabTest {
  async function reconcile(api: ApiClient): Promise<void> {
    const site = await api.get('configmap/site').catch(unlessAbsent);
    if (site === undefined) return;
    const setFinalizers = (...finalizers: string[]) => api.patch('configmap/site', { metadata: { finalizers } });
    if (site.metadata.deletionTimestamp !== undefined) {
      await api.delete('secret/child').catch(unlessAbsent);
      await setFinalizers();
      return;
    }
    if (!hasBug) await setFinalizers('example.com/child');
    await api.apply('{ apiVersion: v1, kind: Secret, metadata: { name: child } }');
    if (hasBug) await setFinalizers('example.com/child');
  }
  return {
    cluster: { nodes: 0, controllers: [], scheduler: false },
    controller: ({ api }) =>
      api
        .watch$('configmap/site')
        .pipe(concatMap(() => reconcile(api)))
        .forEach(() => {}),
    async scenario(cluster) {
      await cluster.apply('{ apiVersion: v1, kind: ConfigMap, metadata: { name: site } }');
      await cluster.sleep(3_000);
      await cluster.api.delete('configmap/site');
    },
    async check({ api }) {
      for (const name of ['secret/child', 'configmap/site'])
        assert(!(await api.get(name).catch(unlessAbsent)), `${name} is left`);
    },
  };
}

export default finalizer(true);
