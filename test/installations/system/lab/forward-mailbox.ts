/** The operator's forward mailbox on Postfix and Dovecot, and the ways in which it can fail. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Api } from './api.ts'
import type { Lab } from './lab.ts'
import { addMailProvider } from './mail-provider.ts'
import { mustRunInside } from './processes.ts'

const user = 'forwards'
const password = 'all "probes" read this'
const path = '/v1/settings/forward-mailbox'
/** These requests wait for a message. */
const slowly = { timeoutMs: 60_000 }

/** Call before the first test message, because it restarts the DNS. */
export async function addForwardMailbox(lab: Lab) {
  const server = await addMailProvider(lab, 'operator', { [user]: password })
  const configure = async (setting: string) => {
    await mustRunInside(server.host, ['postconf', setting])
    await mustRunInside(server.host, ['postfix', 'reload'])
  }
  const faults = {
    stopped: {
      begin: () => Promise.all([server.stop(), server.dovecot.stop()]),
      end: () => Promise.all([server.start(), server.dovecot.start()]),
    },
    unreadable: { begin: () => server.dovecot.stop(), end: () => server.dovecot.start() },
    full: { begin: () => server.refuse('552 5.2.2 Mailbox full'), end: () => server.accept() },
    discarding: { begin: () => server.discard(), end: () => server.accept() },
    /** As at Google: the account takes 60 messages a minute, from whichever sender. */
    throttled: {
      begin: () => configure('smtpd_data_restrictions=check_policy_service inet:127.0.0.1:10040'),
      end: () => configure('smtpd_data_restrictions='),
    },
  }
  const command = [process.execPath, join(import.meta.dirname, 'inside/limit-rate.ts'), '10040', '60']
  await lab.programs.start({ name: 'limit-rate', at: server.host, command }).awaitLog(/listening/)
  return {
    server,
    faults,
    async setUp(api: Api): Promise<void> {
      const ca = readFileSync(lab.authority.certificateFile, 'utf8')
      await api.put(
        path,
        {
          address: `${user}@${server.domain}`,
          password,
          imap: { host: server.hostname },
          ca,
        },
        slowly,
      )
    },
    async tryPlusAddress(api: Api): Promise<string> {
      await api.patch('/v1/settings', { monitored_networks: ['10.77.0.0/16'] })
      return (await api.post<{ detail: string }>(`${path}/test`, {}, slowly)).detail
    },
    problem: async (api: Api) => (await api.get<{ problem: string | null }>(path)).problem,
    size: (): number =>
      ['new', 'cur'].flatMap((folder) => readdirSync(join(server.home(user), 'Maildir', folder))).length,
    logins: (): number => server.dovecot.log().match(/Login: user=</g)?.length ?? 0,
  }
}

export type ForwardMailbox = Awaited<ReturnType<typeof addForwardMailbox>>
