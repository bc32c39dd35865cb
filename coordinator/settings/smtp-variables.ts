/** The account for alert e-mails, if the environment sets it. */
import type { SettingsReader } from '../../common/config.ts'
import { isMailAddress } from '../../common/mail/headers.ts'
import type { OAuthClient } from '../../common/oauth.ts'
import { parseSmtpUrl, type SmtpUrl } from '../../common/smtp-url.ts'
import { readMailbox } from '../../common/typed.ts'
import type { SmtpAccount } from '../channels/email/account.ts'
import type { StoredOAuth } from '../channels/http/oauth-client.ts'

export function readSmtpVariables(settings: SettingsReader): SmtpAccount | null {
  const url = settings.parsed<SmtpUrl | null>('MAILSCOUT_SMTP', null, parseSmtpUrl)
  if (url === null) return null
  const { login, ...server } = url
  const from = readMailbox(settings.text('MAILSCOUT_SMTP_FROM') ?? login?.user ?? '')
  if (!isMailAddress(from))
    settings.addError('MAILSCOUT_SMTP_FROM', "must be the sender's address, like alerts@example.org")
  if (login?.oauth === undefined) return { ...server, ...login, from }
  return { ...server, user: login.user, oauth: asStored(login.oauth, login.user), from }
}

const asStored = ({ tokenUrl, id, secret, refreshToken, scope }: OAuthClient, user: string): StoredOAuth => ({
  user,
  token_url: tokenUrl,
  client_id: id,
  grant: refreshToken === undefined ? 'client_credentials' : 'refresh_token',
  ...(scope && { scope }),
  ...(secret && { client_secret: secret }),
  ...(refreshToken && { refresh_token: refreshToken }),
})
