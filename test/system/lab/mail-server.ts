/** Debian's Postfix with Dovecot, or its Exim, in a copy of this machine with systemd, on a host of the lab. */
import { cpSync, globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { programName } from '../../../coordinator/api/monitors/responder-files.ts'
import { buildResponder } from '../../../scripts/build-responder.ts'
import { Box } from './box.ts'
import type { Lab } from './lab.ts'

const packages = { postfix: 'dovecot-lmtpd', exim: 'exim4-daemon-light' }
export type MailSystem = keyof typeof packages
export const mailboxPassword = 'their-password'

const downloads = new Map<string, string>()

/** apt takes seconds to start, so each system's packages are fetched once. */
function providePackages(box: Box, wanted: string): void {
  const folder = downloads.get(wanted)
  if (folder === undefined) {
    box.download([wanted])
    downloads.set(wanted, box.folder)
  } else for (const file of globSync(`${folder}/*.deb`)) cpSync(file, join(box.folder, basename(file)))
}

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
  providePackages(box, wanted)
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
