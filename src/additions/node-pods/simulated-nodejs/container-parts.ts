/**
 * The state and services of a container in a simulation, as one type. The functions that create the built-in Node.js
 * modules for the container's program take it as their argument.
 */

import type { SimulatedProcess } from '../../../platform/nodejs/scopes/simulated-process.ts';
import type { ContainerModules } from '../modules/container-modules.ts';
import { type ContainerFiles } from './files/container-files.ts';
import { type FileListener } from './files/descriptors.ts';
import { type FsTiming } from './files/fs-module.ts';
import type { ProcessNetwork } from './net/process-network.ts';

export interface ContainerParts extends FileListener, FsTiming {
  readonly process: SimulatedProcess;
  readonly pid: number;
  /** Resolves with the next part of the standard input, or with null at its end. */
  readonly readInput: () => Promise<Uint8Array | null>;
  readonly hostname: string;
  readonly address: string;
  readonly argv: string[];
  readonly execArgv: string[];
  readonly modules: ContainerModules;
  readonly loadAddOn: (url: string) => object;
  readonly files: ContainerFiles;
  readonly network: ProcessNetwork;
  readonly activeResources: () => string[];
  /** Sends a signal to the process itself. */
  readonly raise: (signal: string) => void;
}
