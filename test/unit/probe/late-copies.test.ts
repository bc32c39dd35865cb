import { expect, test } from 'vitest'
import { LateCopies } from '../../../probe/runner/late-copies.ts'
import type { RoundTrip } from '../../../probe/runner/round-trip-state.ts'

const bothWays = { inMailbox: true, bothWays: true }

test.each([
  ['a round trip that needs a reply', { course: {} }, [false, false]],
  ['a round trip that accepts a copy', { course: { acceptEcho: true } }, [true, true]],
  ['a mailbox check that missed both directions', { course: bothWays }, [false, true]],
  ['one that missed only the outgoing message', { course: bothWays, found: {} }, [true, true]],
  ['one that could not log in', { course: bothWays, ending: { outcome: 'auth' } }, [false, false]],
])('late mail in the inbox, then in the mailbox: %s', (_, state, isComplete) => {
  const copies = new LateCopies()
  copies.ended('test', { ending: { outcome: 'timeout' }, echo: null, ...state } as RoundTrip)
  expect([copies.arrived('test', 'inbox'), copies.arrived('test', 'mailbox')]).toEqual(isComplete)
})
