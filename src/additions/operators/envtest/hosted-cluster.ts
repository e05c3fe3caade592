/** The cluster of a test, and what the programs `etcd` and `kube-apiserver` ask of it. */

import { readEtcdOptions } from '../../../cli/etcd-files.ts';
import { findSlot, releaseSlot, type Slot } from '../../../cli/free-slot.ts';
import { Home } from '../../../cli/home.ts';
import type { KeptOptions } from '../../../cli/kept-options.ts';
import { plainMessageOf } from '../../../cli/plain-errors.ts';
import { type Registration, register } from '../../../cli/registration.ts';
import type { ApiServerOptions } from '../../../cluster/options/api-server-options.ts';
import type { ClusterOptions } from '../../../cluster/options/options.ts';
import { plainLine } from '../../../cluster/reports/log-lines.ts';
import { Cluster } from '../../../platform/cluster/node-platform.ts';
import { leaveCertificate, serviceSettings, settingsOf } from './api-server-settings.ts';
import type { EnvtestOptions } from './core/envtest-options.ts';
import { type ServerRequest, usualServiceRange } from './core/server-request.ts';
import type { ProgramChannel, ToCluster } from './messages.ts';
import { untilProcessorIsFree, untilRoomForProcess } from './processors.ts';
import { batches, sendBatch } from './warm-up.ts';

interface Registered {
  readonly slot: Slot;
  readonly registration: Registration;
}

export class HostedCluster {
  readonly #shape: EnvtestOptions;
  readonly #succeed: () => void;
  readonly #home = new Home();
  #cluster: Promise<Cluster>;
  /** The program `etcd`, whose end is the end of the cluster. */
  #holder: ProgramChannel | undefined;
  /** Its flags without effect. */
  #etcdFlags: readonly string[] = [];
  /** The program `kube-apiserver`. */
  #server: ProgramChannel | undefined;
  #registered: Promise<Registered | null> = Promise.resolve(null);
  #hasServed = false;
  #hasShutdownDelay = false;
  /** Exists while the successor waits for its launch. */
  #succession: AbortController | null = null;

  /** `succeed` starts the cluster for the next test. It is called when this test leaves room for it, or ends. */
  constructor(shape: EnvtestOptions, succeed: () => void) {
    this.#shape = shape;
    this.#succeed = succeed;
    this.#cluster = Cluster.start(this.#options(this.#usual));
    // The error is reported to the program that needs the cluster.
    this.#cluster.catch(() => {});
  }

