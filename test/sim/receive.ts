/** How a simulated probe handles an incoming message: probe/runner/match-mail.ts without authentication. */

import type { Spool } from '../../probe/link/spool.ts'
import type { Journal } from '../../probe/runner/journal.ts'
import type { Instant } from '../../probe/runner/round-trip-state.ts'
import type { RunningTests } from '../../probe/runner/running-tests.ts'
import { lateReturnOf } from '../../probe/runner/test-result.ts'
import type { Store } from '../../probe/store.ts'
import { arrivalOf, type Homecoming } from './mail.ts'

export type Receiver = {
  trips: RunningTests
  store: Pick<Store, 'transaction'>
  journal: Journal
  spool: Pick<Spool, 'put'>
  recorded: () => void
}

export function receive(receiver: Receiver, id: string, home: Homecoming, at: Instant): void {
  const { trips, store, journal, spool, recorded } = receiver
  const event = arrivalOf(home, at)
  if (trips.underWay(id) !== undefined) {
    trips.take(id, event)
    return
  }
  const past = journal.past(id)
  if (past === undefined || past.returned || event.kind !== 'returned') return
  const { back } = event
  const { monitorId, startedAt } = past
  store.transaction(() => {
    journal.markReturned(id)
    if (monitorId === null) return
    const late = {
      returnedAtMs: back.at.wallMs,
      rttMs: back.at.wallMs - startedAt.wallMs,
      stampAtMs: back.stampAtMs,
    }
    spool.put({ kind: 'late', id, body: lateReturnOf({ id, monitorId }, late) })
  })
  recorded()
}
