/** Reads who is signing in from the claims of an identity provider. */
import type { Membership } from './role-rules.ts'

export type Claims = Record<string, unknown>
export type ArrivedClaims = { id_token: Claims; userinfo?: Claims; access_token?: Claims }

export type Person = Membership & {
  /** The issuer and its id for the person. Unlike a name or an address, it never changes. */
  subject: string
  /** For logs: the person's name with their account. */
  name: string
  person_name: string | null
}

const nameLengthMax = 100

export const isGoogle = (issuer: unknown): boolean => issuer === 'https://accounts.google.com'

export const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cs}]/gu, ' ')

/** Entra ID sends `xms_edov` instead of `email_verified`. Some providers send the flag as text. */
const hasVerifiedAddress = ({ email_verified, xms_edov }: Claims): boolean =>
  [true, 'true', '1'].some((yes) => yes === (email_verified ?? xms_edov))

export function personOf(arrived: ArrivedClaims, groupsClaim: string): Person {
  const { id_token, userinfo = {} } = arrived
  const sources = [id_token, userinfo]
  const text = (name: string, from = sources) =>
    from.map((claims) => claims[name]).find((value): value is string => typeof value === 'string' && !!value)
  const address = text('email', sources.filter(hasVerifiedAddress)) ?? null
  // Users choose their own display names, so the log also records an identifier that they cannot choose.
  const account = address ?? text('preferred_username') ?? text('sub') ?? ''
  const name = text('name')?.slice(0, Math.max(0, nameLengthMax - account.length - 3))
  return {
    subject: `${id_token.iss} ${id_token.sub}`,
    name: printable(name ? `${name} (${account})` : account),
    person_name: name ? printable(name) : null,
    address,
    ...(isGoogle(id_token.iss) && { hostedDomain: text('hd', [id_token]) ?? null }),
    groups: groupsOf(arrived, groupsClaim) ?? [],
  }
}

/** Undefined if the claim did not arrive. By default, Keycloak puts roles only into the access token. */
export function groupsOf({ id_token, userinfo, access_token }: ArrivedClaims, claim: string) {
  const found = [[id_token, userinfo], [access_token]]
    .map((sources) => sources.map((claims) => claimAt(claims ?? {}, claim)))
    .find((values) => values.some((value) => value !== undefined))
  return found && [...new Set(found.flat().filter((one) => typeof one === 'string'))]
}

/** A name with dots is either a URL, as at Auth0, or a path, as Keycloak's `realm_access.roles`. */
export const claimAt = (claims: Claims, name: string): unknown =>
  claims[name] ?? name.split('.').reduce<unknown>((outer, part) => (outer as Claims)?.[part], claims)
