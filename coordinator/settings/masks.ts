/** Masks the secrets of an account or a gateway, and restores them when a client sends the mask back. */
import { isDeepStrictEqual } from 'node:util'
import { isMasked, mask } from '../channels/stored-destination.ts'

type Entry = Record<string, unknown>

const secretName = /secret|password|token/

/** The templates of an `http` gateway may hold a password anywhere. */
function masked(name: string, value: unknown, { kind }: Entry): unknown {
  if (secretName.test(name) || name === 'body') return mask
  if (name === 'headers')
    return Object.fromEntries(Object.keys(value as Entry).map((header) => [header, mask]))
  if (name !== 'url' || !URL.canParse(String(value))) return value
  const { origin, username, password } = new URL(String(value))
  return kind === 'http' || username + password !== '' ? `${origin}/${mask}` : value
}

/** For a URL that is itself a credential. */
export const maskedUrl = (url: string | null): string | null => url && `${new URL(url).origin}/${mask}`

export const withMasks = <E extends object>(entry: E): E =>
  Object.fromEntries(
    Object.entries(entry).map(([name, value]) => [name, masked(name, value, entry as Entry)]),
  ) as E

const hostOf = ({ kind, host, url }: Entry): string =>
  `${kind} ${host ?? (URL.canParse(String(url)) ? new URL(String(url)).origin : url)}`

export type MaskError = { field: string; message: string }

/** Replaces the masks in `typed` with the secrets from `stored`, but only if the host is unchanged. */
export function withoutMasks<E extends object>(
  typed: E,
  stored: object | null | undefined,
): { entry: E; error: MaskError | null } {
  const before = (stored ?? {}) as Entry
  const shown = withMasks(before)
  const names = Object.entries(typed).flatMap(([name, value]) =>
    isMasked(JSON.stringify(value) ?? '') ? [name] : [],
  )
  const entry = { ...typed, ...Object.fromEntries(names.map((name) => [name, before[name]])) }
  const unknown = names.find((name) => !isDeepStrictEqual((typed as Entry)[name], shown[name]))
  if (unknown !== undefined)
    return {
      entry,
      error: { field: unknown, message: 'must be entered in full, because its hidden part cannot be kept' },
    }
  const [kept] = names
  if (kept === undefined || hostOf(entry) === hostOf(before)) return { entry, error: null }
  return { entry, error: { field: kept, message: 'must be entered again, because the host has changed' } }
}

/**
 * The stored gateway whose secrets the masks in `gateway` stand for. A renamed one is known by its other
 * settings, or else by being the only one of its kind whose name is gone from `typed`.
 */
export function storedGatewayOf<E extends Entry>(
  gateway: Entry,
  typed: readonly Entry[],
  stored: readonly E[],
) {
  const nameOf = ({ name, kind }: Entry) => name ?? kind
  const named = stored.find(({ name }) => name === nameOf(gateway))
  if (named !== undefined) return named
  const gone = stored.filter(
    ({ kind, name }) => kind === gateway.kind && !typed.some((one) => nameOf(one) === name),
  )
  const alike = gone.filter((one) => isDeepStrictEqual(withMasks(one), { ...gateway, name: one.name }))
  return [alike, gone].find(({ length }) => length === 1)?.[0]
}
