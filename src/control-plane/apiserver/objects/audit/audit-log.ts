/**
 * Writes an Event of audit.k8s.io/v1 for each stage of a request, as the policy says. An API server without an audit
 * log has no instance. Models apiserver pkg/endpoints/filters/audit.go and plugin/pkg/audit/log.
 */
import type { WallMs } from '../../../../base/brand.ts';
import type { Random } from '../../../../base/random.ts';
import { timestampMicros } from '../../../../base/time.ts';
import { cloneJson, type Json } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import type { AuditCommand } from '../../../../kubernetes/ports/audit-port.ts';
import type { ApiRequest, ApiResponse } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { User } from '../calls/user.ts';
import { newUid } from '../identity.ts';
import {
  objectReference,
  readBody,
  requestUri,
  responseStatus,
  sourceIps,
  userInfo,
  withoutManagedFields,
} from './event-parts.ts';
import { type AuditDecision, type AuditPolicy, type AuditStage, decideAudit } from './policy.ts';

export interface AuditSettings {
  /** The file to which the events are appended, one JSON text a line. */
  readonly file: string;
  readonly policy: AuditPolicy;
}

/** What is known about a request that is recorded. */
interface AuditRecord extends AuditDecision {
  readonly id: string;
  readonly receivedMs: WallMs;
  readonly user: User | null;
  readonly annotations: Map<string, string>;
  impersonated?: User;
  /** The decoded body. A patch is not decoded. */
  sent?: Json;
}

export class AuditLog {
  readonly #settings: AuditSettings;
  readonly #random: Random;
  readonly #wallMs: () => WallMs;
  readonly #records = new WeakMap<object, AuditRecord>();
  #lines: string[] = [];

  constructor(settings: AuditSettings, random: Random, wallMs: () => WallMs) {
    this.#settings = settings;
    this.#random = random;
    this.#wallMs = wallMs;
  }

  /** Begins the record of a request. The other methods do nothing for a request without a record. */
  authenticated(request: ApiRequest, user: User): void {
    if (this.#begin(request, user) && request.auditId === undefined) this.#write(request, 'RequestReceived');
  }

  impersonated(request: ApiRequest, user: User): void {
    const record = this.#records.get(request);
    if (record !== undefined) record.impersonated = user;
  }

  /** Keeps a copy of the object in a request, which may have been sent as YAML or protobuf. */
  decoded(request: ApiRequest, object: object): void {
    const record = this.#records.get(request);
    if (record !== undefined && request.verb !== 'patch') record.sent ??= cloneJson(object) as Json;
  }

  /** The first value of a key counts. */
  annotate(request: ApiRequest, key: string, value: string): void {
    const annotations = this.#records.get(request)?.annotations;
    if (annotations?.has(key) === false) annotations.set(key, value);
  }

  /** Marks a request for a deprecated API. `removedMinor` is the release without it; infinite if none is planned. */
  deprecated(request: ApiRequest, removedMinor: number): void {
    this.annotate(request, 'k8s.io/deprecated', 'true');
    if (Number.isFinite(removedMinor)) this.annotate(request, 'k8s.io/removed-release', `1.${removedMinor}`);
  }

  /** Records a response. Returns it with the id of its events. */
  replied(request: ApiRequest, response: ApiResponse): ApiResponse {
    const isStranger = response.status === 401 && !this.#records.has(request) && this.#begin(request, null);
    const id = this.#records.get(request)?.id;
    if (id === undefined) return response;
    if (response.deferredBytes === undefined)
      this.#write(request, isStranger ? 'ResponseStarted' : 'ResponseComplete', response.status, response.bytes);
    return { ...response, headers: { ...response.headers, 'Audit-Id': id } };
  }

  /** Records a stage of a watch, of a log or of a session. */
  streamed(request: ApiRequest, stage: 'ResponseStarted' | 'ResponseComplete', code: number): void {
    this.#write(request, stage, code);
  }

  /** Returns the command that writes the events since the last call. */
  takeCommands(): readonly Effect[] {
    if (this.#lines.length === 0) return [];
    const command: AuditCommand = { type: 'append', file: this.#settings.file, text: this.#lines.join('') };
    this.#lines = [];
    return [{ type: 'io', port: 'audit', command }];
  }

  #begin(request: ApiRequest, user: User | null): boolean {
    const decision = decideAudit(this.#settings.policy, request, user);
    if (decision.level === 'None') return false;
    const id = request.auditId ?? (request.auditHeaders?.id || newUid(this.#random));
    const record = { id, receivedMs: this.#wallMs(), user, annotations: new Map(), ...decision };
    this.#records.set(request, record);
    return true;
  }

  #write(request: ApiRequest, stage: AuditStage, code?: number, bytes?: Uint8Array): void {
    const record = this.#records.get(request);
    if (record === undefined || record.omitStages.includes(stage)) return;
    const { level, impersonated, annotations } = record;
    const resource = request.type === 'resource' ? request : undefined;
    const hasResponse = resource !== undefined && level === 'RequestResponse';
    const mayBeStatus = (code ?? 0) >= 400 || request.verb === 'delete';
    const response = hasResponse || mayBeStatus ? readBody(bytes) : undefined;
    const hasRequest = level !== 'Metadata' && stage !== 'RequestReceived';
    const shown = (body: Json | undefined): Json | undefined =>
      body !== undefined && record.omitManagedFields ? withoutManagedFields(body) : body;
    const event = {
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level,
      auditID: record.id,
      stage,
      requestURI: requestUri(request),
      verb: request.verb ?? 'get',
      user: userInfo(record.user),
      impersonatedUser: impersonated && userInfo(impersonated),
      sourceIPs: sourceIps(request),
      userAgent: request.userAgent || undefined,
      objectRef: resource && objectReference(resource, record.sent),
      responseStatus: code === undefined ? undefined : responseStatus(code, response),
      requestObject: hasRequest ? shown(record.sent ?? readBody(resource?.body?.bytes)) : undefined,
      responseObject: hasResponse ? shown(response) : undefined,
      requestReceivedTimestamp: timestampMicros(record.receivedMs),
      stageTimestamp: timestampMicros(this.#wallMs()),
      annotations: annotations.size === 0 ? undefined : Object.fromEntries(annotations),
    };
    this.#lines.push(`${jsonText(event)}\n`);
  }
}
