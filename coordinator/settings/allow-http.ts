/** MAILSCOUT_ALLOW_HTTP_FROM: the public networks that may sign in without HTTPS. */
import { type Network, parseNetwork } from '../../common/smtp/address-policy.ts'

/** Throws an error whose message completes the sentence "NAME …". */
export function parseAllowHttpFrom(text: string): Network[] {
  const entries = /^anywhere$/i.test(text) ? ['0.0.0.0/0', '::/0'] : (text.match(/[^\s,;]+/g) ?? [])
  return entries.map((entry) => {
    const network = parseNetwork(entry)
    if (network !== undefined) return network
    throw new Error(
      `must be anywhere, or addresses and networks like 198.51.100.0/24, not ${JSON.stringify(entry)}`,
    )
  })
}
