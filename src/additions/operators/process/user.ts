/**
 * Performs the steps of the scenario in one run of an operator test, as its user would: applies manifests, calls
 * functions and runs commands. Like a person, it retries while a webhook of the operator does not respond.
 */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { utf8Text } from '../../../base/bytes.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import { openGate } from '../../../cluster/api/api-gate.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { unlessAbsent } from '../../../lab/common/attempt.ts';
import { describeRequest } from '../../../lab/controllers/core/injection-point.ts';
import { isWrite } from '../../../lab/replay/core/messages/api-messages.ts';
import { errorText, secondsText, shortened } from '../../../lab/reports/core/format.ts';
import { Deadline } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import { type ObjectState, steadyPath } from '../core/object-history.ts';
import type { ScenarioCommand } from '../program-options.ts';
import { requireBackend } from './companions.ts';
import type { ProxiedExchange } from './proxied-exchange.ts';
import { type OperatorProxy, openProxy } from './proxy.ts';
import { type RunContext, startMs, throwIfEnded } from './run-context.ts';
import { isDeletion, type ReadStep } from './scenario.ts';
import { Workspace } from './workspace.ts';

type Reply = { readonly status: number; readonly bytes: Uint8Array };

const verbs: Readonly<Record<string, string>> = { create: 'created', delete: 'deleted', deletecollection: 'deleted' };
const silentWebhook = /failed calling webhook|conversion webhook for .* failed/;
const againMs = 250;
const outputLinesMax = 5;

export class User {
  readonly #context: RunContext;
  readonly #endFaults: () => boolean;
  readonly #api: ApiClient;
  /** The objects that the user has written, as `sites default/shop`. */
  readonly #written = new Set<string>();
  #requestCount = 0;
  #shell: { readonly workspace: Workspace; readonly proxy: OperatorProxy } | null = null;

