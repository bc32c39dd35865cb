/** agent.json: the mailboxes to read, and their credentials. These are a responder's only secrets. */

import { createPrivateKey } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { isIP } from 'node:net'
import type { TlsChoices } from '../../common/dialogue/tls-options.ts'
import { isOAuthUrl, type MailServer } from '../../common/dialogue/tls-policy.ts'
import { secondMs } from '../../common/durations.ts'
import { MailscoutError } from '../../common/errors.ts'
import { isDomain, isMailAddress } from '../../common/mail/headers.ts'
import type { OAuthClient } from '../../common/oauth.ts'
import { google, microsoft, oauthPreset } from '../../common/oauth-presets.ts'
import { readCertificates } from '../../common/pem.ts'
import { mailboxError, readMailbox, readServer } from '../../common/typed.ts'
import { readObject, readSettingsText, refuseErrors } from '../settings-file.ts'
import { Fields } from './fields.ts'

const tlsModes = ['implicit', 'starttls', 'none'] as const

type Polled = { address: string; pollMs: number }
export type GraphAccount = Polled & { kind: 'graph'; user: string; url: string; client: OAuthClient }
export type ImapAccount = Polled & {
  kind: 'imap'
  user: string
  imap: MailServer
  smtp: MailServer | undefined
  secret: string | OAuthClient
  /** For both servers. */
  tlsChoices: TlsChoices
}
export type Account = GraphAccount | ImapAccount

const mailboxesMax = 100
const pollSDefault = 15
const pollSMax = 300
const ports = {
  imap: { usual: 993, implicit: 993, plain: 143 },
  smtp: { usual: 587, implicit: 465, plain: 587 },
}

/** Throws CONFIG_INVALID with every error found. */
export function loadAccounts(path: string): Account[] {
  const settings = readObject(readSettingsText(path), path)
  if (process.platform !== 'win32' && (statSync(path).mode & 0o077) !== 0)
    throw new MailscoutError(
      'CONFIG_INVALID',
      `${path} contains secrets and is accessible to other users: chmod 600 ${path}`,
    )
  return readAccounts(settings, path)
}

export function readAccounts(settings: Record<string, unknown>, path = 'agent.json'): Account[] {
  const errors: string[] = []
  const file = new Fields(settings, '', errors).only('mailboxes')
  const entries: unknown[] = Array.isArray(settings.mailboxes) ? settings.mailboxes : []
  if (entries.length === 0 || entries.length > mailboxesMax)
    file.addError('mailboxes', `must be a list of 1 to ${mailboxesMax} mailboxes`)
  const accounts = entries.map((entry, at) => readAccount(new Fields(entry, `mailboxes[${at}].`, errors)))
  if (errors.length === 0 && new Set(accounts.map(({ address }) => address)).size < accounts.length)
    file.addError('mailboxes', 'lists an address twice, which would cause duplicate replies')
  refuseErrors(errors, path)
  return accounts
}

function readAccount(fields: Fields): Account {
  const address = readMailbox(fields.text('address')).toLowerCase()
  if (address !== '' && !isMailAddress(address)) fields.addError('address', mailboxError(address))
  const user = fields.has('user') ? fields.word('user') : address
  const common = { address, user, pollMs: fields.number('poll_s', pollSDefault, pollSMax) * secondMs }
  if (fields.has('graph')) {
    fields.only('address', 'user', 'poll_s', 'graph')
    return { kind: 'graph', ...common, ...readGraph(fields.object('graph')) }
  }
  fields.only('address', 'user', 'poll_s', 'imap', 'smtp', 'ca', 'ca_file', 'legacy_tls', ...secrets)
  const imap = readServerOf(fields, 'imap')
  return {
    kind: 'imap',
    ...common,
    imap,
    smtp: fields.has('smtp') ? readServerOf(fields, 'smtp') : undefined,
    secret: readSecret(fields, user, imap),
    tlsChoices: { ca: readCa(fields), legacy_tls: fields.boolean('legacy_tls') },
  }
}

