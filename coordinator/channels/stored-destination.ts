/**
 * A destination as it is stored and shown. Its `address` identifies the recipient in the API, the outbox and
 * the logs, so a secret address is replaced by a mask that is stable for the same secret.
 */
import type { ChannelKind } from '../core/notifications/channels.ts'
import type { Destination, FieldName } from './channel.ts'
import { channels } from './kinds.ts'

export type ShownDestination = {
  kind: ChannelKind
  address: string
  /** The other fields, with secrets masked. */
  options: Partial<Record<'token' | 'url', string>> & { monthly_test?: true }
}

/** Placeholder for a stored secret. If a client sends it back, the secret is kept. */
export const mask = '********'

export const isMasked = (text: string): boolean => /\*{8}|\*{3}[0-9a-f]{12}/.test(text)

export const hasSecrets = (destination: Destination): boolean =>
  Object.entries(channels[destination.kind].fields).some(
    ([name, { secret }]) => secret && destination[name as FieldName] !== undefined,
  )

/** `fingerprint` must be keyed: an ntfy topic could be guessed from a plain hash. */
export function shownOf(destination: Destination, fingerprint: (text: string) => string): ShownDestination {
  const { kind, address, token, url } = destination
  const options = { ...(token === undefined ? {} : { token: mask }), ...(url === undefined ? {} : { url }) }
  if (!channels[kind].fields.address.secret) return { kind, address, options }
  const host = URL.canParse(address) ? `${new URL(address).origin}/` : ''
  return { kind, address: `${host}***${fingerprint(`${kind} ${address}`)}`, options }
}

/** Where the destination's secrets go. Null for the provider's default server or the operator's account. */
export const urlOf = ({ kind, address, url }: Destination): URL | null =>
  url !== undefined
    ? new URL(url)
    : channels[kind].fields.address.secret && URL.canParse(address)
      ? new URL(address)
      : null
