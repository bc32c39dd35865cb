import { forward } from './forward.ts'
import { imap } from './imap.ts'
import { mailbox } from './mailbox.ts'
import type { Arrival, MonitorType, Sender, Setup, TlsMode } from './monitor-type.ts'
import { outgoing } from './outgoing.ts'
import { pop3 } from './pop3.ts'
import { roundtrip } from './roundtrip.ts'
import { smtp } from './smtp.ts'

const definitions = { roundtrip, forward, mailbox, outgoing, smtp, imap, pop3 }

export type Definitions = typeof definitions
export type Kind = keyof Definitions
export type MailKind = { [K in Kind]: Definitions[K]['sender'] extends 'nobody' ? never : K }[Kind]
export type ServiceKind = Exclude<Kind, MailKind>

export const monitorTypes: Record<Kind, MonitorType> = definitions
export const kinds = Object.keys(definitions) as Kind[]

export const senderOf = (kind: Kind): Sender => monitorTypes[kind].sender
export const arrivalOf = (kind: Kind): Arrival => monitorTypes[kind].arrival
export const setupOf = (kind: Kind): Setup => monitorTypes[kind].setup
export const hasSetup = (kind: Kind): boolean => setupOf(kind) !== 'nothing'
export const checksRoutes = (kind: Kind): boolean => monitorTypes[kind].checksRoutes

export const sendsMail = (kind: Kind): kind is MailKind => senderOf(kind) !== 'nobody'
export const isService = (kind: Kind): kind is ServiceKind => !sendsMail(kind)
export const mailKinds = kinds.filter(sendsMail)
export const serviceKinds = kinds.filter(isService)

export const tlsModesOf = (kind: Kind) => Object.keys(monitorTypes[kind].ports) as TlsMode[]

export const serviceOnPort = (port: number): ServiceKind | undefined =>
  serviceKinds.find((kind) => Object.values(monitorTypes[kind].ports).includes(port))
