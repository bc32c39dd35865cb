/** Converts a login's OAuth settings between the API's forms and the stored form. Pure. */
import { isOAuthUrl } from '../../../common/dialogue/tls-policy.ts'
import { google, microsoft, oauthPreset, tenantOf } from '../../../common/oauth-presets.ts'
import type { OAuthGrant } from '../../../common/wire/assignment.ts'
import type { OAuthSecrets } from '../../channels/http/oauth-client.ts'
import type { Login } from '../../contract/monitors/login.ts'
import type { FieldError } from '../errors.ts'
import { readRsaKey } from './pem.ts'

/** `secrets` is absent if the request has none. The fields of `errors` are relative to the login. */
export type TakenOAuth = { grant: OAuthGrant; secrets?: OAuthSecrets; errors: FieldError[] }

/** `host` is the mail server, and `held` is the login's previous grant. Undefined for a password login. */
export function takeOAuth(login: Login, host: string | undefined, held?: OAuthGrant): TakenOAuth | undefined {
  if (login.service_account !== undefined) return takeServiceAccount(login.service_account)
  if (login.oauth === undefined) return undefined
  const { tenant, client_id, client_secret, refresh_token } = login.oauth
  const hasSecrets = (client_secret ?? refresh_token) !== undefined
  const byRefresh = hasSecrets ? refresh_token !== undefined : held?.grant === 'refresh_token'
  const preset = oauthPreset(tenant, host ?? '', byRefresh)
  const { token_url = preset.tokenUrl ?? '', scope = preset.scope } = login.oauth
  const errors =
    token_url === ''
      ? [{ field: 'oauth.token_url', message: 'is missing: give it, or `tenant` for Microsoft 365' }]
      : urlErrors('oauth.token_url', token_url)
  // Otherwise renewing an expired client secret would silently turn a user login into an application login.
  if (held?.grant === 'refresh_token' && held.client_id === client_id && hasSecrets && !byRefresh)
    errors.push({
      field: 'oauth.refresh_token',
      message: 'must be entered again together with the client secret',
    })
  else if (token_url === google.tokenUrl && hasSecrets && !byRefresh)
    errors.push({
      field: 'oauth.refresh_token',
      message:
        'is required: Google does not open a mailbox to a client secret alone. Or use `service_account`',
    })
  return {
    grant: {
      grant: byRefresh ? 'refresh_token' : 'client_credentials',
      token_url,
      client_id,
      ...(scope && { scope }),
    },
    ...(hasSecrets && {
      secrets: { ...(client_secret && { client_secret }), ...(refresh_token && { refresh_token }) },
    }),
    errors,
  }
}

function takeServiceAccount(account: NonNullable<Login['service_account']>): TakenOAuth {
  const { client_email: client_id, token_uri: token_url = google.tokenUrl, private_key: pasted } = account
  const grant = { grant: 'service_account', token_url, client_id, scope: google.scope } as const
  const errors = urlErrors('service_account.token_uri', token_url)
  if (pasted === undefined) return { grant, errors }
  const private_key = readRsaKey(pasted)
  if (private_key === undefined)
    errors.push({
      field: 'service_account.private_key',
      message: "must be the complete key from Google's key file",
    })
  return { grant, secrets: { private_key: private_key ?? '' }, errors }
}

function urlErrors(field: string, text: string): FieldError[] {
  const url = URL.parse(text)
  const isValid = url !== null && url.username === '' && isOAuthUrl(url)
  return isValid ? [] : [{ field, message: 'must be an https:// address without a user name' }]
}

/** As the API accepts it. What the tenant implies is omitted, so that changing the tenant is enough. */
export function showOAuth({ grant, token_url, client_id, scope }: OAuthGrant): Omit<Login, 'user'> {
  if (grant === 'service_account')
    return { service_account: { client_email: client_id, token_uri: token_url } }
  const tenant = scope === undefined ? undefined : tenantOf(token_url)
  const isImplied = tenant !== undefined && scope === microsoft.scope(grant === 'refresh_token')
  return {
    oauth: { ...(tenant ? { tenant } : { token_url }), client_id, ...(scope && !isImplied && { scope }) },
  }
}

export const secretField = (oauth: OAuthGrant | undefined): string =>
  ({
    password: 'password',
    client_credentials: 'oauth.client_secret',
    refresh_token: 'oauth.refresh_token',
    service_account: 'service_account.private_key',
  })[oauth?.grant ?? 'password']
