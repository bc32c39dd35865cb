/** The parameters of a connection URL: which are honored, which are ignored, and which are rejected. */

import type { SecureVersion } from 'node:tls'
import { scopeOf } from '../../../../../common/smtp/address-policy.ts'

/** Each parser removes the parameters that it handles. */
export type Parameters = Map<string, string>

export type Tls = {
  /** Whether to use TLS, for each attempt in turn. */
  readonly attempts: readonly boolean[]
  /** False: the URL has no `sslmode`, so the server's address decides (`publicTls`). */
  readonly isChosen: boolean
  readonly verify: 'nothing' | 'issuer' | 'issuer and name'
  /** File paths. Without `ca`, the public CAs and this machine's CAs are trusted. */
  readonly files: Readonly<Record<'ca' | 'cert' | 'key' | 'crl', string | undefined>>
  readonly passphrase: string | undefined
  readonly minVersion: SecureVersion | undefined
  readonly maxVersion: SecureVersion | undefined
  readonly sendsName: boolean
  /** The TLS handshake starts immediately, without an SSLRequest (PostgreSQL 17). */
  readonly isDirect: boolean
  readonly channelBinding: 'disable' | 'prefer' | 'require'
}

export function take(parameters: Parameters, name: string): string | undefined {
  const value = parameters.get(name)
  parameters.delete(name)
  return value
}

export function takeChoice<const T extends string>(
  parameters: Parameters,
  name: string,
  choices: readonly T[],
): T | undefined {
  const value = take(parameters, name)
  if (value === undefined || choices.includes(value as T)) return value as T | undefined
  throw new Error(`has an invalid ${name}: use one of ${choices.join(', ')}`)
}

export function takeNumber(parameters: Parameters, name: string): number | undefined {
  const value = take(parameters, name)
  if (value === undefined) return undefined
  if (/^\d{1,6}$/.test(value)) return Number(value)
  throw new Error(`has an invalid ${name}: use a whole number of seconds`)
}

const modes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const
/** Interpreted the same way as by the Node drivers. */
const modeAliases = new Map([
  ['true', 'verify-full'],
  ['1', 'verify-full'],
  ['false', 'disable'],
  ['no-verify', 'require'],
])
const versions = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'] as const

export function readTls(parameters: Parameters): Tls {
  const alias = modeAliases.get(parameters.get('sslmode') ?? '')
  if (alias !== undefined) parameters.set('sslmode', alias)
  const chosen = takeChoice(parameters, 'sslmode', modes)
  const asked = chosen ?? 'prefer'
  const root = take(parameters, 'sslrootcert')
  const ca = root === 'system' ? undefined : root
  // Anybody can get a certificate from a public CA, so the host name must be verified too.
  const mode = root === 'system' || (asked === 'verify-ca' && ca === undefined) ? 'verify-full' : asked
  const channelBinding = takeChoice(parameters, 'channel_binding', ['disable', 'prefer', 'require'])
  const isDirect = takeChoice(parameters, 'sslnegotiation', ['postgres', 'direct']) === 'direct'
  const needsTls = channelBinding === 'require' || isDirect
  if (needsTls && mode === 'disable')
    throw new Error('has sslmode=disable, but its channel_binding or sslnegotiation needs TLS')
  const [cert, key, crl] = ['sslcert', 'sslkey', 'sslcrl'].map((name) => take(parameters, name))
  if (key !== undefined && cert === undefined) throw new Error('has sslkey but no sslcert')
  const verify = mode === 'verify-full' ? 'issuer and name' : ca === undefined ? 'nothing' : 'issuer'
  if (crl !== undefined && verify === 'nothing') throw new Error('has sslcrl but no sslrootcert')
  const optional: Partial<Record<typeof mode, boolean[]>> = {
    disable: [false],
    allow: [false, true],
    prefer: [true, false],
  }
  return {
    attempts: (needsTls ? undefined : optional[mode]) ?? [true],
    isChosen: chosen !== undefined,
    verify,
    files: { ca, cert, key: key ?? cert, crl },
    passphrase: take(parameters, 'sslpassword'),
    minVersion: takeChoice(parameters, 'ssl_min_protocol_version', versions),
    maxVersion: takeChoice(parameters, 'ssl_max_protocol_version', versions),
    sendsName: takeChoice(parameters, 'sslsni', ['0', '1']) !== '0',
    isDirect,
    channelBinding: channelBinding ?? 'prefer',
  }
}

/** Without an `sslmode`, a server at a public address is verified. Undefined if `tls` applies as it is. */
export const publicTls = (address: string | undefined, tls: Tls): Tls | undefined =>
  tls.isChosen || address === undefined || scopeOf(address) !== 'internet'
    ? undefined
    : { ...tls, attempts: [true], verify: 'issuer and name' }

/** Ignored: they tune other clients or what Mailscout sets itself. `name=value` matches only that value. */
const harmless = new Set(
  `keepalives keepalives_idle keepalives_interval keepalives_count load_balance_hosts sslcompression
  fallback_application_name gssencmode=disable gssencmode=prefer sslcertmode=allow
  pgbouncer supa pool_mode schema=public connection_limit pool_timeout uselibpqcompat
  max idle_timeout keep_alive backoff max_pipeline fetch_types debug publications`.split(/\s+/),
)

const instead = new Map([
  ['gssencmode', 'use sslmode=verify-full'],
  ['require_auth', 'use channel_binding=require, which allows only SCRAM'],
  ['requirepeer', 'protect the folder of the socket instead'],
  ['requiressl', 'use sslmode=require'],
  ['sslcrldir', 'use sslcrl with one file'],
  ['hostaddr', 'use the address as the host'],
  ['passfile', 'put the password into the URL or into PGPASSWORD'],
  ['service', 'write its parameters into the URL'],
  ['schema', 'Mailscout uses the schema public'],
])

/** The remaining parameters are treated as server settings, and the server validates their names. */
export function takeSettings(parameters: Parameters): Record<string, string> {
  const left = [...parameters].filter(
    ([name, value]) => !harmless.has(name) && !harmless.has(`${name}=${value}`),
  )
  for (const [name] of left) {
    if (!/^[\w.-]+$/.test(name)) throw new Error('has a parameter with an invalid name')
    const advice = instead.get(name)
    if (advice !== undefined) throw new Error(`has the unsupported parameter ${name}: ${advice}`)
    // The server would reject these too, but only after the password was sent with weaker protection.
    if (/^(ssl|tls|gss|krb|channel|require)/i.test(name))
      throw new Error(
        `has the unknown parameter ${name}: use sslmode, sslrootcert, sslcert, sslkey or channel_binding`,
      )
  }
  return Object.fromEntries(left)
}
