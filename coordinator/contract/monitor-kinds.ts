/** What differs between the kinds of monitors: their usual times, and where they connect. */
import {
  type Kind,
  type MailboxTarget,
  type MailKind,
  type MonitorTarget,
  type ServiceKind,
  targets,
} from '../../common/wire/assignment.ts'

/** A mail may take minutes. People wait for a service, and turn away after seconds. */
const mailTimes = { period_s: 1200, timeout_s: 600, slow_s: 120 }
const serviceTimes = { period_s: 60, timeout_s: 10, slow_s: 2 }

export const sendsMail = (kind: Kind): kind is MailKind => kind === 'roundtrip' || kind === 'mailbox'

export const usualTimes = (kind: Kind): typeof mailTimes => (sendsMail(kind) ? mailTimes : serviceTimes)

/** The port for each way to begin TLS. The first way is taken where neither says anything else. */
const ports: Record<ServiceKind, Record<string, number>> = {
  smtp: { opportunistic: 25, required: 25, none: 25, implicit: 465, starttls: 587 },
  imap: { implicit: 993, starttls: 143, none: 143 },
  pop3: { implicit: 995, starttls: 110, none: 110 },
}

/** The target with the port and the TLS that its protocol has by default. */
export function completeTarget(kind: Kind, target: MonitorTarget): MonitorTarget {
  if (!sendsMail(kind)) return withPort(kind, target) as MonitorTarget
  const { mailbox, submission } = target as Partial<MailboxTarget>
  if (mailbox === undefined) return target
  return {
    ...target,
    mailbox: withPort(mailbox.protocol, mailbox),
    ...(submission && { submission: withSubmissionPort(submission) }),
  } as MonitorTarget
}

function withSubmissionPort<T extends { port?: number; tls?: string }>(submission: T): T {
  const { tls = submission.port === 465 ? 'implicit' : 'starttls' } = submission
  return { ...submission, tls, port: submission.port ?? (tls === 'implicit' ? 465 : 587) }
}

function withPort<T extends { port?: number; tls?: string }>(kind: ServiceKind, target: T): T {
  const known = Object.entries(ports[kind])
  const [usual = ''] = known[0] ?? []
  const tls = target.tls ?? known.find(([, port]) => port === target.port)?.[0] ?? usual
  return { ...target, port: target.port ?? ports[kind][tls] ?? ports[kind][usual], tls }
}

/** The other protocol that this port belongs to. */
export const foreignPort = (kind: ServiceKind, port: number): ServiceKind | undefined =>
  (Object.keys(ports) as ServiceKind[]).find(
    (other) => other !== kind && Object.values(ports[other]).includes(port),
  )

/** The members that the target of this kind must have, and all that it may have. */
export function membersOf(kind: Kind): { required: readonly string[]; known: readonly string[] } {
  const { properties, required = [] } = targets[kind] as { properties: object; required?: string[] }
  return { required, known: Object.keys(properties) }
}