  /** `endFaults` is called when the user cannot go on without the operator. It returns whether any were under way. */
  constructor(context: RunContext, endFaults: () => boolean) {
    this.#context = context;
    this.#endFaults = endFaults;
    this.#api = context.cluster.api.behind({
      ...openGate,
      call: (request, send) => (request.type === 'resource' ? this.#send(request, send) : send()),
    });
  }

  hasWritten(state: ObjectState): boolean {
    return [state.path, steadyPath(state)].some((path) => this.#written.has(`${state.resource} ${path}`));
  }

  /** Rejects if the action fails, and with ClusterOptionsError if it does nothing in a run without faults. */
  async act({ action }: ReadStep): Promise<void> {
    const { history } = this.#context;
    const requestCount = this.#requestCount;
    const changeCount = history.changes.length;
    if (typeof action === 'function') await action({ api: this.#api });
    else if ('command' in action) await this.#run(action.command);
    else return this.#apply(action);
    if (this.#requestCount === requestCount && history.changes.length === changeCount)
      this.#refuseIdleStep('it sends no request to the cluster');
  }

  /** Resolves when the conditions of a step hold. Rejects if that takes too long. */
  async waitFor({ conditions }: ReadStep): Promise<void> {
    const { setup, clock } = this.#context;
    const timeoutMs = startMs + 10 * setup.settleMs + (setup.reference === null ? 0 : setup.probeMs);
    const deadline = new Deadline(clock, timeoutMs);
    for (const condition of conditions) {
      const look = async (): Promise<unknown> => {
        if (typeof condition !== 'function') return this.#run(condition);
        return (await condition({ api: this.#api })) ? undefined : 'the function has not returned true';
      };
      let problem: unknown;
      const holds = async (): Promise<boolean> => {
        throwIfEnded(this.#context);
        problem = await look().catch(errorText);
        return problem === undefined;
      };
      if (!(await waitUntil(deadline, holds, () => 2 * againMs)))
        throw new Error(`the condition of the step does not hold after ${secondsText(timeoutMs)}: ${problem}`);
    }
  }

  async close(): Promise<void> {
    this.#shell?.proxy.close();
    await this.#shell?.workspace.close();
  }

  async #apply(objects: readonly AnyObject[]): Promise<void> {
    const changes: string[] = [];
    for (const object of objects) {
      if (isDeletion(object)) await this.#delete(object);
      else
        changes.push(
          ...(await this.#api.apply(object, { namespace: this.#context.setup.namespace })).map(({ change }) => change),
        );
    }
    if (changes.filter((change) => change === 'unchanged').length === objects.length)
      this.#refuseIdleStep('its objects already match its manifests');
  }

  async #delete({ apiVersion, kind, metadata }: AnyObject): Promise<void> {
    const { setup, history } = this.#context;
    const { name, namespace = setup.namespace } = metadata;
    const [version = '', group = ''] = String(apiVersion).split('/').toReversed();
    const deleted = await unlessAbsent(this.#api.delete(`${kind}.${version}.${group}/${name}`, { namespace }));
    // It can have gone with an earlier object of this step.
    const wasThere = history.changes.some(
      ({ step, object }) => step === history.step && object.kind === kind && object.metadata.name === name,
    );
    if (deleted === null && !wasThere)
      this.#refuseIdleStep(`it deletes ${kind.toLowerCase()}/${name}, which does not exist`);
  }

  /**
   * Throws for a step that does nothing, but only in the first runs without faults. After a fault, the operator may
   * already have done the same.
   */
  #refuseIdleStep(reason: string): void {
    const { setup, history } = this.#context;
    if (setup.reference === null)
      throw new ClusterOptionsError(`step ${history.step} of the scenario does nothing: ${reason}`);
  }

  async #run(command: ScenarioCommand): Promise<void> {
    const { cluster, setup } = this.#context;
    const access = { ...cluster.access, namespace: setup.namespace };
    this.#shell ??= {
      workspace: await Workspace.open(),
      proxy: await openProxy(access, setup.certificates, (exchange) => this.#forward(exchange)),
    };
    const { workspace, proxy } = this.#shell;
    const kubeconfig = join(workspace.folder, 'kubeconfig');
    await writeFile(kubeconfig, proxy.kubeconfig, { mode: 0o600 });
    const filled = (text: string): string => text.replaceAll('{kubeconfig}', kubeconfig);
    const variables = { ...process.env, KUBECONFIG: kubeconfig, KUBECACHEDIR: join(workspace.folder, 'cache') };
    workspace.clearOutput();
    const child = await workspace.start(typeof command === 'string' ? filled(command) : command.map(filled), variables);
    const [code] = await once(child, 'close');
    if (code === 0) return;
    const end = `\`${shortened([command].flat().join(' '))}\` ended ${code === null ? 'by a signal' : `with exit code ${code}`}`;
    throw new Error([end, ...workspace.output.slice(-outputLinesMax)].join('\n  '));
  }

  async #forward(exchange: ProxiedExchange): Promise<void> {
    const { asked } = exchange;
    if (asked === null || asked.verb === 'watch' || asked.subresource === 'log')
      return exchange.pass(await exchange.send());
    const { answer, bytes } = await this.#send(asked, async () => {
      const head = await exchange.send();
      return { answer: head, status: head.statusCode ?? 0, bytes: await buffer(head) };
    });
    exchange.pass(answer, bytes);
  }

  async #send<Result extends Reply>(request: ResourceRequest, send: () => Promise<Result>): Promise<Result> {
    const { cluster, history, trace, clock, setup } = this.#context;
    const { verb, resource, object: path } = describeRequest({ ...request, subresource: '' });
    const deadline = new Deadline(clock, startMs + setup.settleMs + (setup.reference === null ? 0 : setup.probeMs));
    this.#requestCount += 1;
    if (isWrite(request)) history.willWrite(resource, path);
    let reply = await send();
    if (reply.status >= 500) requireBackend(this.#context, request, reply.status, utf8Text(reply.bytes));
    while (this.#context.error === null && !deadline.hasPassed && this.#needsOperator(reply)) {
      await cluster.sleep(againMs);
      reply = await send();
    }
    if (!isWrite(request) || reply.status >= 400) return reply;
    this.#written.add(`${resource} ${path}`);
    trace.note(`you ${verbs[verb] ?? 'changed'} ${resource} ${path}`);
    return reply;
  }

  /**
   * Whether a request has failed because the operator's webhook is unavailable. Faults that keep the operator down are
   * then ended.
   */
  #needsOperator({ status, bytes }: Reply): boolean {
    const text = status < 400 ? '' : utf8Text(bytes);
    if (!text.includes('webhook')) return false;
    return this.#endFaults() || silentWebhook.test(text);
  }
}
