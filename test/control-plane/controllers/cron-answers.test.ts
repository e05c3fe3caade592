/**
 * Cron schedules against the responses of Kubernetes 1.34 that test/external/controllers/cronjob.slow.test.ts has recorded.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type CronCase, ourAnswer, recordedAnswersFile } from '../../support/cases/cron-cases.ts';

type Row = CronCase & { readonly nowMs: number; readonly answer: string };

const rows = JSON.parse(readFileSync(recordedAnswersFile, 'utf8')) as readonly Row[];

test.each(rows)('$schedule in $timeZone since $lastScheduleTime gives $answer', ({ nowMs, answer, ...cronCase }) => {
  expect(ourAnswer(cronCase, nowMs)).toBe(answer);
});
