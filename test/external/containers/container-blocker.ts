/** Finds out whether a test can start Linux containers without touching a network of the machine. */
import { networkInterfaces } from 'node:os';
import { blockerOfContainers } from '../../../src/additions/containers/linux/node-namespaces.ts';
import { findPackaged } from '../../support/installed.ts';

/** Other test files can run in the same network: `tmc` are links of pods, `cni` and `veth` those of CNI plugins. */
const ownLinks = /^(lo$|tmc|cni|veth)/;

/** Returns whether runc and its companions are installed. They may still be unable to work, for example without root. */
export function hasContainerPrograms(): boolean {
  return [findPackaged('runc'), findPackaged('ip', 'iproute2'), findPackaged('nft', 'nftables')].every(Boolean);
}

/** Returns why a test cannot start containers here, or null. */
export function containerBlocker(): string | null {
  const isAlone = Object.keys(networkInterfaces()).every((name) => ownLinks.test(name));
  if (!hasContainerPrograms() || isAlone) return blockerOfContainers();
  return 'they need a network namespace without other networks: use .ci/alone';
}
