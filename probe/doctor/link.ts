/** Checks the way to each coordinator, whose clock also stands in for time servers that do not reply. */

import { evaluateClock, examine, reachCoordinator } from '../../common/doctor/examine.ts'
import { type Finding, remark } from '../../common/doctor/finding.ts'
import { silentLogger as logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createClock } from '../clock.ts'
import type { ProbeConfig } from '../config.ts'
import { usableLinks } from '../link/addresses/policy.ts'
import { machineTimeServers } from '../machine-time-servers.ts'

export async function examineLinkAndClock(
  config: ProbeConfig,
  runtime: Runtime,
): Promise<{ links: Finding[]; clock: Finding }> {
  let behindMs = Number.NaN
  const advice = 'Check MAILSCOUT_COORDINATORS, the firewall, and that the proxy forwards WebSockets.'
  const usable = await usableLinks(config)
  const findings = await Promise.all(
    usable.map((link) =>
      examine(`coordinator ${link}`, advice, async () => {
        const askedMs = runtime.wallMs()
        const theirMs = await reachCoordinator(link, config.proxies)
        // It read its clock at some time during the exchange, so a slow link is no evidence against ours.
        behindMs = theirMs - Math.min(Math.max(theirMs, askedMs), runtime.wallMs())
        return 'answers'
      }),
    ),
  )
  // After a move, the former addresses are only a fallback, and may have been switched off.
  const hasMoved = !config.coordinators.includes(usable[0] ?? '') && findings[0]?.kind === 'ok'
  const links = hasMoved ? findings.slice(0, 1) : findings
  const clock = createClock({ runtime, logger, servers: config.ntpServers ?? machineTimeServers(logger) })
  await clock.check()
  const reading = clock.reading()
  if (reading !== null) return { links, clock: evaluateClock(reading.offsetMs, 'the time servers') }
  if (Number.isNaN(behindMs))
    return { links, clock: remark('clock: no time source replied', 'Set MAILSCOUT_NTP.') }
  return { links, clock: evaluateClock(behindMs, 'the coordinator') }
}
