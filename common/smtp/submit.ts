/** Delivers a message as a mail server would: finds the servers, and tries them in turn. */
import { hostname } from 'node:os'
import { MailscoutError } from '../errors.ts'
import { domainOf } from '../mail/headers.ts'
import { type SendOptions, type SendResult, sendMail } from './client.ts'
import type { TlsMode } from './dialogue.ts'
import {
  type AddressFamily,
  createResolver,
  isHostName,
  type MailHost,
  type MailResolver,
  resolveHost,
  resolveMailHosts,
  smtpPort,
} from './mx.ts'
import { type HostAttempt, type HostsOptions, type Tried, tryHosts } from './try-hosts.ts'

/** As for one attempt. `deadlineMs` covers the look-up and all addresses together. */
export type DeliveryOptions = Omit<SendOptions, keyof HostAttempt> &
  HostsOptions &
  Pick<HostAttempt, 'openingMs'>

export type SubmitOptions = DeliveryOptions & { host: string; resolver?: MailResolver | undefined }

export type Delivered = Tried<SendResult>

/**
 * Sends through a named host, such as a relay. Its addresses, or those of `family` only, are tried in turn.
 * @throws DialogueFailure, or MailscoutError (MAIL_HOST_NOT_FOUND, DNS_UNAVAILABLE, TARGET_FORBIDDEN) if no
 * server could be tried.
 */
export async function submitMail(
  options: SubmitOptions & { family?: AddressFamily | undefined },
): Promise<Delivered> {
  const resolver = options.resolver ?? createResolver()
  return await deliver(options, async () => [await resolveHost(options.host, resolver, options.family)])
}

/** For EHLO. Undefined unless it is fully qualified, because some servers reject other names. */
export function machineName(given = hostname()): string | undefined {
  const name = given.toLowerCase()
  return name.includes('.') && isHostName(name) ? name : undefined
}

/**
 * Sends to the mail servers of the recipient's domain, on port 25 unless another is given.
 * @throws DialogueFailure, or MailscoutError (MAIL_NOT_ACCEPTED, MAIL_HOST_NOT_FOUND, DNS_UNAVAILABLE,
 * TARGET_FORBIDDEN).
 */
export async function submitByMx(
  options: Omit<SubmitOptions, 'host' | 'port' | 'tls'> & {
    port?: number | undefined
    tls?: TlsMode | undefined
  },
): Promise<Delivered> {
  const resolver = options.resolver ?? createResolver()
  const domain = domainOf(options.envelope.to)
  const { port = smtpPort, tls = 'opportunistic' } = options
  return await deliver({ ...options, port, tls }, () => resolveMailHosts(domain, resolver, options.runtime))
}

const deliver = (options: DeliveryOptions, findHosts: () => Promise<MailHost[]>): Promise<Delivered> =>
  atHosts(options, findHosts, (turn) =>
    sendMail({ ...options, ...turn, openingMs: turn.openingMs ?? options.openingMs }),
  )

/** Looks the hosts up and tries them, all within the deadline. */
export async function atHosts<T>(
  options: HostsOptions & { signal?: AbortSignal | undefined },
  findHosts: () => Promise<MailHost[]>,
  attempt: (turn: HostAttempt) => Promise<T>,
): Promise<Tried<T>> {
  const { runtime, deadlineMs } = options
  const endMs = runtime.monotonicMs() + deadlineMs
  const hosts = await within(options, findHosts())
  return await tryHosts(
    hosts,
    { ...options, deadlineMs: Math.max(0, endMs - runtime.monotonicMs()) },
    attempt,
  )
}

/** The value of `pending`, unless the deadline comes first. */
export function within<T>(
  {
    runtime,
    deadlineMs,
    signal,
  }: Pick<HostsOptions, 'runtime' | 'deadlineMs'> & { signal?: AbortSignal | undefined },
  pending: Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = () =>
      reject(new MailscoutError('DNS_UNAVAILABLE', `DNS did not answer within ${deadlineMs / 1000} s.`))
    const cancel = runtime.setTimer(deadlineMs, giveUp)
    signal?.addEventListener('abort', giveUp, { once: true })
    pending.then(resolve, reject).finally(() => {
      cancel()
      signal?.removeEventListener('abort', giveUp)
    })
  })
}
