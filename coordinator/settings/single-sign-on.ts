/** Single sign-on is set only by the environment, so that nobody can gain a role through the API. */

import type { SettingsReader } from '../../common/config.ts'
import { isOAuthUrl } from '../../common/dialogue/tls-policy.ts'
import { parseRoleRules, type RoleRule } from '../core/access/role-rules.ts'

export type SingleSignOn = {
  issuer: URL
  clientId: string
  /** Null for a public client. */
  clientSecret: string | null
  /** Null: chosen from what the provider offers. */
  scopes: string | null
  groupsClaim: string
  rules: RoleRule[]
}

/** Null unless an issuer is set. */
export function readSingleSignOn(settings: SettingsReader): SingleSignOn | null {
  if (settings.text('MAILSCOUT_OIDC_ISSUER') === undefined) {
    if ((settings.text('MAILSCOUT_OIDC_CLIENT_ID') ?? settings.text('MAILSCOUT_OIDC_ROLES')) !== undefined)
      settings.addError('MAILSCOUT_OIDC_ISSUER', "is missing: the identity provider's issuer URL")
    return null
  }
  const issuer = settings.parsed<URL | null>('MAILSCOUT_OIDC_ISSUER', null, parseIssuer)
  const clientId = settings.required('MAILSCOUT_OIDC_CLIENT_ID', "Mailscout's client id at the provider")
  settings.required('MAILSCOUT_OIDC_ROLES', 'who gets which role, like group:mail-admins=operator')
  const rules = settings.parsed('MAILSCOUT_OIDC_ROLES', [], parseRoleRules)
  return (
    issuer && {
      issuer,
      clientId,
      clientSecret: settings.verbatim('MAILSCOUT_OIDC_CLIENT_SECRET') ?? null,
      scopes: settings.parsed<string | null>('MAILSCOUT_OIDC_SCOPES', null, parseScopes),
      groupsClaim: settings.text('MAILSCOUT_OIDC_GROUPS_CLAIM') ?? 'groups',
      rules,
    }
  )
}

const parseScopes = (text: string): string =>
  [...new Set(['openid', ...text.split(/[\s,]+/)])].join(' ').trim()

/** Providers often show the address of the discovery document instead of the issuer. */
function parseIssuer(text: string): URL {
  const url = URL.parse(text.replace(/\/\.well-known\/openid-configuration\/?$/, ''))
  if (url !== null && isOAuthUrl(url)) return url
  throw new Error('must be an https:// address, like https://login.example.com/realms/staff')
}
