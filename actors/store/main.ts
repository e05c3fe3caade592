/** The store role on a real thread. Its disk is a folder. */

import { openFileDisk } from '../../src/platform/io/disk/file-disk.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { storeMachine } from './step-machine.ts';

export const storeRole = defineRole({ name: 'store', machine: storeMachine, ports: { disk: openFileDisk } });
