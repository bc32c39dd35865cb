/** Reads a monitor's target options from the query of a service URL. */

import { isRecipient } from '../../common/mail/headers.ts'
import { monitorTypes, type ServiceKind, tlsModesOf } from '../../common/monitor-types/kinds.ts'
import type { TlsMode } from '../../common/monitor-types/monitor-type.ts'
import { domainFields } from '../../common/monitor-types/smtp.ts'
import { mailboxError, readMailbox } from '../../common/typed.ts'
import { type Limits, limitNames } from '../checks/limits.ts'
import { UsageError } from './usage.ts'

/** Here `ca` is a file name. */
export type TargetOptions = Limits & {
  tls?: TlsMode
  verify_tls?: boolean
  ca?: string
  legacy_tls?: boolean
  address?: string
  folder?: string
}

/** The server and the user come from the URL itself, not from its query. */
const optionsOf = (kind: ServiceKind): string[] =>
  monitorTypes[kind].fields
    .filter((name) => !['host', 'port', 'auth', ...domainFields].includes(name))
    .flatMap((name) => (limitNames.some((one) => one === name) ? [`${name}.warn`, `${name}.fail`] : name))

/** `path`: the URL's path, which is another way to name the folder. */
export function parseOptions(kind: ServiceKind, query: string, path: string | undefined): TargetOptions {
  // A + is part of an address here, not a space.
  const given = new URLSearchParams(query.replaceAll('+', '%2B'))
  if (path !== undefined) given.append('folder', path)
  const options: TargetOptions = {}
  const known = optionsOf(kind)
  for (const [typedName, value] of given) {
    const name = typedName.toLowerCase()
    if (name === 'user') throw new UsageError(`Put the user before the host: ${kind}://USER@HOST.`)
    if (!known.includes(name))
      throw new UsageError(`Unknown option "${typedName}". Options for ${kind}: ${known.join(', ')}.`)
    if (name === 'tls') options.tls = tlsMode(kind, value)
    else if (name === 'verify_tls' || name === 'legacy_tls') options[name] = flag(name, value)
    else if (name === 'ca') options.ca = value
    else if (name === 'address') options.address = recipient(value)
    else if (name === 'folder') options.folder = folder(value)
    else {
      const [what, level] = name.split('.') as [keyof Limits, 'warn' | 'fail']
      options[what] = { ...options[what], [level]: threshold(name, value) }
    }
  }
  return options
}

function tlsMode(kind: ServiceKind, value: string): TlsMode {
  const modes = tlsModesOf(kind)
  const name = value.toLowerCase().replace(/^ssl(\/tls)?$/, 'implicit')
  const mode = modes.find((one) => one === name)
  if (mode === undefined) throw new UsageError(`tls must be one of ${modes.join(', ')}, not "${value}".`)
  return mode
}

function flag(name: string, value: string): boolean {
  if (/^(true|yes|1)$/i.test(value)) return true
  if (/^(false|no|0)$/i.test(value)) return false
  throw new UsageError(`${name} must be true or false, not "${value}".`)
}

function recipient(value: string): string {
  const address = readMailbox(value)
  if (isRecipient(address)) return address
  throw new UsageError(`address ${mailboxError(address)}.`)
}

function folder(value: string): string {
  if (/^\P{Cc}{1,200}$/u.test(value)) return value
  throw new UsageError('folder must be a name of 1 to 200 characters on one line.')
}

function threshold(name: string, value: string): number {
  if (/^[1-9]\d{0,11}$/.test(value)) return Number(value)
  throw new UsageError(`${name} must be a whole number of at least 1, not "${value}".`)
}
