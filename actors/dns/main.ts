/** Defines the role (the actor type) of the cluster's DNS server for real threads, where it uses real sockets. */

import { openNameServer } from '../../src/platform/io/names/name-server.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { dnsActor } from './dns.ts';

export const dnsRole = defineRole({ name: 'dns', actor: dnsActor, ports: { names: openNameServer } });
