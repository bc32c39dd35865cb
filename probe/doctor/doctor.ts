/** `mailscout doctor probe [ADDRESS …]`. Its SMTP sessions stop after RCPT, so no mail is sent. */

import {
  answerMsMax,
  evaluateClock,
  examine,
  examineDisk,
  reachCoordinator,
} from '../../common/doctor/examine.ts'
import { type Finding, remark } from '../../common/doctor/finding.ts'
import { silentLogger as logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { readMailbox } from '../../common/typed.ts'
import { createClock } from '../clock.ts'
import type { ProbeConfig } from '../config.ts'
import { askLocalStatus } from '../local-status.ts'
import { machineTimeServers } from '../machine-time-servers.ts'
import { examineMail } from './mail.ts'
import { examineNames } from './names.ts'

/** `others`: the return addresses of other probes, or any address that should accept our mail. */
export async function examineProbe(
  config: ProbeConfig,
  runtime: Runtime,
  others: string[],
): Promise<Finding[]> {
  const { dataDir, returnAddress, relay, dnsServers } = config
  const findings = await Promise.all([
    examineDisk(dataDir),
    examine('probe', 'Start it and check its log: connection errors there explain what to do.', async () => {
      await askLocalStatus(dataDir, AbortSignal.timeout(answerMsMax))
      const mail = returnAddress === undefined ? 'runs service checks only' : 'can receive mail'
      return `is running, has its assignments and ${mail}`
    }),
    examineLinkAndClock(config, runtime),
    // Mail servers look up the relay's name and address, not ours.
    returnAddress === undefined || relay !== undefined
      ? []
      : examineNames(domainOf(returnAddress), dnsServers),
    examineMail(config, runtime, others.map(readMailbox)),
  ])
  return findings.flat()
}

async function examineLinkAndClock(config: ProbeConfig, runtime: Runtime): Promise<Finding[]> {
  let behindMs = Number.NaN
  const advice = 'Check MAILSCOUT_COORDINATORS, the firewall, and that the proxy forwards WebSockets.'
  const links = await Promise.all(
    config.coordinators.map((link) =>
      examine(`coordinator ${link}`, advice, async () => {
        behindMs = (await reachCoordinator(link, config.proxies)) - runtime.wallMs()
        return 'answers'
      }),
    ),
  )
  const clock = createClock({ runtime, logger, servers: config.ntpServers ?? machineTimeServers(logger) })
  await clock.check()
  const reading = clock.reading()
  if (reading !== null) return [...links, evaluateClock(reading.offsetMs, 'the time servers')]
  if (Number.isNaN(behindMs)) return [...links, remark('clock: no time source replied', 'Set MAILSCOUT_NTP.')]
  return [...links, evaluateClock(behindMs, 'the coordinator')]
}
