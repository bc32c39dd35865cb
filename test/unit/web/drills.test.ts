import { expect, test } from 'vitest'
import type { Drill, DrillMessage } from '../../../coordinator/web/api/resources.ts'
import { drillCost, drillResult } from '../../../coordinator/web/text/drills.ts'

const started_at = '2026-11-23T03:00:00Z'
const ends_at = '2026-11-23T03:01:10Z'

type Outcome = DrillMessage['status'] | 'answered'
const messageOf = (outcome: Outcome) =>
  outcome === 'answered'
    ? { status: 'delivered', answered_at: ends_at }
    : { status: outcome, answered_at: null }

test.each<[Drill['status'], Outcome[], string, string]>([
  ['running', ['sent', 'planned'], 'idle', 'Nobody has acknowledged yet.'],
  ['running', ['retrying', 'planned'], 'warn', 'Nobody has acknowledged yet, and the only message failed.'],
  ['acknowledged', ['sent', 'answered'], 'good', 'Ann acknowledged after 1 min 10 s.'],
  ['acknowledged', ['sent'], 'warn', 'Ann acknowledged after 1 min 10 s, but no message was answered.'],
  [
    'acknowledged',
    ['failed', 'answered', 'cancelled'],
    'warn',
    'Ann acknowledged after 1 min 10 s, but 1 of 2 messages failed.',
  ],
  ['unanswered', ['sent', 'unanswered'], 'bad', 'Nobody acknowledged within 1 min 10 s.'],
  ['unanswered', ['failed'], 'bad', 'Nobody acknowledged within 1 min 10 s, and the only message failed.'],
  ['stopped', ['sent'], 'idle', 'Stopped after 1 min 10 s.'],
])('the result of a drill that is %s, with the messages %j', (status, outcomes, tone, sentence) => {
  const drill = { status, started_at, ends_at, acknowledged_by: 'Ann', messages: outcomes.map(messageOf) }
  expect(drillResult(drill as Drill)).toMatchObject({ tone, sentence })
})

test.each([
  [0, 0, 'No paid SMS or calls'],
  [1, 0, 'Up to 1 SMS'],
  [0, 1, 'Up to 1 phone call'],
  [3, 2, 'Up to 3 SMS and 2 phone calls'],
])('the cost of %i SMS and %i calls', (sms, calls, text) => {
  expect(drillCost({ sms, calls })).toBe(text)
})