  /** Serves one of the programs until it ends. */
  attend(visitor: ProgramChannel): void {
    visitor.receive((message) => void this.#take(visitor, message));
    void visitor.closed.then(() => this.#left(visitor));
  }

  /**
   * Sends typical requests to the cluster while a processor is free, until `used` is aborted. Then replaces the cluster
   * with an empty one on the same threads, whose code is optimized.
   */
  async warmUp(used: AbortSignal): Promise<void> {
    const first = await this.#cluster.catch(() => null);
    if (first === null || !(await untilProcessorIsFree(used))) return;
    this.#cluster = this.#useUp(first, used).then(() => Cluster.start(this.#options(this.#usual)));
    this.#cluster.catch(() => {});
  }

  async #useUp(cluster: Cluster, used: AbortSignal): Promise<void> {
    try {
      for (let batch = 0; batch < batches; batch += 1) {
        await sendBatch(cluster, batch, used);
        if (!(await untilProcessorIsFree(used))) break;
      }
    } catch (error) {
      // The test is only slower.
      process.stderr.write(`the warm-up has ended early: ${(error as Error).message}\n`);
    }
    await cluster.stop();
  }

  async #take(visitor: ProgramChannel, message: ToCluster): Promise<void> {
    switch (message.type) {
      case 'hold':
        this.#holder = visitor;
        this.#etcdFlags = message.ineffective;
        return;
      case 'serve':
        return this.#serve(visitor, message.request).catch((error: unknown) => {
          const text = plainMessageOf(error, this.#home.path) ?? (error as Error).stack ?? String(error);
          visitor.send({ type: 'failed', message: text });
        });
      case 'end':
        if (this.#hasShutdownDelay && visitor === this.#server)
          await (await this.#cluster).inspection.announceShutdown();
        await this.#withdraw();
        return visitor.send({ type: 'ended' });
    }
  }

  async #left(visitor: ProgramChannel): Promise<void> {
    if (visitor === this.#holder) await this.#end();
    else if (visitor === this.#server) await this.#withdraw();
  }

  get #isAlone(): boolean {
    return this.#shape.nodes === 0;
  }

  /** The settings while no `kube-apiserver` is running. */
  get #usual(): ApiServerOptions {
    return { isAlone: this.#isAlone, ...serviceSettings([usualServiceRange]) };
  }

  #options(apiServer: ApiServerOptions): ClusterOptions {
    return {
      ...this.#shape,
      ...(this.#isAlone ? { scheduler: false } : {}),
      apiServer: { ...apiServer, certificateFolder: process.cwd() },
      log: (entry) => {
        if (entry.level !== 'info' && entry.level !== 'debug') {
          this.#server?.send({ type: 'log', text: plainLine(entry) });
        }
      },
    };
  }

  async #serve(visitor: ProgramChannel, request: ServerRequest): Promise<void> {
    if (this.#server !== undefined) {
      throw new Error('a kube-apiserver is already running with this etcd; THREEMASTER_MASTERS=3 starts several');
    }
    this.#server = visitor;
    const apiServer = await settingsOf(
      { ...request, ineffective: [...request.ineffective, ...this.#etcdFlags] },
      this.#isAlone,
    );
    for (const text of apiServer.warnings ?? [])
      visitor.send({ type: 'log', text: `kube-apiserver: warning: ${text}` });
    await this.#prepare(visitor, request, apiServer);
    const cluster = await this.#cluster;
    // Before the port opens, because clients read the certificate as soon as the server responds.
    const { certificates } = cluster.inspection.identity ?? {};
    if (certificates !== undefined) {
      await leaveCertificate(request, { certificate: certificates.server, key: certificates.serverKey }).catch(
        () => {},
      );
    }
    await cluster.inspection.restartApiServers({ port: request.port, apiServer });
    visitor.send({ type: 'serving' });
    this.#hasShutdownDelay = request.serving.shutdownDelayMs !== undefined;
    this.#registered = this.#register(cluster);
    if (!this.#hasServed) {
      this.#succession = new AbortController();
      void untilRoomForProcess(this.#succession.signal).then(() => this.#launchSuccessor());
    }
    this.#hasServed = true;
  }

  /** Starts the cluster again if the one that was started in advance cannot have these settings. */
  async #prepare(
    visitor: ProgramChannel,
    { serviceRanges, omitsEndpoints, features, etcd }: ServerRequest,
    apiServer: ApiServerOptions,
  ): Promise<void> {
    const hasRealEtcd = visitor === this.#holder;
    // The initial objects depend on the range and the endpoints, and the controllers on the served APIs.
    const hasOtherApis = Object.keys(features.runtimeConfig).length > 0 && this.#shape.controllers.length > 0;
    const isUsual = serviceRanges.join() === usualServiceRange && !omitsEndpoints && !hasOtherApis;
    if (this.#hasServed || (!hasRealEtcd && isUsual)) return;
    const outside = hasRealEtcd ? { etcd: await readEtcdOptions(etcd) } : {};
    await (await this.#cluster).stop();
    this.#cluster = Cluster.start({ ...this.#options(apiServer), ...outside });
    await this.#cluster;
  }

  /** Lets `threemaster status` and the other commands find the cluster. The test goes on if this fails. */
  async #register(cluster: Cluster): Promise<Registered | null> {
    const { name, ...shape } = this.#shape;
    const kept: KeptOptions = { profile: 'fast', dataDirectory: null, kubeconfigFile: null, ...shape };
    try {
      const slot = await findSlot(this.#home, name);
      const registration = await register(this.#home, slot.name, kept, cluster);
      void registration.askedToStop.then(() => this.#end());
      return { slot, registration };
    } catch (error) {
      process.stderr.write(`other commands cannot find this cluster: ${(error as Error).message}\n`);
      return null;
    }
  }

  /** Removes the files of the cluster. A second call waits for the first one. */
  #unregister(): Promise<unknown> {
    this.#registered = this.#registered.then(async (registered) => {
      if (registered === null) return null;
      await registered.registration.close();
      await releaseSlot(this.#home, registered.slot);
      return null;
    });
    return this.#registered;
  }

  #launchSuccessor(): void {
    if (this.#succession === null) return;
    this.#succession.abort();
    this.#succession = null;
    this.#succeed();
  }

  /** Closes the port of the API, and keeps the data for the next `kube-apiserver`. */
  async #withdraw(): Promise<void> {
    this.#server = undefined;
    // If the cluster could not start, nothing is open.
    const cluster = await this.#cluster.catch(() => null);
    if (cluster === null) return;
    await cluster.inspection.stopServing();
    await this.#unregister();
  }

  /** Ends the process. The data were those of one test, so nothing has to be saved. */
  async #end(): Promise<void> {
    this.#launchSuccessor();
    await this.#unregister().catch(() => {});
    process.exit(0);
  }
}
