/** Checks the option `stages`. */
import { StatusError } from '../../kubernetes/api/status.ts';
import { readStages } from '../../node/kubelet/stages/read-stages.ts';
import { type Duplicates, type ManifestReading, parseManifest } from './manifest.ts';

export interface CheckedStages {
  /** Valid objects of kwok.x-k8s.io/v1alpha1. */
  readonly manifests: readonly unknown[];
  /** Duplicate keys, and fields that are not supported, one line each. */
  readonly warnings: readonly string[];
}

/**
 * Takes YAML (also with several documents or Lists) or objects. Returns the first error as one line if there is one.
 */
export function checkStages(given: string | readonly object[]): CheckedStages | string {
  const duplicates: string[] = [];
  const onDuplicates = ({ messages }: Duplicates): void => void duplicates.push(...messages);
  const manifests = typeof given === 'string' ? parsed(given, { onDuplicates }) : given;
  if (typeof manifests === 'string') return manifests;
  // Drops values that JSON cannot hold, such as functions. They could not be sent to a node.
  const plain = JSON.parse(JSON.stringify(manifests)) as unknown[];
  const read = readStages(plain);
  return read.type === 'malformed' ? read.message : { manifests: plain, warnings: [...duplicates, ...read.warnings] };
}

function parsed(text: string, reading: ManifestReading): readonly object[] | string {
  try {
    return parseManifest(text, reading);
  } catch (error: unknown) {
    if (!(error instanceof StatusError)) throw error;
    return `stages: ${error.message.split('\n', 1)[0]}`;
  }
}
