/**
 * Builds the `OperatorSetup` that all runs of an operator test share: fills in the defaults of the options, reads the
 * manifests and the scenario, and creates the certificates.
 */

import { availableParallelism, totalmem } from 'node:os';
import { mastersOf } from '../../../cluster/options/core/control-plane.ts';
import { type Manifest, warnsOfDuplicates } from '../../../cluster/options/manifest.ts';
import { readObjects } from '../../../cluster/options/manifest-folders.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { nodeEnvironment, nodeSystem } from '../../../platform/cluster/node-system.ts';
import { reactionMs } from '../core/container-probes.ts';
import { type Installation, installationOf, withCertificate, workloadsWithProgram } from '../core/installation.ts';
import type { ProgramCrashOptions } from '../program-options.ts';
import { sandboxBlocker } from './pod/sandbox.ts';
import type { OperatorSetup } from './run-context.ts';
import { readScenario } from './scenario.ts';

/** A run mostly waits. But one thread passes on the requests of all runs, and each cluster needs memory. */
const jobsPerCpu = 8;
const jobsMax = 32;
const bytesPerJob = 768 * 1024 * 1024;

/** Rejects with ClusterOptionsError, and like `readObjects`. */
export async function setupOf(options: ProgramCrashOptions): Promise<OperatorSetup> {
  const { program, replicas = 1, quietMs = 700, settleMs = 10_000, prepare = [], check, signal } = options;
  const { namespace = 'default', ignore = [], programs = {}, jobs = defaultJobs(options) } = options;
  if (program.length === 0)
    throw new ClusterOptionsError('program must not be empty: pass the executable of the operator and its arguments');
  if (options.cluster?.simulated !== undefined)
    throw new ClusterOptionsError(
      'an operator process cannot connect to a simulated cluster: remove `simulated` from `cluster`',
    );
  const scenario = await readScenario(options.scenario);
  const manifests = await readAll(options.manifests ?? []);
  const shipped = checkedInstallation(manifests, options);
  const { makeCertificates, makeServingCertificate } = await import('../../../platform/data-directory/certificates.ts');
  const certificates = await makeCertificates();
  const { certificate, key } = await makeServingCertificate(certificates, 'localhost', '127.0.0.1', ...shipped.hosts);
  const servingFiles = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': certificates.authority };
  const reactionsMs = workloadsWithProgram(shipped).map((each) =>
    reactionMs(each.workload.spec.template.spec, each.container),
  );
  return {
    program,
    programs,
    probeMs: Math.max(0, ...reactionsMs),
    replicas,
    quietMs,
    settleMs,
    check,
    signal,
    namespace,
    ignore,
    jobs,
    scenario,
    manifests,
    certificates,
    servingFiles,
    prepare: typeof prepare === 'function' ? prepare : await readAll(prepare),
    installation: withCertificate(shipped, servingFiles),
    isolate: isIsolated(options.isolate, shipped),
    cluster: clusterOf(options, shipped),
    reference: null,
  };
}

function checkedInstallation(
  objects: readonly AnyObject[],
  { program, programs = {}, deployment, manifests = [] }: ProgramCrashOptions,
): Installation {
  if (manifests.length > 0 && objects.length === 0)
    throw new ClusterOptionsError('the manifests have no objects; did the command that generates them fail?');
  try {
    return installationOf(objects, program[0] ?? '', deployment, Object.keys(programs));
  } catch (error) {
    throw error instanceof RangeError ? new ClusterOptionsError(error.message) : error;
  }
}

function isIsolated(requested: boolean | undefined, installation: Installation): boolean {
  if (!(requested ?? workloadsWithProgram(installation).length > 0)) return false;
  const blocker = sandboxBlocker();
  if (requested && blocker !== null) throw new ClusterOptionsError(`the operator cannot be isolated: ${blocker}`);
  return blocker === null;
}

/**
 * Returns the options for the cluster of a run. Each thread compiles its own code, so a short run is cheapest with few
 * threads. The timeouts are long, so that on a busy machine the cluster does not consider a slow node or its only
 * master dead.
 */
function clusterOf({ replicas = 1, cluster = {} }: ProgramCrashOptions, { operator }: Installation): ClusterOptions {
  const { masters = mastersOf(cluster, replicas === 1 ? 1 : 3).length, profile } = cluster;
  const timing = { nodeGraceMs: 50_000, ...(masters === 1 && { roleLeaseSeconds: 60 }), ...cluster.timing };
  // Real operators often spread three pods over nodes.
  const nodes = operator === null ? {} : { nodes: 3, nodesPerThread: 3 };
  return { threadsPerMaster: 1, ...nodes, ...cluster, masters, ...(profile === undefined && { timing }) };
}

function defaultJobs({ prepare, check, scenario, replicas, cluster }: ProgramCrashOptions): number {
  // Runs must be sequential if the test has functions, which can share variables between runs, or if the clusters would
  // share a port, a data directory or an etcd.
  const hasFunctions = [prepare, check, ...scenario].some((each) => typeof each === 'function');
  if (hasFunctions || (cluster?.port ?? cluster?.dataDirectory ?? cluster?.etcd) !== undefined) return 1;
  // The deadlines of an election leave no time to wait for a CPU.
  const forCpus = availableParallelism() * (replicas === 2 ? 1 : jobsPerCpu);
  const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.max(1, Math.min(forCpus, jobsMax, Math.floor(memory / bytesPerJob)));
}

async function readAll(manifests: readonly Manifest[]): Promise<readonly AnyObject[]> {
  return (
    await Promise.all(
      manifests.map((manifest) => readObjects(manifest, nodeSystem, warnsOfDuplicates(nodeEnvironment))),
    )
  ).flat();
}
