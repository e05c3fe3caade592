// Workers archive documents under a lock, with fenced writes. A journal records the upload in progress, so that the
// next holder can finish it.
// Bug: recovery clears the journal before it uploads. The document is lost if one holder is interrupted during the
// upload, and the next one during the recovery.
// Cause: the trace shows the journal entry of the lost document, the deletion by the recovering holder, and the
// fault or lock expiry that interrupts it.
import assert from 'node:assert/strict';
import { deleteKey, putKey, textOf } from 'threemaster';

const journal = 'journal/upload';
const write = (...success) => ({ compares: [], success, failure: [] });

async function upload(cluster, lock, document) {
  await cluster.sleep(300);
  await lock.transaction(write(putKey(`archive/${document}`, 'stored'), deleteKey(journal)));
}

export function archive(hasBug) {
  const accepted = [];
  async function work({ cluster, random, signal }) {
    const lock = await cluster.acquireLock('archiver', { ttlSeconds: 1, signal });
    try {
      const unfinished = await cluster.store.get(journal);
      if (unfinished !== undefined) {
        if (hasBug) await lock.transaction(write(deleteKey(journal))); // @clear
        await upload(cluster, lock, textOf(unfinished));
      }
      const document = `document-${random.uint32()}`;
      await lock.put(journal, document); // @record
      accepted.push(document);
      await upload(cluster, lock, document);
    } finally {
      await lock.release();
    }
  }
  async function check({ store }) {
    const unfinished = await store.get(journal);
    for (const document of accepted) {
      if (unfinished !== undefined && textOf(unfinished) === document) continue;
      assert(await store.get(`archive/${document}`), `${document} is neither archived nor in ${journal}`);
    }
  }
  const workloads = [{ run: work, clients: 2 }];
  return { masters: 3, nodes: 0, controllers: [], scheduler: false, seconds: 6, settleMs: 2000, workloads, check };
}

export default archive(true);

// The first holder is paused during its upload, and the next one, which takes over at the expiry, during the recovery.
export const faults = {
  steps: [
    { when: 'any client sends put journal/upload', pause: 'that member', for: '1500ms' },
    { when: 'leaseExpired', at: '150ms', pause: 'every client', for: '2s' },
  ],
};
export const symptom = /is neither archived nor in/;
export const cause = [
  /(document-\d+) is neither[^]*journal\/upload = \1\b.*@record[^]*@clear/,
  /@clear[^]*(expire|lost the lock|no reply|paused|killed|isolate)/,
];
