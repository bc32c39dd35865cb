/**
 * A second installation with one probe and no reference server, which sends through an account at a provider.
 */
import type { Lab } from './lab.ts'
import { addMailProvider } from './mail-provider.ts'
import { addProbe, startCenter } from './start.ts'

export async function startRelayedInstallation(lab: Lab, messagesPerHour = 120) {
  const provider = await addMailProvider(lab, 'relay', { probe: 'app-password' })
  const at = lab.network.addHost({ name: 'small' })
  const center = await startCenter(lab, 'coordinator', {
    name: 'relayed-coordinator',
    at,
    env: { MAILSCOUT_ALLOW_TARGETS: '10.77.0.0/16', NODE_EXTRA_CA_CERTS: lab.authority.certificateFile },
  })
  const account = `probe%40${provider.domain}:app-password@${provider.hostname}`
  const env = {
    MAILSCOUT_RELAY: `smtp://${account}`,
    MAILSCOUT_INBOX: `imaps://${account}/INBOX`,
    MAILSCOUT_RELAY_PER_HOUR: String(messagesPerHour),
  }
  const probe = await addProbe(lab, center, { name: 'small', region: 'eu', at, env })
  return { api: center.api, provider, stop: () => Promise.all([probe.program.stop(), center.program.stop()]) }
}
