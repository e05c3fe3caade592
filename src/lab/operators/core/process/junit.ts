/** The report about an operator as JUnit XML, which CI services show. Each fault is a test case. */

import { escapeHtml } from '../../../reports/core/html.ts';
import { isUnsteady, type OperatorResult, type ProgramReport } from './operator-report.ts';

interface TestCase {
  readonly name: string;
  readonly durationMs: number;
  readonly problem: 'failure' | 'error' | 'skipped' | null;
  /** The first line is the message. */
  readonly lines: readonly string[];
}

/** A last case stands for the search as a whole, so that an undecided one does not look like a success. */
export function junitText({ doubts }: ProgramReport, results: readonly OperatorResult[]): string {
  const problem = doubts.length > 0 ? 'error' : null;
  const search: TestCase = { name: 'the search is complete', durationMs: 0, problem, lines: doubts };
  const cases = [...results.map(testCase), search];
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
  const { faults: name, durationMs, errors, steps, output, isHit } = result;
  if (errors.length === 0)
    return { name, durationMs, problem: isHit ? null : 'skipped', lines: ['the fault was not injected'] };
  const lines = [...errors, '', ...steps, '', ...output];
  return { name, durationMs, problem: isUnsteady(result) ? 'error' : 'failure', lines };
}

function caseText({ name, durationMs, problem, lines }: TestCase): string {
  const head = `<testcase classname="operator" name="${xmlText(name)}" time="${(durationMs / 1_000).toFixed(1)}"`;
  if (problem === null) return `${head}/>`;
  return `${head}><${problem} message="${xmlText(lines[0] ?? '')}">${xmlText(lines.join('\n'))}</${problem}></testcase>`;
}

/** XML cannot contain control characters, not even as references. */
function xmlText(text: string): string {
  return escapeHtml(text.replace(/(?![\t\n])\p{Cc}/gu, ''));
}
