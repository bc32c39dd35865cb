/** What the probe and its deliverability thread send each other. All of it survives structured cloning. */
import type {
  DomainCheckRequest,
  DomainCheckResults,
  MessageSample,
} from '../../common/wire/deliverability.ts'
import type { ProbeConfig } from '../config.ts'
import type { ReturnedMail } from '../inbox/inbox.ts'

export type ThreadSettings = Pick<ProbeConfig, 'dnsServers' | 'allowTargets' | 'proxyVariables'>

export type Reply = Pick<MessageSample, 'monitor_id' | 'test_id' | 'domain'> & {
  mail: Pick<ReturnedMail, 'raw' | 'receivedAtWallMs' | 'connection' | 'envelope'>
}

export type Tasks = {
  domain: { input: { request: DomainCheckRequest; port25Blocked: boolean }; output: DomainCheckResults }
  message: { input: Reply; output: MessageSample }
}

export type Task = {
  [K in keyof Tasks]: {
    id: number
    sender: string
    heloName: string | undefined
    kind: K
    input: Tasks[K]['input']
  }
}[keyof Tasks]
export type Answer = { id: number; output: unknown } | { id: number; error: string }
