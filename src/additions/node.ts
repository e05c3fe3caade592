/** Joins the additions to the container runtime of a node. */
import type { NodeAdditions } from '../node/containers/node-additions.ts';
import { ProgramRuntime } from './containers/runtime/program-runtime.ts';
import { builtInShell } from './shell/fake-containers/built-in-shell.ts';

export const nodeAdditions: NodeAdditions = {
  shell: builtInShell,
  openRealRuntime: (...settings) => new ProgramRuntime(...settings),
};
