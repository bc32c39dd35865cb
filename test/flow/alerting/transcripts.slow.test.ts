/**
 * Who is alerted, when, and through which gateway: one transcript file per rule, run on PostgreSQL with a
 * clock that the transcript sets. test/support/transcript.ts describes the format, and alerting/transcript.ts
 * the steps.
 *
 * `REWRITE=1 npx vitest run test/flow/alerting/transcripts.slow.test.ts` writes the current results into the files.
 * Review the diff.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import { playAlertTranscript } from '../../support/alerting/transcript.ts'
import { type ClockedDatabase, clockedDatabase } from '../../support/database/clock.ts'
import { firstInGate } from '../../support/thorough.ts'
import { parseTranscripts } from '../../support/transcript.ts'
import { transcriptsIn } from '../../support/transcript-files.ts'

let own: ClockedDatabase
beforeAll(async () => {
  own = await clockedDatabase()
  await ensureServiceLevels({ database: own.database, runtime: systemRuntime })
})
afterAll(() => own?.drop())

transcriptsIn('../flow/alerting/testdata', (transcript) => playAlertTranscript(own, transcript))

/**
 * The time, recipient and keyword of each message. Only these are compared, because the team's texts name the
 * customer and its log has less detail.
 */
const messagesIn = (lines: readonly string[]) =>
  lines.flatMap((line) =>
    / for /.test(line) && !line.includes(': ')
      ? line
      : (/^\S+ [^:]+: [A-Z]{2,}( [A-Z]{2,})*/.exec(line)?.[0] ?? []),
  )

describe.each(
  firstInGate(1, [
    'escalation',
    'changes',
    'maintenance',
    'on-call',
    'groups',
    'order',
    'flapping',
    'undelivered',
  ]),
)('the team is alerted like a customer: %s', (name) => {
  const transcripts = parseTranscripts(
    name,
    readFileSync(join(import.meta.dirname, `testdata/${name}.txt`), 'utf8'),
  )
  // Only the customer gets NOT WATCHED, and what an operator acknowledges depends on it.
  const shared = transcripts.filter(({ steps }) => !steps.some(({ words }) => words[0] === 'unconfirmed'))
  test.each(shared.map((transcript) => [transcript.name, transcript] as const))(
    '%s',
    async (_, transcript) => {
      for (const [{ at, expected }, told] of await playAlertTranscript(own, transcript, true))
        expect(messagesIn(told), at).toEqual(messagesIn(expected ?? []))
    },
  )
})
