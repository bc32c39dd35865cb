/** The trial of a central setting. What is in effect stays untouched, and its back-offs do not apply. */
import { serversOf } from '../../../common/wire/doctor.ts'
import type { MailSetting, MailTrial } from '../../../common/wire/probe-mail.ts'
import { sessionOptions } from '../../doctor/mail.ts'
import { tryPort25 } from '../../doctor/port-25.ts'
import type { AssignmentSet } from '../../link/assignments.ts'
import { credentialsOf } from '../../relay/credentials.ts'
import type { Tester } from '../../schedule/tester.ts'
import { withCentralMail } from '../central.ts'
import type { SetupOptions } from '../setup.ts'
import { tryMail } from './try-mail.ts'

type Parts = SetupOptions & { assignments: AssignmentSet; tester: Pick<Tester, 'abilities'> }

export async function tryCentralMail(
  setting: MailSetting,
  signal: AbortSignal,
  parts: Parts,
): Promise<MailTrial> {
  const { runtime, store, listener, assignments, tester } = parts
  if (parts.config.mailSource === 'host') throw new Error("The probe's mail is set on its host")
  // A first access token has to be fetched from the provider.
  const secretOf: Parts['secretOf'] = (asked, waitMs) => parts.secretOf(asked, 3 * waitMs)
  const config = withCentralMail(parts.config, setting, { runtime, secretOf })
  const { inbox, relay, proxies } = config
  const login = inbox?.kind === 'imap' ? inbox : relay?.login
  return await tryMail(config, {
    runtime,
    signal,
    listener,
    credentials: credentialsOf({ login }, { runtime, store, proxies }),
    async tryPort25(deadlineMs) {
      const state = tester.abilities().port_25
      if (state === 'open') return { state, servers: [] }
      const { peers = [] } = assignments.current()
      const servers = serversOf(peers)
      return await tryPort25(servers, state, {
        ...(await sessionOptions(config, runtime, signal)),
        deadlineMs,
      })
    },
  })
}
