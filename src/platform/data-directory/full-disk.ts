/** Turns the "no space" error of a write to a data directory into a message that tells the user what to do. */
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import { fullMessage, isNoSpace } from '../io/disk/no-space.ts';

/** Returns a handler that throws an error again, with a remedy if the disk is full. */
export function explainFullDisk(path: string): (error: unknown) => never {
  return (error) => {
    throw isNoSpace(error) ? Object.assign(new ClusterOptionsError(fullMessage(path)), { cause: error }) : error;
  };
}
