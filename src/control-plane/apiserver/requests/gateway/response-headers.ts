/** Creates the HTTP headers of a response. */

import { headerText, warningHeader } from '../../../../kubernetes/http/status-code.ts';
import type { HttpHeaders } from '../../../../kubernetes/ports/listener-port.ts';
import type { ApiResponse } from '../../../../kubernetes/protocol/apiserver.ts';

/** If all warnings together have more characters than this, each is shortened to `warningLengthMax`. */
const warningsLengthMax = 4_096;
const warningLengthMax = 256;

/** Returns the headers of a response, or of the head of a stream. */
export function responseHeaders(
  response: Pick<ApiResponse, 'contentType' | 'headers'> & { readonly warnings?: readonly string[] },
): HttpHeaders {
  const warnings = truncatedWarnings(response.warnings ?? []).flatMap((text) => warningHeader(text) ?? []);
  const headers: Record<string, string | readonly string[]> = {
    'content-type': response.contentType,
    'cache-control': 'no-cache, private',
    ...(warnings.length === 0 ? {} : { warning: warnings }),
  };
  // Some headers repeat text from a client or an extension API server. Node.js throws an error for characters that are
  // not allowed in a header.
  for (const [name, value] of Object.entries(response.headers)) headers[name] = headerText(value);
  return headers;
}

/**
 * Shortens long warnings and drops late ones, because clients reject a response whose headers are too long. Models
 * apiserver pkg/endpoints/filters/warning.go.
 */
function truncatedWarnings(warnings: readonly string[]): readonly string[] {
  if (warnings.reduce((sum, text) => sum + text.length, 0) <= warningsLengthMax) return warnings;
  const kept: string[] = [];
  let length = 0;
  for (const text of warnings) {
    if (length >= warningsLengthMax) break;
    const start = text.slice(0, warningLengthMax);
    kept.push(start);
    length += start.length;
  }
  return kept;
}
