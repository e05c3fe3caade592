/** The entry point of the bundle `threemaster/browser`, which runs simulated clusters in a browser. */
import { Cluster } from '../../../src/browser.ts';
import { webPlatform } from '../../../src/platform/web/web-platform.ts';
import { simulatedRoles } from '../simulation.ts';

Cluster.setDefaultPlatform(webPlatform(simulatedRoles));

export * from '../../../src/browser.ts';
