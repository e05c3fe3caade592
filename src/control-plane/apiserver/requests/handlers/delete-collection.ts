/**
 * DELETE of a collection: each selected object is deleted like a single one. Models apiserver
 * pkg/registry/generic/registry DeleteCollection.
 */

import type { DeleteOptions } from '../../../../kubernetes/api/request.ts';
import { isNotFound } from '../../../../kubernetes/api/status-errors.ts';
import { listOptions } from '../../../../kubernetes/http/options.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { inSlices } from '../../../../runtime/actor/sliced-work.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { type Call, callDeleteOptions, callForm, callSelection } from '../../objects/calls/call.ts';
import { renderedList } from '../../objects/calls/form.ts';
import { complete, type HandlerResult } from '../../objects/calls/handler-result.ts';
import type { ChangeTarget } from '../../objects/changes/change.ts';
import { prepareToShow } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { deleteObject, warnOfOrphans } from './delete.ts';
import { listMetadataOf, readPage } from './list.ts';

export function* handleDeleteCollection(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const lists = listOptions(call.request);
  const selection = callSelection(call, lists);
  const options = callDeleteOptions(environment, call);
  warnOfOrphans(call, options);
  const page = yield* readPage(environment, call, lists, selection);
  const form = callForm(call);
  const items = page.entries.map((entry) => entry.bytes);
  // Convert the objects before the first deletion. If the conversion webhook fails, nothing is deleted.
  yield* prepareToShow(environment, form, items);
  for (const entry of page.entries) yield* deleteListed(environment, call, entry, options);
  const metadata = listMetadataOf(call, page);
  return complete(200, yield* inSlices(renderedList(environment, form, items, metadata, call.warnings !== undefined)));
}

/** Deletes an object of the list. Ignores objects that were deleted in the meantime. */
function* deleteListed(
  environment: RequestEnvironment,
  call: Call,
  entry: CacheEntry,
  options: DeleteOptions,
): Flow<void> {
  const { namespace, name } = entry;
  const { fence } = call.request;
  const target: ChangeTarget = { served: call.served, namespace, name, fence, isDryRun: options.isDryRun, call };
  try {
    yield* deleteObject(environment, target, options);
  } catch (error: unknown) {
    if (!isNotFound(error)) throw error;
  }
}
