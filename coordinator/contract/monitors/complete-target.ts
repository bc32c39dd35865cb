/** Fills in the port and the TLS mode that a target leaves out. */
import {
  isService,
  type Kind,
  monitorTypes,
  type ServiceKind,
  senderOf,
} from '../../../common/monitor-types/kinds.ts'
import type { MonitorTarget, TargetOf } from '../../../common/wire/assignment.ts'

export function completeTarget(kind: Kind, target: MonitorTarget): MonitorTarget {
  if (isService(kind)) return withPort(kind, target) as MonitorTarget
  if (senderOf(kind) === 'customer') return withSubmissionPort(target)
  const { mailbox, submission } = target as Partial<TargetOf<'mailbox'>>
  if (mailbox === undefined) return target
  return {
    ...target,
    mailbox: withPort(mailbox.protocol, mailbox),
    ...(submission && { submission: withSubmissionPort(submission) }),
  } as MonitorTarget
}

/** Sending services offer 2465 where 465 is blocked. */
const implicitPorts = [465, 2465]

function withSubmissionPort<T extends { port?: number; tls?: string }>(submission: T): T {
  const { tls = implicitPorts.includes(submission.port ?? 0) ? 'implicit' : 'starttls' } = submission
  return { ...submission, tls, port: submission.port ?? (tls === 'implicit' ? 465 : 587) }
}

function withPort<T extends { port?: number; tls?: string }>(kind: ServiceKind, target: T): T {
  const ports: Record<string, number> = monitorTypes[kind].ports
  const known = Object.entries(ports)
  const [usual = ''] = known[0] ?? []
  const tls = target.tls ?? known.find(([, port]) => port === target.port)?.[0] ?? usual
  return { ...target, port: target.port ?? ports[tls] ?? ports[usual], tls }
}
