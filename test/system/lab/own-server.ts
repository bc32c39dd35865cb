/**
 * acme.test on a stock Postfix in a copy of this machine. Unlike on the lab's other mail hosts, root may do
 * anything there, so a command from the dashboard runs unchanged.
 */
import { cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from './lab.ts'

const inside = join(import.meta.dirname, 'inside')

export async function startOwnServer(lab: Lab) {
  const folder = join(lab.directory, 'own-server')
  const path = (name: string) => join(folder, name)
  const host = lab.network.addHost({ name: 'acme' })
  await lab.dns.add({ domain: 'acme.test', exchanger: 'mail.acme.test', host })
  mkdirSync(folder)
  cpSync(join(host.etc, 'resolv.conf'), path('resolv.conf'))
  cpSync(lab.authority.issue('mail.acme.test'), path('server.pem'))
  cpSync(join(inside, 'own-server.sh'), path('own-server.sh'))
  // A box starts without a network, so it takes the host's along as a file descriptor and goes back there.
  writeFileSync(path('join.sh'), `exec nsenter --net=/proc/self/fd/9 sh ${path('own-server.sh')} ${folder}\n`)
  const box = lab.programs.start({
    name: 'own-server',
    at: host,
    command: [
      'sh',
      '-c',
      'exec sh "$@" 9</proc/self/ns/net',
      'sh',
      join(inside, 'box.sh'),
      folder,
      path('join.sh'),
    ],
  })
  await box.awaitLog(/the server is ready/, 60_000)
  return {
    host,
    mailLog: () => readFileSync(path('mail.log'), 'utf8'),
    /** Runs it in a root shell, once. */
    async paste(command: string, withinMs: number): Promise<{ status: number; output: string }> {
      writeFileSync(path('pasted.new'), `${command}\n`)
      renameSync(path('pasted.new'), path('pasted'))
      const [, status] = await box.awaitLog(/the command ended with (\d+)/, withinMs)
      return { status: Number(status), output: box.log() }
    },
    stop: () => box.kill(),
  }
}
