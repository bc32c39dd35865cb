/** `mailscout doctor probe [ADDRESS …]`. It asks mail servers as far as RCPT, and sends no mail. */
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { decodeJwt } from 'jose'
import {
  answerMsMax,
  examine,
  examineDisk,
  judgeClock,
  reachCoordinator,
} from '../../common/doctor/examine.ts'
import { type Finding, remark } from '../../common/doctor/finding.ts'
import { silentLogger as logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createResolver, smtpPort } from '../../common/smtp/mx.ts'
import { readMailbox } from '../../common/typed.ts'
import type { Reference } from '../../common/wire/assignment.ts'
import type { Manifest } from '../../common/wire/documents.ts'
import { checkSmtp } from '../checks/smtp.ts'
import { createClock } from '../clock.ts'
import type { ProbeConfig } from '../config.ts'
import { askLocalStatus } from '../local-status.ts'
import { machineTimeServers } from '../machine-time-servers.ts'
import { examineNames } from './names.ts'

/** `others`: the return addresses of other probes, or any that should take our mail. */
export async function examineProbe(
  config: ProbeConfig,
  runtime: Runtime,
  others: string[],
): Promise<Finding[]> {
  const { dataDir, returnAddress, dnsServers } = config
  const findings = await Promise.all([
    examineDisk(dataDir),
    examine('probe', 'Start it and check its log: connection errors there explain what to do.', async () => {
      await askLocalStatus(dataDir, AbortSignal.timeout(answerMsMax))
      return 'is running, has its assignments and can receive mail'
    }),
    examineLinkAndClock(config, runtime),
    examineNames(domainOf(returnAddress), dnsServers),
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
  if (reading !== null) return [...links, judgeClock(reading.offsetMs, 'the time servers')]
  if (Number.isNaN(behindMs)) return [...links, remark('clock: no time source replied', 'Set MAILSCOUT_NTP.')]
  return [...links, judgeClock(behindMs, 'the coordinator')]
}

async function examineMail(config: ProbeConfig, runtime: Runtime, others: string[]): Promise<Finding[]> {
  const { returnAddress: sender, allowTargets, dnsServers, dataDir } = config
  const policy = createAddressPolicy(allowTargets.map(({ address, prefix }) => `${address}/${prefix}`))
  const ask = (what: string, to: Reference, advice: string) =>
    examine(`${what} ${to.address}`, advice, async () => {
      const { words } = await checkSmtp(
        { port: smtpPort, ...to, tls: 'opportunistic' },
        {
          ...{ runtime, sender, login: undefined, resolver: createResolver(dnsServers) },
          ...{ deadlineMs: answerMsMax, signal: AbortSignal.timeout(2 * answerMsMax) },
          admit: (address, port) => checkTarget(address, port, policy),
        },
      )
      return words
    })
  const wayOut = 'If other machines can reach it, ask your provider to open outbound port 25.'
  const wayIn = 'Its MX record must point to that probe or its mailbox, with inbound port 25 open.'
  const references = referencesIn(dataDir)
  const findings = await Promise.all([
    ...references.map((reference) => ask('outbound SMTP to', reference, wayOut)),
    ...[sender, ...others].map((address) => ask('inbox', { address }, wayIn)),
  ])
  if (references.length + others.length === 0)
    findings.push(
      remark(
        'outbound SMTP: not tested (no reference server)',
        "Set the coordinator's MAILSCOUT_REFERENCES.",
      ),
    )
  return [
    ...findings,
    remark(
      "this probe's inbox was only tested from this machine",
      `On another probe: mailscout doctor probe ${sender}`,
    ),
  ]
}

/** Of the standing orders; none before the first have come. */
function referencesIn(dataDir: string): Reference[] {
  try {
    const database = new DatabaseSync(join(dataDir, 'probe.sqlite'), { readOnly: true })
    const jws = database.prepare('SELECT jws FROM order_manifest').get()?.jws
    database.close()
    return decodeJwt<{ body: Manifest }>(String(jws)).body.references
  } catch {
    return []
  }
}
