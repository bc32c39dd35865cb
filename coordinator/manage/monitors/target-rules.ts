/** Required and allowed target fields for each kind of monitor. The schema has already checked each field. */

import { isIP } from 'node:net'
import { exposesLogin } from '../../../common/dialogue/tls-policy.ts'
import { monitorTypes, sendsMail, serviceOnPort, tlsModesOf } from '../../../common/monitor-types/kinds.ts'
import { bareAddressError } from '../../../common/typed.ts'
import { accessOf, type MonitorTarget, type TargetOf } from '../../../common/wire/assignment.ts'
import { missing, type Node, nodeOf } from '../../contract/expectation.ts'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import { Target } from '../../contract/monitors/target.ts'
import type { FieldError } from '../errors.ts'

const members: Record<string, Node> = nodeOf(Target).properties ?? {}

const inPlainText =
  'would send the password in plain text: use implicit or starttls, or allow it by setting ' +
  'verify_tls to false'

export function targetErrors({ kind, target }: Pick<MonitorSettings, 'kind' | 'target'>): FieldError[] {
  const { required, fields: known } = monitorTypes[kind]
  const given = target as Record<string, unknown> &
    Partial<Pick<TargetOf<'mailbox'>, 'address' | 'host' | 'mailbox' | 'submission'>>
  const errors = [
    ...required
      .filter((name) => given[name] === undefined)
      .map((name) => ({ field: `target.${name}`, message: missing(members[name] ?? {}) })),
    ...Object.keys(given)
      .filter((name) => !known.includes(name))
      .map((name) => ({
        field: `target.${name}`,
        message: `is not allowed for a monitor of kind ${kind}. Allowed fields: ${known.join(', ')}`,
      })),
  ]
  if (kind === 'smtp') errors.push(...destinationErrors(target as TargetOf<'smtp'>))
  if (given.mailbox?.protocol === 'pop3' && given.mailbox.folder !== undefined)
    errors.push({ field: 'target.mailbox.folder', message: 'applies to IMAP only: POP3 has no folders' })
  const { port } = target
  const service = sendsMail(kind) || port === undefined ? undefined : serviceOnPort(port)
  if (service !== undefined && service !== kind)
    errors.push({
      field: 'target.port',
      message: `is a port for ${service.toUpperCase()}, but the monitor is of kind ${kind}`,
    })
  const tls = tlsError(kind, target)
  if (tls !== undefined) errors.push({ field: 'target.tls', message: tls })
  else if (accessOf(target).auth !== undefined && exposesLogin(accessOf(target)))
    errors.push({ field: 'mailbox' in target ? 'target.mailbox.tls' : 'target.tls', message: inPlainText })
  if (given.submission !== undefined && exposesLogin(given.submission))
    errors.push({ field: 'target.submission.tls', message: inPlainText })
  const address = given.address === undefined ? undefined : addressError(given.address, given.host)
  return address === undefined ? errors : [...errors, { field: 'target.address', message: address }]
}

function destinationErrors(target: TargetOf<'smtp'>): FieldError[] {
  const refuse = (names: readonly (keyof typeof target)[], message: string) =>
    names.filter((name) => target[name]).map((name) => ({ field: `target.${name}`, message }))
  if (target.domain !== undefined)
    return refuse(['host', 'address', 'auth'], 'cannot be combined with a domain: remove one of them')
  if (target.address === undefined && target.host === undefined)
    return [{ field: 'target.host', message: missing(members.host ?? {}) }]
  return refuse(['dns_only', 'implicit_mx'], 'applies only to the check of a domain')
}

const tlsError = (kind: MonitorSettings['kind'], { tls }: MonitorTarget): string | undefined =>
  tls === undefined || tlsModesOf(kind).includes(tls)
    ? undefined
    : `must be one of ${tlsModesOf(kind).join(', ')} for a monitor of kind ${kind}`

/** Lengths by RFC 5321 §4.5.3.1 and RFC 1035 §2.3.4. The schema has already checked the characters. */
function addressError(address: string, host: string | undefined): string | undefined {
  const [local = '', domain = ''] = address.split('@')
  if (local.length > 64) return 'must have at most 64 characters before the @, like scout@acme.example'
  if (local.startsWith('.') || local.endsWith('.') || local.includes('..'))
    return (
      'has a leading, trailing or double dot before the @: it should look like ' + 'scout.mail@acme.example'
    )
  const literal = /^\[(?:IPv6:)?(.*)\]$/.exec(domain)?.[1]
  if (literal !== undefined)
    return isIP(literal) === 0 ? 'has no IP address in its brackets, like scout@[192.0.2.1]' : undefined
  // If a host is given, the domain is never looked up.
  const bare = host === undefined ? bareAddressError(address) : undefined
  if (bare !== undefined) return bare
  if (!domain.split('.').every((label) => /^(?!-)[A-Za-z0-9-]{1,63}(?<!-)$/.test(label)))
    return (
      'has a domain that is not valid: it needs labels of letters, digits and hyphens with dots between ' +
      'them, like mail.acme.example'
    )
  return undefined
}
