import { MailscoutError } from '../../common/errors.ts'
import type { TargetVerdict } from '../../common/smtp/address-policy.ts'
import { type MailResolver, resolveHost } from '../../common/smtp/mx.ts'

/** How a server that the coordinator has named is found, and which of its addresses may be used. */
export type Guard = { resolver: MailResolver; admit: (address: string, port: number) => TargetVerdict }

/** Each `turn` gets the host's next address, as the one before may be unreachable. */
export async function allowedAddress(
  { host, port }: { host: string; port: number },
  { resolver, admit }: Guard,
  turn: number,
): Promise<string> {
  const { addresses } = await resolveHost(host, resolver)
  const verdicts = addresses.map(({ address }) => ({ address, ...admit(address, port) }))
  const allowed = verdicts.filter((verdict) => verdict.allowed)
  const chosen = allowed[turn % allowed.length]
  if (chosen !== undefined) return chosen.address
  const reasons = verdicts.flatMap((verdict) => (verdict.allowed ? [] : verdict.reason))
  throw new MailscoutError('TARGET_FORBIDDEN', `${host} is not allowed: ${reasons.join('; ')}`)
}
