/** What tests need of a probe. It imports no schema, because `mailscout check` loads it. */
import type { TargetOf } from './assignment.ts'

/**
 * Enrollment and the probe certificate need an address. A probe that receives no mail enrolls with one in
 * this domain, which cannot exist (RFC 2606).
 */
export const noReturnDomain = 'no-return.invalid'

export const isReturnAddress = (address: string): boolean =>
  address !== '' && !address.endsWith(`.${noReturnDomain}`)

/** A relay chooses the server and the port itself. */
export const isRelayable = ({ host, port = 25 }: Pick<TargetOf<'roundtrip'>, 'host' | 'port'>): boolean =>
  host === undefined && port === 25
