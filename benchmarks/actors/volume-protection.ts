/** The built-in controller `persistentvolume-protection`, as a user would write it. */
import { defineController } from 'threemaster';

export default defineController(import.meta.url, {
  name: 'volume-protection',
  kind: 'persistentvolumes',
  finalizer: {
    name: 'kubernetes.io/pv-protection',
    finalize: ({ status }) => (status?.phase === 'Bound' ? { requeueAfterMs: 1_000 } : undefined),
  },
  reconcile() {},
});
