/** Says in a few words what a message is, and what it says about keys, objects and leases. */

import type { ApiRequest, ApiResponse, ApiStreamItem } from '../../../../kubernetes/protocol/apiserver.ts';
import type { WatchItem } from '../../../../kubernetes/protocol/store.ts';
import type { Body } from '../../../../runtime/actor/protocol.ts';
import { operation } from '../../../../runtime/host/envelope.ts';
import type { SentMessage } from '../../../../runtime/host/inspector.ts';
import type { PeerMessage } from '../../../../store/replica/peer-message.ts';
import type { StoreReply, StoreRequest } from '../../../../store/replica/store-request.ts';
import { isApiServer, isStore } from '../places.ts';
import type { Description } from '../run-message.ts';
import { described } from '../run-message.ts';
import { ofApiItem, ofApiRequest, ofApiResponse } from './api-messages.ts';
import { ofPeerMessage } from './raft-messages.ts';
import { ofStoreItem, ofStoreReply, ofStoreRequest } from './store-messages.ts';

/** `asked` is the request to which an answer or an item belongs, or null. */
export function describe({ from, to, envelope }: SentMessage, asked: Body | null): Description {
  switch (envelope[0]) {
    case operation.tell:
      return isStore(to) && envelope[4].type === 'peer'
        ? ofPeerMessage(envelope[4].message as PeerMessage)
        : described(envelope[4].type);
    case operation.ask:
    case operation.subscribe:
      return ofRequest(to, envelope[6]);
    case operation.reply:
      return asked === null ? described('answer') : ofReply(from, envelope[2], asked);
    case operation.askFailed:
      return described(`failed: ${envelope[2]}`);
    case operation.item:
      return asked === null ? described('item') : ofItem(from, envelope[3], asked);
    default:
      return described(Object.entries(operation).find(([, code]) => code === envelope[0])?.[0] ?? '');
  }
}

/** Returns the request in a message to an API server, or null. Other actors can have messages with the same names. */
export function apiRequestIn(server: string, { type, request }: Body): ApiRequest | null {
  return isApiServer(server) && (type === 'call' || type === 'open') ? (request as ApiRequest) : null;
}

function ofRequest(server: string, body: Body): Description {
  const request = apiRequestIn(server, body);
  if (request !== null) return ofApiRequest(request);
  return isStore(server) && body.type === 'request'
    ? ofStoreRequest(body.request as StoreRequest)
    : described(body.type);
}

function ofReply(server: string, body: unknown, asked: Body): Description {
  const request = apiRequestIn(server, asked);
  if (request !== null) return ofApiResponse(body as ApiResponse, request);
  return isStore(server) ? ofStoreReply(body as StoreReply, asked.request as StoreRequest) : described('answer');
}

function ofItem(server: string, body: unknown, asked: Body): Description {
  const request = apiRequestIn(server, asked);
  if (request !== null) return ofApiItem(body as ApiStreamItem, request);
  return isStore(server) && asked.type === 'watch' ? ofStoreItem(body as WatchItem) : described('item');
}
