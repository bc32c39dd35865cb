/** The built-in probe's settings, as the usual variables. It gets them by message, not in its environment. */
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import type { Environment } from '../../common/config.ts'
import type { CoordinatorConfig } from '../../coordinator/config.ts'
import type { ProbePlan } from '../../coordinator/process/built-in/host.ts'
import type { MailAccount } from '../../coordinator/settings/mail-account.ts'

type Place = Pick<CoordinatorConfig, 'host' | 'port' | 'dataDir'>

const mailVariables = ['MAILSCOUT_INBOX', 'MAILSCOUT_RELAY', 'MAILSCOUT_RETURN_ADDRESS']

/** Setting any one of them locks the stored account, because a mix of the two would make no sense. */
export const mailVariableOf = (environment: Environment): string | null =>
  mailVariables.find((name) => environment[name]?.trim()) ?? null

const probeFolder = ({ dataDir }: Place): string => join(dataDir, 'probe')

export function probeEnvironment(place: Place, given: Environment, plan: ProbePlan): Environment {
  const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[place.host] ?? place.host
  return {
    ...given,
    ...(plan.account !== null && mailVariableOf(given) === null && accountVariables(plan.account)),
    DATA_DIR: probeFolder(place),
    // PORT belongs to the coordinator.
    PORT: undefined,
    MAILSCOUT_COORDINATORS: `ws://${inUrl(host)}:${place.port}/probe`,
    // Bypass any proxy, because the link is local whichever address HOST names.
    no_proxy: `${given.no_proxy?.trim() || given.NO_PROXY || ''},${host}`,
    MAILSCOUT_ENROLMENT_TOKEN: undefined,
    MAILSCOUT_ALLOW_TARGETS: plan.networks.join(','),
  }
}

/** With OAuth the password is a placeholder, which the probe replaces with access tokens. */
function accountVariables({ address, user, password = 'oauth', smtp, imap, ca }: MailAccount): Environment {
  const options = ca === undefined ? '' : `?ca=${encodeURIComponent(ca)}`
  const login = `${encodeURIComponent(user)}:${encodeURIComponent(password)}`
  const url = (protocol: string, { host, port, tls }: MailAccount['smtp']) =>
    `${protocol}${tls === 'implicit' ? 's' : ''}://${login}@${inUrl(host)}:${port}`
  return {
    MAILSCOUT_RETURN_ADDRESS: address,
    MAILSCOUT_INBOX: `${url('imap', imap)}/INBOX${options}`,
    MAILSCOUT_RELAY: url('smtp', smtp) + options,
  }
}

const inUrl = (host: string): string => (isIPv6(host) ? `[${host}]` : host)
