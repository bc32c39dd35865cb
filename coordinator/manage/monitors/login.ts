/**
 * Extracts the secret of a monitor's login from a request. It is stored encrypted and never shown. The target
 * contains only its id.
 */

import { isDeepStrictEqual } from 'node:util'
import { protectsLess } from '../../../common/dialogue/tls-policy.ts'
import { errorMessage } from '../../../common/errors.ts'
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { type Access, accessOf, type MonitorTarget, type TargetOf } from '../../../common/wire/assignment.ts'
import type { StoredOAuth } from '../../channels/http/oauth-client.ts'
import { completeTarget } from '../../contract/monitors/complete-target.ts'
import type { Login } from '../../contract/monitors/login.ts'
import type { ApiTarget } from '../../contract/monitors/target.ts'
import type { FieldError } from '../errors.ts'
import { secretField, showOAuth, takeOAuth } from './oauth-login.ts'
import { readCa } from './pem.ts'

/** The target in its stored form, and the secret to store separately. */
export type TakenTarget = {
  target: MonitorTarget
  secret?: { id: string; text: string; is_oauth: boolean }
  errors: FieldError[]
}

/**
 * If no secret is given, the login keeps the one from `before`, provided that it goes to the same server with
 * at least the same protection.
 */
export function takeTarget(
  kind: Kind,
  given: ApiTarget,
  newId: () => string,
  before?: MonitorTarget,
): TakenTarget {
  const errors: FieldError[] = []
  const bare = withOptionsRead(withLogin(given, undefined), 'target', errors)
  const target = completeTarget(kind, bare as MonitorTarget)
  const auth = loginOf(given)
  if (auth === undefined) return { target, errors }
  const path = `target.${'mailbox' in given ? 'mailbox.' : ''}auth`
  const { user, password } = auth
  const held = before && accessOf(before).auth
  const oauth = takeOAuth(auth, accessOf(target).host, held?.oauth)
  for (const { field, message } of [...methodErrors(auth), ...(oauth?.errors ?? [])])
    errors.push({ field: `${path}.${field}`, message })
  const withSecret = (secret: string) =>
    withLogin(target, { user, secret, ...(oauth && { oauth: oauth.grant }) }) as MonitorTarget
  const stored = oauth?.secrets && ({ ...oauth.grant, ...oauth.secrets, user } satisfies StoredOAuth)
  const text = oauth === undefined ? password : stored && JSON.stringify(stored)
  const id = newId()
  if (text !== undefined)
    return { target: withSecret(id), secret: { id, text, is_oauth: oauth !== undefined }, errors }
  const kept = held && withSecret(held.secret)
  const message = before && kept ? reentryReason(before, kept) : 'is required for a login'
  if (kept !== undefined && message === undefined) return { target: kept, errors }
  errors.push({ field: `${path}.${secretField(oauth?.grant)}`, message: message ?? '' })
  return { target: withSecret(id), errors }
}

function methodErrors(login: Login): FieldError[] {
  const [first, ...others] = (['password', 'oauth', 'service_account'] as const).filter(
    (name) => login[name] !== undefined,
  )
  return others.map((field) => ({ field, message: `cannot be combined with ${first}: use one login method` }))
}

/** Why the secret of `before` may not be reused for `after`, or undefined if it may. */
function reentryReason(before: MonitorTarget, after: MonitorTarget): string | undefined {
  const known = serversOf(before)
  const servers = serversOf(after)
  const held = accessOf(before).auth
  const login = accessOf(after).auth
  const any = (isWorse: (now: Server, was: Server | undefined) => boolean) =>
    servers.some((server, index) => isWorse(server, known[index]))
  const because = (why: string) => `must be entered again, because ${why}`
  if (held?.user !== login?.user || any((now, was) => now.name !== was?.name))
    return because('the host, port or user has changed')
  if (!isDeepStrictEqual(held?.oauth, login?.oauth)) return because('the OAuth settings have changed')
  if (any(protectsLess)) return because('the new tls and verify_tls settings protect it less')
  if (any((now, was) => now.ca !== was?.ca || now.legacy_tls !== was?.legacy_tls))
    return because('`ca` or `legacy_tls` has changed')
  return undefined
}

export function showTarget(target: MonitorTarget): ApiTarget {
  const { auth } = accessOf(target)
  return withLogin(target, auth && { user: auth.user, ...(auth.oauth && showOAuth(auth.oauth)) }) as ApiTarget
}

export const loginOf = (target: ApiTarget): Login | undefined =>
  'mailbox' in target ? target.mailbox.auth : 'auth' in target ? target.auth : undefined

export function withLogin(target: MonitorTarget | ApiTarget, auth: object | undefined): object {
  if ('mailbox' in target) return { ...target, mailbox: withLogin(target.mailbox as MonitorTarget, auth) }
  const { auth: _, ...rest } = target as { auth?: object }
  return auth === undefined ? rest : { ...rest, auth }
}

type Options = Pick<TargetOf<'smtp'>, 'ca' | 'legacy_tls' | 'dns_only' | 'implicit_mx'> & {
  mailbox?: Options
  submission?: Options
}

/** Omits options that are off, so that a target has one form. */
function withOptionsRead(part: Options, path: string, errors: FieldError[]): Options {
  const { ca, legacy_tls, dns_only, implicit_mx, ...rest } = part
  const read: Options = {
    ...rest,
    ...(legacy_tls && { legacy_tls }),
    ...(dns_only && { dns_only }),
    ...(implicit_mx && { implicit_mx }),
  }
  try {
    if (ca !== undefined) read.ca = readCa(ca)
  } catch (error) {
    errors.push({ field: `${path}.ca`, message: errorMessage(error) })
  }
  for (const name of ['mailbox', 'submission'] as const)
    if (part[name] !== undefined) read[name] = withOptionsRead(part[name], `${path}.${name}`, errors)
  return read
}

type Server = Access & { name: string }

/** The servers that receive the secret. A server without a host is found by the address's domain. */
function serversOf(target: MonitorTarget): Server[] {
  const domain = 'address' in target ? target.address?.split('@')[1] : undefined
  const submission = 'submission' in target && target.submission ? [target.submission] : []
  return [accessOf(target), ...submission].map((access) => ({
    ...access,
    name: `${access.host ?? `MX of ${domain}`} ${access.port}`.toLowerCase(),
  }))
}
