/** `mailscout doctor probe [ADDRESS …]`. Its SMTP sessions stop after RCPT, so no mail is sent. */

import { answerMsMax, examine, examineDisk } from '../../common/doctor/examine.ts'
import { type Finding, remark } from '../../common/doctor/finding.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createAccountResolver } from '../../common/smtp/mx.ts'
import { readMailbox } from '../../common/typed.ts'
import { serversOf } from '../../common/wire/doctor.ts'
import type { ProbeConfig } from '../config.ts'
import { askLocalStatus } from '../local-status.ts'
import { withCentralMail } from '../mail/central.ts'
import { credentialsOf } from '../relay/credentials.ts'
import { openStore } from '../store.ts'
import { examineLinkAndClock } from './link.ts'
import { examineInbox, examineReference, examineRelay, sessionOptions } from './mail.ts'
import { examineNames } from './names.ts'
import { port25Finding, tryPort25 } from './port-25.ts'
import { examineSession } from './session.ts'
import { storedMailSetting, storedManifest, storedPort25 } from './stored.ts'

export const untestedLogin = remark(
  'relay: its login is not tested here',
  "Run the checks on the probe's page.",
)

/** `others`: the return addresses of other probes, or any address that should accept our mail. */
export async function examineProbe(
  ofHost: ProbeConfig,
  runtime: Runtime,
  others: string[],
): Promise<Finding[]> {
  const config = inEffect(ofHost, runtime)
  const { dataDir, returnAddress, relay } = config
  const findings = await Promise.all([
    examineDisk(dataDir),
    examine('probe', 'Start it and check its log: connection errors there explain what to do.', async () => {
      await askLocalStatus(dataDir, AbortSignal.timeout(answerMsMax))
      const mail = returnAddress === undefined ? 'runs service checks only' : 'can receive mail'
      return `is running, has its assignments and ${mail}`
    }),
    examineSession(dataDir),
    examineLinkAndClock(config, runtime).then(({ links, clock }) => [...links, clock]),
    // Mail servers look up the relay's name and address, not ours.
    returnAddress === undefined || relay !== undefined ? [] : examineNames(domainOf(returnAddress), config),
    examineMail(config, runtime, others.map(readMailbox)),
  ])
  return findings.flat()
}

function inEffect(config: ProbeConfig, runtime: Runtime): ProbeConfig {
  const setting = config.mailSource === 'central' ? storedMailSetting(config.dataDir) : undefined
  const secretOf = () => Promise.reject(new Error('Only the running probe has the login'))
  return setting === undefined ? config : withCentralMail(config, setting, { runtime, secretOf })
}

async function examineMail(config: ProbeConfig, runtime: Runtime, others: string[]): Promise<Finding[]> {
  const { returnAddress, relay, dataDir, proxies } = config
  const options = await sessionOptions(config, runtime, AbortSignal.timeout(3 * answerMsMax))
  const { references = [], peers = [] } = storedManifest(dataDir) ?? {}
  const servers = serversOf([...references, ...peers, ...others.map((address) => ({ address }))])
  const sendsDirectly = returnAddress !== undefined && relay === undefined
  const checks = [
    ...(sendsDirectly ? references : []).map((reference) => examineReference(reference, options)),
    ...(sendsDirectly ? [returnAddress, ...others] : others).map((one) => examineInbox(one, options)),
    tryPort25(servers, storedPort25(dataDir, runtime.wallMs()), options).then((evidence) =>
      port25Finding(evidence, config),
    ),
  ]
  if (relay !== undefined && config.mailSource === 'central') {
    // Only the running probe has the login. The checks on its page try that.
    const { login, ...server } = relay
    checks.push(examineRelay(server, async () => undefined, options))
    if (login !== undefined) checks.push(Promise.resolve(untestedLogin))
  } else if (relay !== undefined) {
    const credentials = credentialsOf(relay, { runtime, proxies, store: openStore(':memory:') })
    // The host's administrator chose this server.
    const admit = () => ({ allowed: true }) as const
    const resolver = createAccountResolver(config.dnsServers)
    checks.push(examineRelay(relay, credentials, { ...options, resolver, admit }))
  }
  const findings = await Promise.all(checks)
  if (!sendsDirectly) return findings
  const elsewhere = `On another probe: mailscout doctor probe ${returnAddress}`
  return [...findings, remark("this probe's inbox was only tested from this machine", elsewhere)]
}
