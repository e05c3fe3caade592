/**
 * Parses the responses of webhooks. Error messages have the wording of Go's client, so that users find them in the
 * documentation of operators. Models client-go rest/request.go transformResponse and apimachinery pkg/api/errors
 * NewGenericServerResponse.
 */

import { utf8Text } from '../../../../base/bytes.ts';
import { parseBody } from '../../../../kubernetes/api/body.ts';
import {
  fieldOf,
  isJsonObject,
  type Json,
  type JsonObject,
  jsonTypeOf,
  quoted,
} from '../../../../kubernetes/api/json/json.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import type { WebhookEvent } from '../../../../kubernetes/ports/webhooks-port.ts';
import { shownResponseBytesMax } from './limits.ts';

export type WebhookReply =
  | { readonly type: 'replied'; readonly review: JsonObject }
  | { readonly type: 'failed'; readonly message: string }
  /** The webhook was not called, because its configuration is invalid. */
  | { readonly type: 'unusable'; readonly message: string };

const texts: Readonly<Record<number, string>> = {
  400: 'the server rejected our request for an unknown reason',
  401: 'the server has asked for the client to provide credentials',
  404: 'the server could not find the requested resource',
  405: 'the server does not allow this method on the requested resource',
  409: 'the server reported a conflict',
  422: 'the server rejected our request due to an error in our request',
  429: 'the server has received too many requests and has asked us to try again later',
  503: 'the server is currently unable to handle the request',
  504: 'the server was unable to return a response in the time allotted, but may still be processing the request',
};

/** Returns the parsed reply of a webhook. `url` is the URL of the request. */
export function replyOf(event: WebhookEvent, url: string): WebhookReply {
  if (event.type === 'failed') return failed(`Post ${quoted(url)}: ${event.message}`);
  const { status, contentType, bytes } = event;
  if (status < 200 || status > 206) return failed(refusalText(event));
  if (bytes.length === 0) {
    return failed(`0-length response with status code: ${status} and content type: ${contentType}`);
  }
  const tree = treeOf(bytes);
  if (typeof tree === 'string') return failed(tree);
  return isJsonObject(tree.value)
    ? { type: 'replied', review: tree.value }
    : failed(
        `couldn't get version/kind; json parse error: json: cannot unmarshal ${jsonTypeOf(tree.value)} into Go value`,
      );
}

/** Returns the JSON tree, or an error message. */
function treeOf(bytes: Uint8Array): { readonly value: Json } | string {
  try {
    return { value: parseBody(bytes, 'json') };
  } catch (error: unknown) {
    if (error instanceof StatusError) return error.message;
    throw error;
  }
}

/** Returns the text of a refusal. A Status in the response is more specific than the status code. */
function refusalText({ status, contentType, bytes }: Extract<WebhookEvent, { readonly type: 'replied' }>): string {
  const tree = bytes.length === 0 ? '' : treeOf(bytes);
  if (typeof tree !== 'string' && isJsonObject(tree.value) && fieldOf(tree.value, 'status') === 'Failure') {
    const message = fieldOf(tree.value, 'message');
    if (typeof message === 'string') return message;
  }
  const isText = contentType === '' || contentType.startsWith('text/');
  const said = isText ? utf8Text(bytes.subarray(0, shownResponseBytesMax)).trim() : 'unknown';
  if (status === 403 || status === 415) return said;
  if (status === 406) {
    const isSilent = said === '' || said === 'unknown';
    return isSilent ? 'the server was unable to respond with a content type that the client supports' : said;
  }
  const known = texts[status];
  if (known !== undefined) return known;
  return status >= 500
    ? `an error on the server (${quoted(said)}) has prevented the request from succeeding`
    : `the server responded with the status code ${status} but did not return more information`;
}

function failed(message: string): WebhookReply {
  return { type: 'failed', message };
}
