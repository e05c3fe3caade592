/**
 * Pulls an image from the first of its sources that has it: its mirrors, and then its own registry. The pull is a flow:
 * a generator that yields requests, and is resumed with the responses by the image store.
 */
import type { Credential } from '../../../node/images/content.ts';
import { type ImageReference, imageIdOf } from '../../../node/images/reference.ts';
import { type PullOutcome, type PullResponse, type PullStep, pullImage } from './pull-flow.ts';

/** A name under which an image can be pulled, with the credentials for that registry. */
export interface ImageSource {
  readonly reference: ImageReference;
  readonly credentials: readonly Credential[];
}

/**
 * Pulls an image from its mirrors, or from its own registry if all of them fail. The id of the image names its own
 * registry in each case.
 */
export function* pullFromSources(
  own: ImageSource,
  mirrors: readonly ImageSource[],
  architecture: string | null,
): Generator<PullStep, PullOutcome, PullResponse> {
  const problems: string[] = [];
  for (const { reference, credentials } of mirrors) {
    const outcome = yield* pullImage(reference, credentials, architecture);
    if (outcome.type === 'failed') problems.push(outcome.message);
    else return { ...outcome, imageId: imageIdOf(own.reference, outcome.imageId.replace(/^.*@/, '')) };
  }
  const outcome = yield* pullImage(own.reference, own.credentials, architecture);
  if (outcome.type === 'pulled' || problems.length === 0) return outcome;
  return { type: 'failed', message: `${outcome.message}; its mirror failed, too: ${problems.join('; ')}` };
}
