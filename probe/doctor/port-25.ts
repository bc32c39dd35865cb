/** Checks outbound port 25, which decides whether a probe can send its test messages itself. */
import { type Finding, failed, passed, remark } from '../../common/doctor/finding.ts'
import { smtpPort } from '../../common/smtp/mx.ts'
import type { DoctorReport, DoctorServer } from '../../common/wire/doctor.ts'
import type { CheckOptions } from '../checks/check.ts'
import { checkService } from '../checks/service.ts'
import type { ProbeConfig } from '../config.ts'

type State = DoctorReport['port_25']
/** `servers`: those that show it. Empty if only earlier tests do. */
export type Port25Evidence = { state: State; servers: string[] }

/** The session ends after EHLO. */
export async function tryPort(server: DoctorServer, port: number, options: CheckOptions): Promise<State> {
  const tls = port === 465 || port === 2465 ? 'implicit' : 'none'
  const target = { ...server, implicit_mx: true, port, tls } as const
  const { attempts, noConnection } = await checkService({ kind: 'smtp', target }, options)
  return attempts.some(({ connected }) => connected) ? 'open' : noConnection ? 'blocked' : 'unknown'
}

/** `known`: what the probe's tests have shown. Servers that it cannot find or may not use show nothing. */
export async function tryPort25(
  servers: readonly DoctorServer[],
  known: State,
  options: CheckOptions,
): Promise<Port25Evidence> {
  const sessions = await Promise.all(
    servers.map(async (server) => ({
      name: 'host' in server ? server.host : server.domain,
      state: await tryPort(server, smtpPort, options),
    })),
  )
  for (const state of ['open', 'blocked'] as const) {
    const names = sessions.filter((session) => session.state === state).map(({ name }) => name)
    if (names.length > 0) return { state, servers: [...new Set(names)] }
  }
  return { state: known, servers: [] }
}

export function port25Finding(
  { state, servers }: Port25Evidence,
  { returnAddress, relay }: Pick<ProbeConfig, 'returnAddress' | 'relay'>,
): Finding {
  if (state === 'open') return passed(`port 25: open, ${servers[0] ?? 'a monitored server'} has answered`)
  if (state === 'unknown')
    return remark(
      'port 25: not tested, because no mail server is known to try',
      "Add a monitor, then run the checks on the probe's page.",
    )
  const found =
    `port 25: no connection to ${servers.join(', ') || 'any monitored server'}, so the hosting provider ` +
    'probably blocks it'
  if (relay !== undefined)
    return remark(found, 'Round trips use the relay. Checks of port 25 need another location.')
  return (returnAddress === undefined ? remark : failed)(
    found,
    'Ask the provider to open outbound port 25, or send test messages through an outside mail account.',
  )
}
