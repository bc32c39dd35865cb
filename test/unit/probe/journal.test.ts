import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createJournal } from '../../../probe/runner/journal.ts'
import { beginRoundTrip } from '../../../probe/runner/round-trip.ts'
import { type RunningTest, roundTripRulesOf, slotOrder } from '../../../probe/runner/test-order.ts'
import type { Sequence } from '../../../probe/schedule/retest.ts'
import { openStore } from '../../../probe/store.ts'
import { assignmentOf, uuidOf } from '../../support/probe/plans.ts'

const startedAt = { wallMs: Date.UTC(2026, 10, 23, 12), monotonicMs: 1234.5 }
const dayMs = 86_400_000

function test(id: number, slot: number, changes: Parameters<typeof assignmentOf>[0] = {}): RunningTest {
  const order = slotOrder(uuidOf(id), assignmentOf(changes), slot, slot * 1_200_000)
  return { order, state: beginRoundTrip(roundTripRulesOf(order), startedAt).state }
}

function journalAt(path = ':memory:', bootId = 'boot-1') {
  const store = openStore(path)
  onTestFinished(() => store.close())
  return createJournal({ store, bootId })
}

describe('the journal of a probe', () => {
  it('accepts a slot once, even after its test has ended', () => {
    const journal = journalAt()
    expect(journal.begin(test(1, 7))).toBe(true)
    expect(journal.begin(test(2, 7))).toBe(false)
    journal.end(uuidOf(1), true, startedAt.wallMs)
    expect(journal.begin(test(3, 7))).toBe(false)
    expect(journal.begin(test(4, 8))).toBe(true)
  })

  it('accepts one start time per monitor once, whichever generation claims it', () => {
    const journal = journalAt()
    expect(journal.begin(test(1, 7))).toBe(true)
    expect(journal.begin(test(2, 7, { id: uuidOf(200), generation: 2 }))).toBe(false)
  })

  it.each([
    [{ awaitsMailbox: true }, ['forward_mailbox', 'relay', 'network', 'peers']],
    [{ awaitsMailbox: false }, ['relay', 'network', 'peers']],
    [{ awaitsLookup: true }, ['network', 'peers']],
    [{ awaitsLookup: true, awaitsPeers: true }, ['peers']],
  ])('converts the flags %j of a test that 0.7 held', (flags, steps) => {
    const store = openStore(':memory:')
    const open = () => createJournal({ store, bootId: 'boot-1' })
    const { order, state } = test(1, 7)
    const held = { outcome: 'timeout', hard: false, detail: {}, finishedAt: startedAt } as const
    open().begin({ order, state: { ...state, phase: 'held', held, ...flags } })
    expect(open().underWay()[0]?.state.awaits).toEqual(steps)
  })

  it('gives a sequence of 0.3 a wait that does not bring its test forward', () => {
    const store = openStore(':memory:')
    const open = () => createJournal({ store, bootId: 'boot-1' })
    open().saveSequence({ monitorId: uuidOf(1), due: startedAt } as Sequence)
    expect(open().sequences()[0]?.sequence).toEqual({ monitorId: uuidOf(1), due: startedAt, waitMs: dayMs })
  })

  it('gives running tests to the next process, as last saved', () => {
    const directory = mkdtempSync(join(tmpdir(), 'mailscout-journal-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const path = join(directory, 'probe.sqlite')
    const first = journalAt(path)
    const saved = test(1, 1)
    first.begin(saved)
    first.begin(test(2, 2))
    const state = { ...saved.state, attempts: 4 }
    first.save(uuidOf(1), state)
    first.end(uuidOf(2), false, startedAt.wallMs)
    expect(journalAt(path, 'boot-2').underWay()).toEqual([{ order: saved.order, state, bootId: 'boot-1' }])
  })

  it('remembers a past test for a day, and whether its reply arrived', () => {
    const journal = journalAt()
    journal.begin(test(1, 1))
    expect(journal.past(uuidOf(1))).toBeUndefined()
    journal.end(uuidOf(1), false, startedAt.wallMs)
    expect(journal.past(uuidOf(1))).toMatchObject({ kind: 'test', returned: false, startedAt })
    journal.markReturned(uuidOf(1))
    journal.prune(startedAt.wallMs + dayMs)
    expect(journal.past(uuidOf(1))?.returned).toBe(true)
    journal.prune(startedAt.wallMs + dayMs + 3_600_001)
    expect(journal.past(uuidOf(1))).toBeUndefined()
  })

  it('never forgets a running test, however old', () => {
    const journal = journalAt()
    journal.begin(test(1, 1))
    journal.prune(startedAt.wallMs + 30 * dayMs)
    expect(journal.underWay()).toHaveLength(1)
  })

  it('keeps one re-test sequence per monitor', () => {
    const journal = journalAt()
    const sequence: Sequence = {
      monitorId: uuidOf(1),
      firstTestId: uuidOf(5),
      firstStartedAt: startedAt,
      cause: 'retest',
      waitMs: 30_000,
      attempt: 2,
      due: startedAt,
    }
    journal.saveSequence(sequence)
    journal.saveSequence({ ...sequence, due: null })
    expect(journal.sequences()).toEqual([{ sequence: { ...sequence, due: null }, bootId: 'boot-1' }])
    journal.dropSequence(uuidOf(1))
    expect(journal.sequences()).toEqual([])
  })
})
