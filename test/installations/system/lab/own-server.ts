/**
 * acme.test on a stock Postfix in a copy of this machine. Unlike on the lab's other mail hosts, root may do
 * anything there, so a command from the dashboard runs unchanged.
 */
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Box } from './box.ts'
import type { Lab } from './lab.ts'

export async function startOwnServer(lab: Lab) {
  const box = new Box(lab, 'own-server')
  const path = (name: string) => join(box.folder, name)
  const host = lab.network.addHost({ name: 'acme' })
  await lab.dns.add({ domain: 'acme.test', exchanger: 'mail.acme.test', host })
  cpSync(lab.authority.issue('mail.acme.test'), path('server.pem'))
  const program = box.start(host, 'own-server.sh', {})
  await program.awaitLog(/the server is ready/)
  return {
    host,
    mailLog: () => readFileSync(path('mail.log'), 'utf8'),
    /** Runs it in a root shell, once. */
    async paste(command: string, withinMs: number): Promise<{ status: number; output: string }> {
      writeFileSync(path('pasted.new'), `${command}\n`)
      renameSync(path('pasted.new'), path('pasted'))
      const [, status] = await program.awaitLog(/the command ended with (\d+)/, withinMs)
      return { status: Number(status), output: program.log() }
    },
    stop: () => program.kill(),
  }
}
