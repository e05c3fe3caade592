/** Defines the role (the actor type) of a store replica for real threads, where its log is in a folder on disk. */

import { openFileDisk } from '../../src/platform/io/disk/file-disk.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { storeMachine } from './step-machine.ts';

export const storeRole = defineRole({ name: 'store', machine: storeMachine, ports: { disk: openFileDisk } });
