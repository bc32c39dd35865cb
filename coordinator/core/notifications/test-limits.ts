/** How many test messages may be sent in 24 hours. */
import { dayMs } from '../../../common/durations.ts'
import type { ChannelKind } from './channels.ts'

export const testsPerCustomerMax = 100
/** Limited across all customers, because the recipient may not have agreed to them. Some also cost money. */
export const testsPerAddressMax: Partial<Record<ChannelKind, number>> = { sms: 3, email: 10, voice: 3 }
export const testCallsPerCustomerMax = 10
/** Also counts tests that may not have left. It leaves enough tries to correct a wrong password. */
export const triesPerAddressMax = 20

/** A test message of the last 24 hours, from the same customer or to the same address. */
export type EarlierTest = {
  created_ms: number
  channel: ChannelKind
  is_of_customer: boolean
  is_to_address: boolean
  /** It was accepted, is being sent, or has arrived. An error of the provider's own is none of these. */
  has_left: boolean
  may_have_arrived: boolean
}

/** The limit that blocks another test and when it clears, or null. `earlier` is sorted newest first. */
export function testLimitError(channel: ChannelKind, earlier: readonly EarlierTest[]) {
  const limits: [max: number | undefined | false, what: string, counts: (test: EarlierTest) => boolean][] = [
    [
      testsPerAddressMax[channel],
      `${channel === 'sms' ? 'test SMS' : 'test messages'} to this address`,
      (test) => test.is_to_address && test.has_left,
    ],
    [
      channel in testsPerAddressMax && triesPerAddressMax,
      `attempts to test this ${channel === 'email' ? 'address' : 'number'}`,
      // No other limit counts the operator's rejected SMS.
      (test) => test.is_to_address && (channel === 'sms' || test.may_have_arrived),
    ],
    // A customer's SMS count against the service level instead.
    [
      channel !== 'sms' && testsPerCustomerMax,
      'test messages',
      (test) => test.is_of_customer && test.channel !== 'sms',
    ],
    [
      channel === 'voice' && testCallsPerCustomerMax,
      'test calls',
      (test) => test.is_of_customer && test.channel === 'voice' && test.has_left,
    ],
  ]
  const reached = limits.flatMap(([max, what, counts]) => {
    const oldest = max ? earlier.filter(counts)[max - 1] : undefined
    return oldest === undefined ? [] : { what: `${max} ${what}`, again_ms: oldest.created_ms + dayMs }
  })
  return reached.toSorted((a, b) => b.again_ms - a.again_ms)[0] ?? null
}
