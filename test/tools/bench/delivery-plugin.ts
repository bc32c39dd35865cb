/** Nagios check_email_delivery in the lab, as the peer of a probe and of `mailscout send-test`. */
import type { Lab } from '../../installations/system/lab/lab.ts'
import { mustRunInside } from '../../installations/system/lab/processes.ts'
import { inLab } from './in-lab.ts'
import { nagiosPlugin, peerPackages } from './peers.ts'

export const inLabWithPlugin = <T>(measure: (lab: Lab) => Promise<T>): Promise<T | string> =>
  inLab(peerPackages.nagios, measure)

export type Forwarded = { address: string; mailbox: string; user: string; password: string }

/** Gives the customer an address that forwards to a mailbox. */
export function addForwardedAddress(lab: Lab): Forwarded {
  const user = 'checked'
  const password = 'read-my-checks'
  const mailbox = lab.returns.addUser(user)
  lab.dovecot.setPassword(user, password)
  return { address: lab.customer.addUser(user, mailbox), mailbox, user, password }
}

/** The CPU time includes child processes. */
export type Timed = { cpuMs: number; ms: number }

/** Throws unless the command succeeds. */
export async function timed(
  lab: Lab,
  host: string,
  command: string[],
  env: Record<string, string>,
): Promise<Timed> {
  const startMs = performance.now()
  const said = await mustRunInside(
    lab.host(host),
    ['bash', '-c', '"$@" || exit; times', 'bash', ...command],
    { env },
  )
  const ms = performance.now() - startMs
  // The last line is for the child processes, as in `0m0.183s 0m0.041s`.
  const times = /(\d+)m([\d.]+)s (\d+)m([\d.]+)s\s*$/.exec(said) ?? []
  const [, userMin = Number.NaN, userS = 0, systemMin = 0, systemS = 0] = times.map(Number)
  return { cpuMs: ((userMin + systemMin) * 60 + userS + systemS) * 1000, ms }
}

/** Returns a function that runs the plugin once. */
export function pluginRun(lab: Lab, host: string, { address, mailbox, user, password }: Forwarded) {
  const command = [
    ...[nagiosPlugin, '-H', lab.customer.hostname, '--mailto', address, '--mailfrom', mailbox],
    ...['--imap-server', lab.returns.hostname, '--imap-port', '993', '--imapssl', '-U', user, '-P', password],
    // The plugin would also log in to the SMTP server with this name, but an MX host offers no login.
    ...['--smtp-username', '', '--smtp-password', ''],
    // Its shortest wait. Waiting costs no CPU time, but checking again would.
    ...['--wait', '1', '--imap-check-interval', '1', '--imap-retries', '10'],
  ]
  return () => timed(lab, host, command, { SSL_CERT_FILE: lab.returnMailbox.authorityFile })
}
