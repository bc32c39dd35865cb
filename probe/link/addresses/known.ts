/** Which addresses of its coordinator a probe knows: its host's, and the learned ones. Pure. */
import { type Static, Type } from 'typebox'
import { AnnouncedAddress } from '../../../common/wire/address-change.ts'
import { nullable, Uuid } from '../../../common/wire/schema.ts'

/** It is stored, and may have more fields after a downgrade. */
export const KnownAddresses = Type.Object({
  /** MAILSCOUT_COORDINATORS and the root key's id, as they were when the others were learned. */
  host: Type.Array(Type.String()),
  root: Type.String(),
  /** Newest first. The probe has had a session at each. */
  learned: Type.Array(AnnouncedAddress.properties.link),
  announced: nullable(AnnouncedAddress),
  /** The announcement after which the host's setting was changed. */
  overridden_id: nullable(Uuid),
})
export type KnownAddresses = Static<typeof KnownAddresses>

/** Each address that is dead costs a timeout in every round of attempts. */
const learnedMax = 3

/** Whoever had a root key that has been replaced may have announced the learned addresses. */
export function atStart(
  stored: KnownAddresses | undefined,
  host: readonly string[],
  root: string,
): KnownAddresses {
  const fresh = { host: [...host], root, learned: [], announced: null, overridden_id: null }
  if (stored === undefined || stored.root !== root) return fresh
  if (stored.host.join() === host.join()) return stored
  return { ...fresh, announced: stored.announced, overridden_id: stored.announced?.id ?? null }
}

/** In order of preference. */
export const linksOf = ({ learned, host }: KnownAddresses): string[] => [...new Set([...learned, ...host])]

/** Where the probe should have its session. Undefined if that is up to its host. */
export const wantedLink = ({ announced, overridden_id, learned }: KnownAddresses): string | undefined =>
  announced !== null && announced.id !== overridden_id ? announced.link : learned[0]

export function afterSession(known: KnownAddresses, link: string): KnownAddresses {
  if (link !== wantedLink(known) || link === known.learned[0]) return known
  return { ...known, learned: [...new Set([link, ...known.learned])].slice(0, learnedMax) }
}
