/**
 * A second installation with one probe and no reference server, which sends through an account at a provider.
 */
import { randomBytes } from 'node:crypto'
import { join, resolve } from 'node:path'
import { Api } from './api.ts'
import { HttpClient } from './http.ts'
import type { Lab } from './lab.ts'
import { addMailProvider } from './mail-provider.ts'

const root = resolve(import.meta.dirname, '../../../..')
const port = 8081

export async function startRelayedInstallation(lab: Lab, messagesPerHour = 120) {
  const provider = await addMailProvider(lab, 'relay', { probe: 'app-password' })
  const host = lab.network.addHost({ name: 'small' })
  const key = randomBytes(32).toString('base64url')
  const start = (part: string, env: Record<string, string>) =>
    lab.programs.start({
      name: `relayed-${part}`,
      at: host,
      cwd: root,
      command: [process.execPath, `${part}/main.ts`],
      env: { DATA_DIR: join(lab.directory, `relayed-${part}`), ...env },
    })
  const coordinator = start('coordinator', {
    PORT: String(port),
    MAILSCOUT_OPERATOR_KEY: key,
    MAILSCOUT_ALLOW_TARGETS: '10.77.0.0/16',
    NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
    MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ name: 'lab', kind: 'http', url: lab.sms.url }]),
  })
  await coordinator.awaitLog(/coordinator ready/)
  const api = new Api(await HttpClient.to(lab.programs, host, port, lab.directory), key)
  const { enrolment_token } = await api.post<{ enrolment_token: string }>('/v1/probes', {
    name: 'small',
    region: 'eu',
  })
  const account = `probe%40${provider.domain}:app-password@${provider.hostname}`
  const probe = start('probe', {
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${port}/probe`,
    MAILSCOUT_ENROLMENT_TOKEN: enrolment_token,
    MAILSCOUT_RELAY: `smtp://${account}`,
    MAILSCOUT_INBOX: `imaps://${account}/INBOX`,
    MAILSCOUT_RELAY_PER_HOUR: String(messagesPerHour),
    MAILSCOUT_ALLOW_TARGETS: '10.77.0.0/16',
    MAILSCOUT_NTP: 'off',
    NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
  })
  await probe.awaitLog(/probe ready/)
  return { api, provider, stop: () => Promise.all([probe.stop(), coordinator.stop()]) }
}
