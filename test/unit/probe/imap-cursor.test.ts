import { describe, expect, it } from 'vitest'
import { batchMax, ImapCursor, triesMax } from '../../../probe/inbox/imap-cursor.ts'

function pick(cursor: ImapCursor, found: number[]): number[] {
  cursor.listed(found, { wallMs: 0, monotonicMs: 0 })
  return cursor.pick()
}

describe('the cursor of a return mailbox', () => {
  it('takes new UIDs in order and never twice', () => {
    const cursor = new ImapCursor()
    cursor.opened(1n)
    expect(pick(cursor, [9, 3, 3, 5])).toEqual([3, 5, 9])
    for (const uid of [3, 5, 9]) cursor.passed(uid)
    // `10:*` matches the last message even if its UID is lower.
    expect(pick(cursor, [9])).toEqual([])
    expect(cursor.lastUid).toBe(9)
  })

  it('purges only recorded messages', () => {
    const cursor = new ImapCursor()
    cursor.opened(1n)
    cursor.passed(1)
    cursor.recorded(2)
    cursor.failed(3)
    expect(cursor.purgeable()).toEqual([2])
    cursor.purged([2])
    expect(cursor.purgeable()).toEqual([])
  })

  it('resets when the mailbox is recreated, so that no unrelated message is purged', () => {
    const cursor = new ImapCursor()
    expect(cursor.opened(1n)).toBe(false)
    cursor.recorded(7)
    cursor.failed(8)
    expect(cursor.opened(1n)).toBe(false)
    expect(cursor.purgeable()).toEqual([7])
    expect(cursor.opened(2n)).toBe(true)
    expect(cursor.purgeable()).toEqual([])
    expect(cursor.lastUid).toBe(0)
    expect(pick(cursor, [1])).toEqual([1])
  })

  it('retries a failed message a limited number of times', () => {
    const cursor = new ImapCursor()
    cursor.opened(1n)
    for (let tries = 1; tries < triesMax; tries += 1) {
      expect(cursor.failed(4)).toBe(false)
      expect(pick(cursor, [4, 6])).toEqual([4, 6])
    }
    expect(cursor.failed(4)).toBe(true)
    expect(pick(cursor, [4, 6])).toEqual([6])
  })

  it('does not sweep a message that it has given up', () => {
    const cursor = new ImapCursor()
    for (let tries = 0; tries < triesMax; tries += 1) cursor.failed(4)
    cursor.sweep([4, 5])
    expect(cursor.pick()).toEqual([5])
  })

  it('takes at most one batch at a time, of the likely and the newest', () => {
    const cursor = new ImapCursor()
    cursor.opened(1n)
    expect(
      pick(
        cursor,
        Array.from({ length: 500 }, (_, index) => index + 1),
      ),
    ).toHaveLength(batchMax)
    cursor.prefer([7])
    expect(cursor.pick().slice(0, 2)).toEqual([7, 401])
  })
})
