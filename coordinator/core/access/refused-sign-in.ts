/** What the operator is shown when the identity provider confirms somebody whom no rule admits. */
import { type ArrivedClaims, type Claims, claimAt, groupsOf, personOf, printable } from './claims.ts'
import { type RoleRule, roleFor } from './role-rules.ts'

export function whyNoRole(rules: readonly RoleRule[], arrived: ArrivedClaims, groupsClaim: string): string[] {
  const reasons = ['No rule in MAILSCOUT_OIDC_ROLES applies.']
  const { address } = personOf(arrived, groupsClaim)
  if (address === null && rules.some(({ by }) => by !== 'group'))
    reasons.push(
      (arrived.id_token.email ?? arrived.userinfo?.email)
        ? 'The address is not verified: it needs email_verified or, at Entra ID, xms_edov.'
        : 'No email claim arrived.',
    )
  if (roleFor(rules, { address, groups: [] }) !== undefined)
    reasons.push(
      "The hd claim does not name the address's domain, so its Workspace does not own the account.",
    )
  const wanted = rules.filter(({ by }) => by === 'group').map(({ value }) => value)
  return wanted.length === 0 ? reasons : [...reasons, ...whyNoGroup(wanted, arrived, groupsClaim)]
}

function whyNoGroup(wanted: readonly string[], arrived: ArrivedClaims, claim: string): string[] {
  const groups = groupsOf(arrived, claim)
  if (groups === undefined)
    return claimAt(arrived.id_token, `_claim_names.${claim}`)
      ? ['The person is in too many groups for a token: send only the groups assigned to the application.']
      : [`No claim named ${claim} arrived: add it at the provider, or set MAILSCOUT_OIDC_GROUPS_CLAIM.`]
  // Keycloak sends a group as its full path.
  const loosely = (group: string) => group.toLowerCase().split('/').at(-1)
  const similar = groups.find((group) => wanted.map(loosely).includes(loosely(group)))
  return similar === undefined ? [] : [`A rule must match exactly: did you mean group:${shortened(similar)}?`]
}

/** A provider can put anything into a claim, so the values of all others are withheld. */
const shownNames = [
  ...['iss', 'sub', 'tid', 'name', 'preferred_username', 'email', 'email_verified', 'xms_edov', 'hd'],
  ...['groups', 'roles', 'realm_access', 'resource_access'],
]
const claimsMax = 60

function shortened(text: string, length = 2000): string {
  return printable(text.length > length ? `${text.slice(0, length)}…` : text)
}

export function shownClaims(arrived: ArrivedClaims, groupsClaim: string): Record<string, Claims> {
  const show = ([name, value]: [string, unknown]) => [
    shortened(name, 100),
    name === groupsClaim || shownNames.includes(name)
      ? shortened(typeof value === 'string' ? value : JSON.stringify(value))
      : '(not shown)',
  ]
  return Object.fromEntries(
    Object.entries(arrived).map(([source, claims]) => [
      source,
      Object.fromEntries(Object.entries(claims).slice(0, claimsMax).map(show)),
    ]),
  )
}
