/** How a probe learns a new address of its coordinator. */
import { type Static, Type } from 'typebox'
import { literals, nullable, strict, Uuid } from './schema.ts'

export const linkLengthMax = 300

/** `link` is the URL of the probe link. `id` tells a repeated announcement from a new one. */
export const AnnouncedAddress = strict({
  id: Uuid,
  link: Type.String({ maxLength: linkLengthMax, pattern: '^wss://[^\\s@]+$' }),
})
export type AnnouncedAddress = Static<typeof AnnouncedAddress>

export const problemLengthMax = 300

/**
 * `trying`: the new address has not worked yet. `leaving`: it has answered, and the next session is there.
 * `learned`: it has had a session there. `overridden`: MAILSCOUT_COORDINATORS has been changed since.
 */
export const AddressState = strict({
  id: Uuid,
  state: literals('trying', 'leaving', 'learned', 'overridden'),
  /** Why the last attempt failed. */
  problem: nullable(Type.String({ maxLength: problemLengthMax })),
})
export type AddressState = Static<typeof AddressState>
