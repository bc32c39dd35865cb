/** The built-in probe's settings, as the usual variables. It gets them by message, not in its environment. */
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import type { Environment } from '../../common/config.ts'
import type { CoordinatorConfig } from '../../coordinator/config.ts'
import { type ProbeConfig, readProbeConfig } from '../../probe/config.ts'
import type { Task } from './probe-calls.ts'

type Place = Pick<CoordinatorConfig, 'host' | 'port' | 'dataDir'>

export const mailVariables = ['MAILSCOUT_INBOX', 'MAILSCOUT_RELAY', 'MAILSCOUT_RETURN_ADDRESS']

/** Setting any one of them locks the stored account, because a mix of the two would make no sense. */
export const mailVariableOf = (environment: Environment): string | null =>
  mailVariables.find((name) => environment[name]?.trim()) ?? null

export function probeEnvironment(place: Place, given: Environment, networks: readonly string[]): Environment {
  const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[place.host] ?? place.host
  return {
    ...given,
    DATA_DIR: join(place.dataDir, 'probe'),
    // PORT belongs to the coordinator.
    PORT: undefined,
    MAILSCOUT_COORDINATORS: `ws://${isIPv6(host) ? `[${host}]` : host}:${place.port}/probe`,
    // Bypass any proxy, because the link is local whichever address HOST names.
    no_proxy: `${given.no_proxy?.trim() || given.NO_PROXY || ''},${host}`,
    MAILSCOUT_ENROLMENT_TOKEN: undefined,
    MAILSCOUT_ALLOW_TARGETS: networks.join(','),
  }
}

export function configOf({ environment, mail }: Task): ProbeConfig {
  const config = readProbeConfig(environment)
  return config.mailSource === 'host' ? config : { ...config, builtIn: { firstMail: mail } }
}
