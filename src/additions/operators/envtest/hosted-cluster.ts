/**
 * Runs the cluster of one envtest suite inside cluster-process.ts, and handles the messages of its two clients: our
 * stand-ins for the binaries `etcd` and `kube-apiserver`. The cluster and its data live as long as `etcd` is connected,
 * and its API port is open as long as `kube-apiserver` is. Once it serves, it launches a spare process for the next
 * test.
 */

import { readEtcdOptions } from '../../../cli/etcd-files.ts';
import { findSlot, releaseSlot, type Slot } from '../../../cli/free-slot.ts';
import { Home } from '../../../cli/home.ts';
import { plainMessageOf } from '../../../cli/plain-errors.ts';
import { type Registration, register } from '../../../cli/registration.ts';
import type { SavedOptions } from '../../../cli/saved-options.ts';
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
  readonly #envtestOptions: EnvtestOptions;
  readonly #launchSpare: () => void;
  readonly #home = new Home();
  #cluster: Promise<Cluster>;
  /**
   * The connection whose end also ends the cluster. It is that of `etcd`, or that of a `kube-apiserver` that uses a
   * real etcd.
   */
  #ownerConnection: ProgramChannel | undefined;
  /** The flags of `etcd` that have no effect here. */
  #etcdFlags: readonly string[] = [];
  /** The connection of `kube-apiserver`, while one is running. */
  #apiServerConnection: ProgramChannel | undefined;
  #registered: Promise<Registered | null> = Promise.resolve(null);
  #hasServed = false;
  #hasShutdownDelay = false;
  /** Set while the launch of the spare process waits for a free CPU. Aborting it ends that wait. */
  #spareWait: AbortController | null = null;

  /**
   * `launchSpare` starts the cluster process for the next test. It is called when this test leaves enough CPU time for
   * that, or when it ends.
   */
  constructor(envtestOptions: EnvtestOptions, launchSpare: () => void) {
    this.#envtestOptions = envtestOptions;
    this.#launchSpare = launchSpare;
    this.#cluster = Cluster.start(this.#clusterOptions(this.#defaultApiServer));
    // The error is reported to the program that needs the cluster.
    this.#cluster.catch(() => {});
  }

  /** Handles the messages of a connected `etcd` or `kube-apiserver` until it disconnects. */
  accept(client: ProgramChannel): void {
    client.receive((message) => void this.#handleMessage(client, message));
    void client.closed.then(() => this.#handleDisconnect(client));
  }

  /**
   * Warms up the JIT compiler: sends typical requests to the cluster while a CPU is free, until `used` is aborted
   * because a test has claimed this process. Then replaces the cluster with an empty one on the same threads, whose
   * code is now optimized.
   */
  async warmUp(used: AbortSignal): Promise<void> {
    const first = await this.#cluster.catch(() => null);
    if (first === null || !(await untilProcessorIsFree(used))) return;
    this.#cluster = this.#warmUpAndStop(first, used).then(() =>
      Cluster.start(this.#clusterOptions(this.#defaultApiServer)),
    );
    this.#cluster.catch(() => {});
  }

  async #warmUpAndStop(cluster: Cluster, used: AbortSignal): Promise<void> {
    try {
      for (let batch = 0; batch < batches; batch += 1) {
        await sendBatch(cluster, batch, used);
        if (!(await untilProcessorIsFree(used))) break;
      }
    } catch (error) {
      // A failed warm-up only makes the test slower, so it is not an error.
      process.stderr.write(`the warm-up has ended early: ${(error as Error).message}\n`);
    }
    await cluster.stop();
  }

  async #handleMessage(client: ProgramChannel, message: ToCluster): Promise<void> {
    switch (message.type) {
      case 'hold':
        this.#ownerConnection = client;
        this.#etcdFlags = message.ineffective;
        return;
      case 'serve':
        return this.#serve(client, message.request).catch((error: unknown) => {
          const text = plainMessageOf(error, this.#home.path) ?? (error as Error).stack ?? String(error);
          client.send({ type: 'failed', message: text });
        });
      case 'end':
        if (this.#hasShutdownDelay && client === this.#apiServerConnection)
          await (await this.#cluster).inspection.announceShutdown();
        await this.#stopServing();
        return client.send({ type: 'ended' });
    }
  }

  async #handleDisconnect(client: ProgramChannel): Promise<void> {
    if (client === this.#ownerConnection) await this.#end();
    else if (client === this.#apiServerConnection) await this.#stopServing();
  }

  get #hasNoNodes(): boolean {
    return this.#envtestOptions.nodes === 0;
  }

  /** The settings while no `kube-apiserver` is running. */
  get #defaultApiServer(): ApiServerOptions {
    return { isAlone: this.#hasNoNodes, ...serviceSettings([usualServiceRange]) };
  }

  #clusterOptions(apiServer: ApiServerOptions): ClusterOptions {
    return {
      ...this.#envtestOptions,
      ...(this.#hasNoNodes ? { scheduler: false } : {}),
      apiServer: { ...apiServer, certificateFolder: process.cwd() },
      log: (entry) => {
        if (entry.level !== 'info' && entry.level !== 'debug') {
          this.#apiServerConnection?.send({ type: 'log', text: plainLine(entry) });
        }
      },
    };
  }

  async #serve(client: ProgramChannel, request: ServerRequest): Promise<void> {
    if (this.#apiServerConnection !== undefined) {
      throw new Error('a kube-apiserver is already running with this etcd; THREEMASTER_MASTERS=3 starts several');
    }
    this.#apiServerConnection = client;
    const apiServer = await settingsOf(
      { ...request, ineffective: [...request.ineffective, ...this.#etcdFlags] },
      this.#hasNoNodes,
    );
    for (const text of apiServer.warnings ?? []) client.send({ type: 'log', text: `kube-apiserver: warning: ${text}` });
    await this.#restartIfIncompatible(client, request, apiServer);
    const cluster = await this.#cluster;
    // Before the port opens, because clients read the certificate as soon as the server responds.
    const { certificates } = cluster.inspection.identity ?? {};
    if (certificates !== undefined) {
      await leaveCertificate(request, { certificate: certificates.server, key: certificates.serverKey }).catch(
        () => {},
      );
    }
    await cluster.inspection.restartApiServers({ port: request.port, apiServer });
    client.send({ type: 'serving' });
    this.#hasShutdownDelay = request.serving.shutdownDelayMs !== undefined;
    this.#registered = this.#register(cluster);
    if (!this.#hasServed) {
      this.#spareWait = new AbortController();
      void untilRoomForProcess(this.#spareWait.signal).then(() => this.#launchPendingSpare());
    }
    this.#hasServed = true;
  }

  /** Starts the cluster again if the one that was started in advance cannot have these settings. */
  async #restartIfIncompatible(
    client: ProgramChannel,
    { serviceRanges, omitsEndpoints, features, etcd }: ServerRequest,
    apiServer: ApiServerOptions,
  ): Promise<void> {
    const hasRealEtcd = client === this.#ownerConnection;
    // The initial objects depend on the range and the endpoints, and the controllers on the served APIs.
    const hasOtherApis = Object.keys(features.runtimeConfig).length > 0 && this.#envtestOptions.controllers.length > 0;
    const fitsDefaults = serviceRanges.join() === usualServiceRange && !omitsEndpoints && !hasOtherApis;
    if (this.#hasServed || (!hasRealEtcd && fitsDefaults)) return;
    const outside = hasRealEtcd ? { etcd: await readEtcdOptions(etcd) } : {};
    await (await this.#cluster).stop();
    this.#cluster = Cluster.start({ ...this.#clusterOptions(apiServer), ...outside });
    await this.#cluster;
  }

  /** Lets `threemaster status` and the other commands find the cluster. The test goes on if this fails. */
  async #register(cluster: Cluster): Promise<Registered | null> {
    const { name, ...envtestOptions } = this.#envtestOptions;
    const kept: SavedOptions = { profile: 'fast', dataDirectory: null, kubeconfigFile: null, ...envtestOptions };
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

  #launchPendingSpare(): void {
    if (this.#spareWait === null) return;
    this.#spareWait.abort();
    this.#spareWait = null;
    this.#launchSpare();
  }

  /** Closes the port of the API, and keeps the data for the next `kube-apiserver`. */
  async #stopServing(): Promise<void> {
    this.#apiServerConnection = undefined;
    // If the cluster could not start, nothing is open.
    const cluster = await this.#cluster.catch(() => null);
    if (cluster === null) return;
    await cluster.inspection.stopServing();
    await this.#unregister();
  }

  /** Ends the process. The data were those of one test, so nothing has to be saved. */
  async #end(): Promise<void> {
    this.#launchPendingSpare();
    await this.#unregister().catch(() => {});
    process.exit(0);
  }
}
