/** The name server's role on a real thread: its port has sockets. */

import { openNameServer } from '../../src/platform/io/names/name-server.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { dnsActor } from './dns.ts';

export const dnsRole = defineRole({ name: 'dns', actor: dnsActor, ports: { names: openNameServer } });
