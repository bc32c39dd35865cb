/**
 * The password of a monitor's login: taken out of a request, stored encrypted, and shown to nobody. The
 * target itself only names it.
 */
import { type Access, accessOf, type Kind, type MonitorTarget } from '../../common/wire/assignment.ts'
import { completeTarget } from '../contract/monitor-kinds.ts'
import type { ApiTarget } from '../contract/target.ts'
import type { FieldFault } from './faults.ts'

/** The target as it is stored, and what is to be stored beside it. */
export type TakenTarget = {
  target: MonitorTarget
  secret?: { id: string; password: string }
  faults: FieldFault[]
}

/**
 * Without a password, the login keeps the one that it had `before`, if it goes to the same place, and just as
 * safely.
 */
export function takeTarget(
  kind: Kind,
  given: ApiTarget,
  newId: () => string,
  before?: MonitorTarget,
): TakenTarget {
  const isMailbox = 'mailbox' in given
  const auth = isMailbox ? given.mailbox.auth : 'auth' in given ? given.auth : undefined
  const target = completeTarget(kind, withLogin(given, undefined) as MonitorTarget)
  if (auth === undefined) return { target, faults: [] }
  const { user, password } = auth
  const withSecret = (secret: string) => withLogin(target, { user, secret }) as MonitorTarget
  const id = newId()
  if (password !== undefined) return { target: withSecret(id), secret: { id, password }, faults: [] }
  const held = before && accessOf(before).auth
  const known = before === undefined ? [] : serversOf(before)
  const servers = serversOf(target)
  const staysThere = held?.user === user && servers.every(({ name }, index) => name === known[index]?.name)
  if (staysThere && servers.every(({ safety }, index) => safety >= (known[index]?.safety ?? 0)))
    return { target: withSecret(held.secret), faults: [] }
  const message =
    held === undefined
      ? 'is required for a login'
      : staysThere
        ? 'must be entered again, because the new tls and verify_tls settings protect it less'
        : 'must be entered again, because the host, port or user has changed'
  const field = `target.${isMailbox ? 'mailbox.' : ''}auth.password`
  return { target: withSecret(id), faults: [{ field, message }] }
}

/** As answers and the audit log show it. */
export function showTarget(target: MonitorTarget): ApiTarget {
  const { auth } = accessOf(target)
  return withLogin(target, auth && { user: auth.user }) as ApiTarget
}

/** The target with this login in the place of its own. */
function withLogin(target: MonitorTarget | ApiTarget, auth: object | undefined): object {
  if ('mailbox' in target) return { ...target, mailbox: withLogin(target.mailbox as MonitorTarget, auth) }
  const { auth: _, ...rest } = target as { auth?: object }
  return auth === undefined ? rest : { ...rest, auth }
}

/** The servers that get the password. One without a host is found by the domain of the address. */
function serversOf(target: MonitorTarget): { name: string; safety: number }[] {
  const domain = 'address' in target ? target.address?.split('@')[1] : undefined
  const submission = 'submission' in target && target.submission ? [target.submission] : []
  return [accessOf(target), ...submission].map((access) => ({
    name: `${access.host ?? `MX of ${domain}`} ${access.port}`.toLowerCase(),
    safety: safetyOf(access),
  }))
}

/**
 * How well a password is kept from others on its way: 2 by a certificate, 1 by any certificate, 0 perhaps not
 * at all.
 */
function safetyOf({ tls, verify_tls }: Access): number {
  if (verify_tls !== false) return 2
  return tls === 'none' || tls === 'opportunistic' ? 0 : 1
}
