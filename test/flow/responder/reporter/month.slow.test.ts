/** A month of ordinary mail through the real script and the real kinds of warnings, with a run each day. */

import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { statSync } from 'node:fs'
import { expect, test } from 'vitest'
import { reconcile } from '../../../../coordinator/core/warnings/reconcile.ts'
import type { Warning } from '../../../../coordinator/core/warnings/warning.ts'
import { CountingReporter, dayS, hourS, totalOf } from '../../../support/responder/counting-reporter.ts'
import type { MailLog, Provider } from '../../../support/responder/mail-log.ts'
import { byLevel } from '../../../support/thorough.ts'

const providers: Provider[] = ['google', 'other', 'microsoft_365', 'google', 'gmx', 'other', 'yahoo']
/** The second newsletter is sent on day 9. */
const days = byLevel({ gate: 10, all: 30 })
const rotations = ['mv $0 $0.1', 'cp $0 $0.1; : >$0', 'mv $0 $0.1; gzip $0.1']

/** The divisors are primes, so that the mishaps meet in ever new ways. */
function sendOne(log: MailLog, serial: number, login: string): 'delivered' | 'rejected' | 'mistyped' {
  const message = { login, provider: providers[serial % providers.length] ?? 'other' }
  if (serial % 11 === 0) {
    log.send({ ...message, reply: '550 5.1.1 <zelda@zelda.example>: User unknown' })
    log.send({ from: '' })
    return 'mistyped'
  }
  if (serial % 53 === 0) {
    log.send({ ...message, stage: 'end of DATA', reply: '550 5.7.1 Zelda, this looks like spam' })
    return 'rejected'
  }
  const id = log.arrive(message)
  if (serial % 5 === 0) log.attempt(id, { ...message, reply: '450 4.7.1 Greylisted' })
  log.attempt(id, message)
  log.remove(id)
  return 'delivered'
}

test.each([
  ['postfix', 20],
  ['exim', 100],
] as const)(
  '%s with %i messages a day warns only of the first newsletter',
  async (system, daily) => {
    const server = new CountingReporter(system)
    const { log } = server
    server.tool('df', '')
    const startS = log.nowS
    const opened = new Map<string, string>()
    let warnings: Warning<'reporter'>[] = []
    let serial = 0
    for (let day = 0; day < days; day++) {
      const sent = { delivered: 0, rejected: 0, mistyped: 0 }
      log.nowS = startS + day * dayS + 8 * hourS
      for (let at = 0; at < daily; at++) {
        log.nowS += (10 * hourS) / daily
        sent[sendOne(log, ++serial, `zelda${at % 9}`)]++
        log.arrive({ client: `198.51.100.${at}`, ...(serial % 97 === 0 && { filter: 'open' }) })
        log.block(`203.0.113.${at}`, 'Listed by XBL')
        if (at === 9 && day % 2 === 1) server.rotate(`rm -f $0.*; ${rotations[day % 3]}`)
      }
      if (day % 7 === 2) for (let at = 0; at < 600 + day; at++) sent[sendOne(log, ++serial, 'zelda-news')]++
      // The counts of a day reach back to a full hour, which must not be one with mail.
      log.nowS += hourS
      const state = await server.post()
      assert.ok(state.traffic?.is_partial === false)
      const counted = [totalOf(state.traffic, 'delivered'), totalOf(state.traffic, 'rejected')]
      expect(counted, `day ${day}`).toEqual([sent.delivered, sent.rejected])
      const now_ms = log.nowS * 1000
      const evidence = { now_ms, reported_ms: now_ms, listening_since_ms: 0, state }
      warnings = reconcile('reporter', warnings, evidence, randomUUID)
      for (const { id, kind } of warnings) if (!opened.has(id)) opened.set(id, `${kind} on day ${day}`)
      if (day > 4) expect(warnings.filter(({ closed_ms }) => closed_ms === null)).toEqual([])
    }
    expect([...opened.values()]).toEqual(['sending_surge on day 2'])
    expect(statSync(server.stateFile).size).toBeLessThan(10_000)
  },
  300_000,
)