function readGraph(graph: Fields): Pick<GraphAccount, 'url' | 'client'> {
  graph.only('tenant', 'client_id', 'client_secret', 'url', 'token_url')
  const url = readUrl(graph, 'url', 'https://graph.microsoft.com').replace(/\/$/, '')
  const tokenUrl = graph.has('token_url')
    ? readUrl(graph, 'token_url')
    : microsoft.tokenUrl(graph.word('tenant'))
  const id = graph.word('client_id')
  const secret = graph.word('client_secret')
  return { url, client: { tokenUrl, id, secret, scope: `${url}/.default` } }
}

const secrets = ['password', 'oauth', 'service_account']

function readSecret(fields: Fields, user: string, imap: MailServer): ImapAccount['secret'] {
  if (secrets.filter((name) => fields.has(name)).length > 1)
    fields.addError(secrets.join(', '), 'use only one login method')
  if (fields.has('oauth')) return readOAuth(fields.object('oauth'), imap)
  if (!fields.has('service_account')) return fields.text('password')
  // Google's key file is accepted as it is, so unknown fields are allowed.
  const account = fields.object('service_account')
  const key = account.parsed(
    'private_key',
    "must be the complete contents of Google's key file",
    createPrivateKey,
  )
  return {
    tokenUrl: readUrl(account, 'token_uri', google.tokenUrl),
    id: account.word('client_email'),
    scope: google.scope,
    ...(key && { delegation: { key, user } }),
  }
}

/** `tenant` selects the Microsoft 365 preset, and a Gmail server selects the Google preset. */
function readOAuth(oauth: Fields, imap: MailServer): OAuthClient {
  oauth.only('tenant', 'token_url', 'client_id', 'client_secret', 'refresh_token', 'scope')
  const given = (name: string) => (oauth.has(name) ? oauth.word(name) : undefined)
  const tenant = given('tenant')
  const refreshToken = given('refresh_token')
  // Google grants no mailbox access with a client secret alone, so its preset needs a refresh token.
  const preset = oauthPreset(tenant, refreshToken === undefined ? '' : imap.host, refreshToken !== undefined)
  const scope = given('scope') ?? preset.scope
  // A public client has a refresh token but no secret.
  const secret = refreshToken === undefined ? oauth.word('client_secret') : given('client_secret')
  return {
    tokenUrl: readUrl(oauth, 'token_url', preset.tokenUrl),
    id: oauth.word('client_id'),
    ...(secret && { secret }),
    ...(refreshToken && { refreshToken }),
    ...(scope && { scope }),
  }
}

/** If only the port or the TLS mode is given, the other is derived from it. */
function readServerOf(account: Fields, protocol: 'imap' | 'smtp'): MailServer {
  const fields = account.object(protocol).only('host', 'port', 'tls', 'verify_tls')
  const { usual, implicit, plain } = ports[protocol]
  const { host, port: inHost } = readServer(fields.text('host'))
  if (host !== '' && !isDomain(host) && isIP(host) === 0)
    fields.addError('host', 'must be a host name or an IP address')
  const written = fields.has('tls') ? fields.word('tls').toLowerCase() : undefined
  const named = tlsModes.find((mode) => mode === written)
  if (named !== written) fields.addError('tls', `must be one of ${tlsModes.join(', ')}`)
  const ofTls = named === 'implicit' ? implicit : plain
  const port = fields.number('port', inHost ?? (named === undefined ? usual : ofTls), 65_535)
  const tls = named ?? (port === implicit ? 'implicit' : 'starttls')
  return { host, port, tls, ...(fields.has('verify_tls') && { verify_tls: fields.boolean('verify_tls') }) }
}

function readUrl(fields: Fields, name: string, fallback?: string): string {
  const url = fields.word(name, fallback)
  const isUrl = /^https?:\/\/[\w.-]+(?::\d{1,5})?(?:\/\S*)?$/.test(url) && URL.canParse(url)
  if (url !== '' && !(isUrl && isOAuthUrl(new URL(url)))) fields.addError(name, 'must begin with https://')
  return url
}

function readCa(fields: Fields): string | undefined {
  if (fields.has('ca') && fields.has('ca_file')) fields.addError('ca, ca_file', 'set only one of them')
  if (fields.has('ca'))
    return fields.parsed('ca', 'must be one or more certificates in PEM', readCertificates)
  return fields.has('ca_file')
    ? fields.parsed('ca_file', 'must be a certificate file that this user can read', (path) =>
        readCertificates(readFileSync(path)),
      )
    : undefined
}
