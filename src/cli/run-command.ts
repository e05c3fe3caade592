/** Parses the command line, and runs the command. Large commands are loaded when needed, so the others start faster. */

import { readFileSync } from 'node:fs';
import { cliAdditions } from './cli-additions.ts';
import { withConfig } from './config.ts';
import {
  type CommandContext,
  control,
  deleteCluster,
  listClusters,
  showActors,
  showStatus,
  showWhy,
} from './control.ts';
import { parseCommandLine } from './core/command-line.ts';
import type { Invocation } from './core/invocation.ts';
import { askForFaults, listFaultKinds, listFaultPlans, runFaultPlan } from './fault-plans.ts';
import { Home } from './home.ts';
import { runWithLock } from './lock.ts';
import { printLogs } from './logs.ts';
import { plainMessageOf } from './plain-errors.ts';
import { recoverCluster } from './recover.ts';
import { restoreFromEtcd } from './restore.ts';
import type { Start } from './start.ts';
import { processTerminal as terminal } from './terminal.ts';
import { asTyped, ownCommand } from './typed-command.ts';
import { watchStatus } from './watch-status.ts';

const packageFile = new URL('../package.json', import.meta.url);
/**
 * The environment variable for the administrator's token. Other users of the machine can see the option `--token` for a
 * moment.
 */
const tokenVariable = 'THREEMASTER_TOKEN';
const manifest = new URL('../examples/shop.yaml', import.meta.url);
const { version } = JSON.parse(readFileSync(packageFile, 'utf8')) as { version: string };

/** `words` are the arguments without the name of the program. */
export function parse(words: readonly string[]): Invocation {
  return parseCommandLine(words, version);
}

/** Returns the exit code. Errors are printed. `detach` carries out `start --detach`. */
export async function runCommand(invocation: Invocation, detach?: Start): Promise<number> {
  try {
    return await carryOut(invocation, detach);
  } catch (error) {
    const message = plainMessageOf(error, new Home().path) ?? (error as Error).stack ?? String(error);
    terminal.warn(`threemaster: ${asTyped(message)}`);
    return 1;
  }
}

async function carryOut(invocation: Invocation, detach: Start | undefined): Promise<number> {
  const context: CommandContext = { home: new Home(), terminal, command: ownCommand() };
  switch (invocation.type) {
    case 'print':
      (invocation.exitCode === 0 ? process.stdout : process.stderr).write(invocation.text);
      return invocation.exitCode;
    case 'demo':
      return (await import('./demo/cluster.ts')).showDemo(context, invocation, manifest);
    case 'start': {
      const { startHere, titleOf } = await import('./start.ts');
      process.title = titleOf(invocation.name);
      const start = invocation.isDetached ? (detach ?? (await import('./detached.ts')).startDetached) : startHere;
      const request = { ...tokenOfEnvironment(process.env), ...invocation.request };
      const order = await withConfig({ name: invocation.name, request }, invocation.isUnnamed === true);
      process.title = titleOf(order.name);
      return start(context, order, invocation.output);
    }
    case 'serve':
      return (await import('./detached.ts')).serveDetached(context);
    case 'playground':
    case 'push':
    case 'image':
    case 'envtest':
      return cliAdditions.get(invocation.type).run(context, invocation, version);
    case 'lab':
      await cliAdditions.get('lab').prepareLab();
      return (await import('./lab/lab.ts')).runLab(invocation.request, terminal);
    case 'runFaults':
      return runFaultPlan(context, invocation.name, invocation.request, invocation.output);
    case 'lock':
      return runWithLock(context, invocation.name, invocation.request);
    case 'restoreSnapshot':
      return restoreFromEtcd(context, invocation, invocation.output);
    case 'recover':
      return recoverCluster(context, invocation);
    case 'injectFault':
      return askForFaults(context, invocation.name, invocation.command, invocation.output);
    case 'listFaultKinds':
      return listFaultKinds(context, invocation.output);
    case 'listFaults':
      return listFaultPlans(context, invocation.output);
    case 'logs':
      return printLogs(context, invocation.name, invocation.request, invocation.output);
    case 'completion':
    case 'complete': {
      const { printCompletion } = await import('./completion.ts');
      return printCompletion(context, invocation, version);
    }
    case 'watchStatus':
      return watchStatus(context, invocation.name, invocation.output);
    case 'list':
      return listClusters(context, invocation.output);
    case 'prewarm': {
      const { manageStandby } = await import('./standby/standby-command.ts');
      return manageStandby(context, invocation.request, invocation.output);
    }
    case 'delete':
      return deleteCluster(context, invocation.name, invocation.output);
    case 'control': {
      const { name, command, output } = invocation;
      if (command.type === 'status') return showStatus(context, name, output);
      if (command.type === 'actors') return showActors(context, name, command, output);
      if (command.type === 'why') return showWhy(context, name, command, output);
      return control(context, name, command, output);
    }
  }
}

/** Returns the administrator's token and removes it from the environment, which programs in pods can inherit. */
function tokenOfEnvironment(environment: NodeJS.ProcessEnv): { readonly adminToken?: string } {
  const { [tokenVariable]: adminToken = '' } = environment;
  delete environment[tokenVariable];
  return adminToken === '' ? {} : { adminToken };
}
