/** Debian's Postfix with Dovecot, or its Exim, in a copy of this machine with systemd, on a host of the lab. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { programName } from '../../../../coordinator/api/monitors/responder-files.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { Box } from './box.ts'
import type { Lab } from './lab.ts'

const packages = { postfix: 'dovecot-lmtpd', exim: 'exim4-daemon-light' }
export type MailSystem = keyof typeof packages
export const mailboxPassword = 'their-password'

/** Adds NAME.test. This restarts the DNS, so add all servers before the first test message. */
export async function addMailServer(
  lab: Lab,
  name: string,
  system: MailSystem,
  { scansContent = false } = {},
) {
  const host = lab.network.addHost({ name })
  const [domain, hostname] = [`${name}.test`, `mail.${name}.test`]
  await lab.dns.add({ domain, exchanger: hostname, host })
  const box = new Box(lab, name)
  const wanted = system === 'exim' && scansContent ? 'exim4-daemon-heavy' : packages[system]
  await box.download([wanted])
  cpSync(lab.authority.certificateFile, join(box.folder, 'ca.pem'))
  cpSync(lab.authority.issue(hostname), join(box.folder, 'server.pem'))
  const program = await buildResponder(join(box.folder, programName))

  return async function boot() {
    const running = await box.boot(host, 'mail-server.sh', {
      words: [system, domain, wanted],
      shared: ['hosting.sh'],
    })
    const install = (options: string) => running.run(`sh ${box.folder}/install.sh ${options}`)
    return { ...running, host, domain, hostname, program, install }
  }
}

export type MailServer = Awaited<ReturnType<Awaited<ReturnType<typeof addMailServer>>>>
