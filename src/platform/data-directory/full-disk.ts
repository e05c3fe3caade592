/** The error for a data directory whose disk is full. */
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import { isNoSpace } from '../io/disk/no-space.ts';

export function fullMessage(path: string): string {
  return `the disk of ${path} is full. The data is intact; free some space and try again`;
}

/** Returns a handler that throws an error again, with a remedy if the disk is full. */
export function explainFullDisk(path: string): (error: unknown) => never {
  return (error) => {
    throw isNoSpace(error) ? Object.assign(new ClusterOptionsError(fullMessage(path)), { cause: error }) : error;
  };
}
