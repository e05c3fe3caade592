/** Formats the report of `lab operator` as JUnit XML, which CI services show. Each fault is a test case. */

import { escapeXml } from '../../../lab/reports/core/format.ts';
import { exemptions } from './omissions.ts';
import { isUndecided, isUnsteady, type OperatorResult } from './operator-report.ts';

interface TestCase {
  readonly name: string;
  readonly durationMs: number;
  readonly problem: 'failure' | 'error' | 'skipped' | null;
  /** The first line is the message. */
  readonly lines: readonly string[];
  readonly isResumed?: boolean | undefined;
}

/**
 * Adds a last test case for the search as a whole, so that an inconclusive search does not look like a success.
 * `doubts` are the reasons why it is inconclusive.
 */
export function junitText(
  doubts: readonly string[],
  results: readonly OperatorResult[] = [],
  untried: readonly string[] = [],
): string {
  const problem = doubts.length > 0 ? 'error' : null;
  const search: TestCase = { name: 'the search is complete', durationMs: 0, problem, lines: doubts };
  const skipped = untried.map(
    (name): TestCase => ({ name, durationMs: 0, problem: 'skipped', lines: ['the fault was not tried'] }),
  );
  const cases = [...results.map(testCase), ...skipped, search];
  const count = (type: TestCase['problem']): number => cases.filter((each) => each.problem === type).length;
  const counts = `failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    `  <testsuite name="threemaster lab operator" tests="${cases.length}" ${counts}>`,
    ...cases.map((each) => `    ${caseText(each)}`),
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n');
}

function testCase(result: OperatorResult): TestCase {
  const { faults: name, durationMs, errors, steps, output, isHit, isResumed } = result;
  const known = { name, durationMs, isResumed };
  const lines = [...errors, '', ...steps, '', ...output];
  if (isUnsteady(result))
    return { ...known, problem: 'error', lines: [`not confirmed by a second run: ${errors[0]}`, ...lines.slice(1)] };
  if (errors.length > 0) return { ...known, problem: 'failure', lines };
  if (isUndecided(result)) return { ...known, problem: 'skipped', lines: [exemptions.noise] };
  return { ...known, problem: isHit ? null : 'skipped', lines: ['the fault was not injected'] };
}

function caseText({ name, durationMs, problem, lines, isResumed }: TestCase): string {
  const head = `<testcase classname="operator" name="${escapeXml(name)}" time="${(durationMs / 1_000).toFixed(1)}"`;
  const message = escapeXml(lines[0]?.split('\n')[0] ?? '');
  const body = [
    problem === null ? '' : `<${problem} message="${message}">${escapeXml(lines.join('\n'))}</${problem}>`,
    isResumed ? '<system-out>taken over from an earlier search, without a run</system-out>' : '',
  ].join('');
  return body === '' ? `${head}/>` : `${head}>${body}</testcase>`;
}
