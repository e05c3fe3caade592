/** The frames of a watch. Each frame is one line with a JSON document: `{"type":"ADDED","object":{…}}`. */

import { utf8 } from '../../base/bytes.ts';
import { transientConcat } from '../../base/transient-bytes.ts';

export type WatchEventType = 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';

const heads: Readonly<Record<WatchEventType, Uint8Array>> = {
  ADDED: headOf('ADDED'),
  MODIFIED: headOf('MODIFIED'),
  DELETED: headOf('DELETED'),
  BOOKMARK: headOf('BOOKMARK'),
  ERROR: headOf('ERROR'),
};
const tail = utf8('}\n');

/** Returns a frame with an object. The object must be encoded as JSON without line breaks. */
export function watchFrame(type: WatchEventType, object: Uint8Array): Uint8Array {
  return transientConcat([heads[type], object, tail]);
}

function headOf(type: string): Uint8Array {
  return utf8(`{"type":"${type}","object":`);
}
