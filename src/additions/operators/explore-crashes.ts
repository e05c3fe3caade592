/**
 * The public function `exploreCrashes`. It passes a test of an operator process to search/explore-operator.ts, and one
 * of a JavaScript controller to the lab, which runs it in simulation.
 */

import { fields, optional, pathOrUrl } from '../../base/argument-checks.ts';
import { checkArguments } from '../../lab/common/argument-checks.ts';
import type { CrashReport } from '../../lab/controllers/core/crash-report.ts';
import { exploreController } from '../../lab/controllers/explore-controller.ts';
import type { CrashModuleOptions, CrashOptions } from '../../lab/controllers/options.ts';
import { withCallSites } from '../../lab/user-code/user-lines.ts';
import type { ProgramReport } from './core/operator-report.ts';
import type { ProgramCrashOptions, ProgramModuleOptions } from './program-options.ts';
import { exploreOperator } from './search/explore-operator.ts';

/**
 * Tests a controller in simulation by injecting a fault at each of its requests. With `program`, tests an operator
 * process in any language against a cluster on real threads instead. Resolves with the report. Rejects with
 * ClusterOptionsError for invalid cluster options, and with RangeError for an invalid `only`.
 * @example await exploreCrashes({ program: ['./manager'], scenario: ['create.yaml', 'delete.yaml'] });
 */
export function exploreCrashes(options: ProgramCrashOptions | ProgramModuleOptions): Promise<ProgramReport>;
export function exploreCrashes(options: CrashModuleOptions): Promise<CrashReport>;
export function exploreCrashes(options: CrashOptions): Promise<CrashReport>;
export async function exploreCrashes(
  options: CrashOptions | CrashModuleOptions | ProgramCrashOptions | ProgramModuleOptions,
): Promise<CrashReport | ProgramReport> {
  checkArguments({ options: [options, fields({ module: optional(pathOrUrl) })] });
  return 'program' in options ? exploreOperator(options) : withCallSites(() => exploreController(options));
}
