import type { Outcome } from '../../../common/wire/results.ts'

/**
 * What self-checks show about a failing test that ran from 0 s to 600 s. These cases test both the rule and
 * the store's loading of its inputs.
 */
export type SelfCheckCase = {
  what: string
  /** Default: `timeout`. */
  outcome?: Outcome
  /** `atS`: when it was sent. `lost`: true if no reply came, or else how it failed. */
  trips: { to: 'a' | 'b' | 'dead' | 'customer'; atS: number; lost?: true | Outcome }[]
  /** The send time of the probe's newest passing test of another monitor. */
  elsewhereAtS?: number
  /** The same for another monitor in the customer's own mail domain. */
  toCustomerAtS?: number
  /** That of the step at which the test failed. */
  state: 'works' | 'broken' | 'unknown'
}

const longOutage = Array.from({ length: 400 }, (_, index) => ({
  to: 'a' as const,
  atS: 700 + 8 * index,
  lost: true as const,
}))

export const selfCheckCases: SelfCheckCase[] = [
  { what: 'none is known', trips: [], state: 'unknown' },
  { what: 'one returned', trips: [{ to: 'a', atS: 120 }], state: 'works' },
  {
    what: 'one returned that was sent a minute after the end',
    trips: [{ to: 'a', atS: 660 }],
    state: 'works',
  },
  { what: 'one returned that was sent later', trips: [{ to: 'a', atS: 661 }], state: 'unknown' },
  { what: 'one returned that was sent before', trips: [{ to: 'a', atS: -1 }], state: 'unknown' },
  { what: 'one was lost', trips: [{ to: 'a', atS: 120, lost: true }], state: 'broken' },
  {
    what: 'one was lost to a reference that had answered nobody before',
    trips: [{ to: 'dead', atS: 120, lost: true }],
    state: 'unknown',
  },
  {
    what: 'one was lost long before',
    trips: [{ to: 'a', atS: -8, lost: true }],
    state: 'unknown',
  },
  {
    what: 'one was lost just before, none with it',
    trips: [
      { to: 'a', atS: -0.4, lost: true },
      { to: 'a', atS: 6.6 },
    ],
    state: 'broken',
  },
  {
    what: 'one of two was lost just before, and the other returned',
    trips: [
      { to: 'a', atS: -0.4, lost: true },
      { to: 'b', atS: -0.4 },
    ],
    state: 'unknown',
  },
  { what: 'one was lost after', trips: [{ to: 'a', atS: 601, lost: true }], state: 'unknown' },
  {
    what: 'one of two that were sent at the same time returned: the other reference is out of order',
    trips: [
      { to: 'a', atS: 120, lost: true },
      { to: 'b', atS: 120 },
    ],
    state: 'works',
  },
  {
    what: 'another returned that was sent in the same minute, when a gap in our own inbox may have been over',
    trips: [
      { to: 'a', atS: 120, lost: true },
      { to: 'b', atS: 130 },
    ],
    state: 'broken',
  },
  {
    what: 'one was lost, and mail sent elsewhere beside it came back',
    trips: [{ to: 'a', atS: 120, lost: true }],
    elsewhereAtS: 121,
    state: 'unknown',
  },
  {
    what: 'one was lost, and mail sent elsewhere came back that was sent too long after it',
    trips: [{ to: 'a', atS: 120, lost: true }],
    elsewhereAtS: 121.001,
    state: 'broken',
  },
  {
    what: "one was lost, and mail to the customer's own domain beside it came back",
    trips: [{ to: 'a', atS: 120, lost: true }],
    toCustomerAtS: 121,
    state: 'broken',
  },
  {
    what: "one returned from the customer's own domain",
    trips: [{ to: 'customer', atS: 120 }],
    state: 'unknown',
  },
  {
    what: 'one was lost, mail sent elsewhere beside it came back, and the reference answers the next',
    trips: [
      { to: 'a', atS: 120, lost: true },
      { to: 'a', atS: 540 },
    ],
    elsewhereAtS: 121,
    state: 'broken',
  },
  {
    what: 'one of two returned at the edge of a gap in our own inbox: the reference of the other answers the next',
    trips: [
      { to: 'a', atS: 120, lost: true },
      { to: 'b', atS: 120 },
      { to: 'a', atS: 127 },
      { to: 'b', atS: 127 },
    ],
    state: 'broken',
  },
  {
    what: 'a reference that was out of order answers again when the test is long over',
    trips: [
      { to: 'a', atS: 120, lost: true },
      { to: 'b', atS: 120 },
      { to: 'a', atS: 661 },
    ],
    state: 'works',
  },
  {
    what: 'one was lost, and hundreds were after it',
    trips: [{ to: 'a', atS: 120, lost: true }, ...longOutage],
    state: 'broken',
  },
  {
    what: 'one came back without a stamp: that reference has no responder',
    trips: [{ to: 'a', atS: 120, lost: 'echo' }],
    state: 'works',
  },
  {
    what: 'one got out and was lost, beside a test whose mail never got out',
    outcome: 'unreachable',
    trips: [
      { to: 'a', atS: 120, lost: true },
      { to: 'a', atS: 540 },
    ],
    state: 'works',
  },
  {
    what: 'one never got out, as the mail of the test',
    outcome: 'unreachable',
    trips: [
      { to: 'a', atS: 120, lost: 'unreachable' },
      { to: 'a', atS: 540 },
    ],
    state: 'broken',
  },
  {
    what: 'one was cut short as the probe was started again, beside a test that never got its mail out',
    outcome: 'unreachable',
    trips: [
      { to: 'a', atS: 120, lost: 'not_run' },
      { to: 'a', atS: 540 },
    ],
    state: 'works',
  },
  {
    what: 'one never got out, beside a test whose mail did not come back',
    trips: [
      { to: 'a', atS: 120, lost: 'unreachable' },
      { to: 'a', atS: 540 },
    ],
    state: 'broken',
  },
]
