/**
 * Defines the API server's role, which is its actor type, for real threads. The role pairs the actor with its ports,
 * through which it does all its I/O: signing tokens, reading the documents of this package, calling webhooks and
 * extension API servers, and writing the audit log.
 */

import { openTokenCrypto } from '../../src/platform/io/crypto/token-crypto.ts';
import { openAuditFile } from '../../src/platform/io/files/audit-file.ts';
import { openPackageDocuments } from '../../src/platform/io/files/package-documents.ts';
import { openExtensionClient } from '../../src/platform/io/http/extension-client.ts';
import { openWebhookClient } from '../../src/platform/io/http/webhook-client.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { apiServerMachine } from './step-machine.ts';

export const apiServerRole = defineRole({
  name: 'apiserver',
  machine: apiServerMachine,
  ports: {
    audit: openAuditFile,
    crypto: openTokenCrypto,
    documents: openPackageDocuments,
    webhooks: openWebhookClient,
    extensions: openExtensionClient,
  },
});
