/** postgrey with its defaults: it defers each new network, sender and recipient for 300 seconds. */
import { join } from 'node:path'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import { awaitPort, mustRunInside } from './processes.ts'

const port = 10_023

/** Returns a function that makes Postfix ask this postgrey. */
export async function startPostgrey(lab: Lab, mailHost: MailHost) {
  const { host } = mailHost
  const folder = join(lab.directory, `${host.name}-postgrey`)
  await mustRunInside(host, ['install', '-d', '-o', 'postgrey', folder])
  const command = ['/usr/sbin/postgrey', `--inet=127.0.0.1:${port}`, `--dbdir=${folder}`]
  lab.programs.start({ name: `postgrey-${host.name}`, at: host, command })
  await awaitPort(host, port)
  return () =>
    mailHost.reconfigure(`smtpd_recipient_restrictions = check_policy_service inet:127.0.0.1:${port}`)
}
