/** Tries another probe's inbox for its page, which that probe cannot do from inside its own firewall. */
import type { Runtime } from '../../common/runtime.ts'
import { smtpPort } from '../../common/smtp/mx.ts'
import type { Reach } from '../../common/wire/doctor.ts'
import { checkService } from '../checks/service.ts'
import type { ProbeConfig } from '../config.ts'
import { sessionOptions } from './mail.ts'

export async function reachInbox(
  { address }: { address: string },
  signal: AbortSignal,
  { config, runtime }: { config: ProbeConfig; runtime: Runtime },
): Promise<Reach> {
  const { outcome, noConnection, detail } = await checkService(
    { kind: 'smtp', target: { address, port: smtpPort, tls: 'none' } },
    await sessionOptions(config, runtime, signal),
  )
  if (outcome === 'ok') return { outcome: 'accepted' }
  if (noConnection !== undefined) return { outcome: 'silent' }
  return { outcome: detail.stage === 'rcpt' && detail.server_words !== undefined ? 'rejected' : 'not_tried' }
}
