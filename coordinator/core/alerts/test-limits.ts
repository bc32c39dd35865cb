/** How many test messages may be sent in 24 hours on the channels other than SMS. */
import type { ChannelKind } from './channels.ts'

export const testsPerCustomerMax = 100

/** These reach somebody who has not agreed to it, whichever customer asks. A call also costs money. */
export const testsPerAddressMax: Partial<Record<ChannelKind, number>> = { email: 10, voice: 3 }
export const testCallsPerCustomerMax = 10

/** In the last 24 hours. `to_address` leaves out the tests that certainly did not arrive. */
export type EarlierTests = { of_customer: number; calls_of_customer: number; to_address: number }

/** Why no further test may be sent now; null if one may. */
export function testLimitFault(channel: ChannelKind, earlier: EarlierTests): string | null {
  const addressMax = testsPerAddressMax[channel] ?? Number.POSITIVE_INFINITY
  if (earlier.to_address >= addressMax) return `This address was sent ${addressMax} test messages`
  if (earlier.of_customer >= testsPerCustomerMax) return `${testsPerCustomerMax} test messages were sent`
  if (channel === 'voice' && earlier.calls_of_customer >= testCallsPerCustomerMax)
    return `${testCallsPerCustomerMax} test calls were made`
  return null
}
