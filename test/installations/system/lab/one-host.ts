/**
 * The world of somebody who monitors their own mail from one rented host, where port 25 is blocked both ways.
 *
 *   laptop (Chromium) ─► rented (mailscout serve) ─► push (ntfy)
 *                          │ 587, 993       └─► provider.test, the outside account
 *                          └─► own.test ◄── 25 ──┘
 */
import { join } from 'node:path'
import { Person } from '../../../support/browser/person.ts'
import type { Push } from '../../../support/servers/ntfy.ts'
import { HttpClient } from './http.ts'
import type { Lab } from './lab.ts'
import { launchOnLaptop } from './laptop.ts'
import { addMailProvider } from './mail-provider.ts'
import type { Host } from './network.ts'
import { installPackage } from './package.ts'
import type { Program } from './processes.ts'

export const passwords = { anna: 'anna/at #home 100%', probe: 'an app p@ssword' }
export const monitorHost = 'monitor.hosting.test'
const topic = 'mail-alerts'

export async function startOneHostWorld(lab: Lab, programs: { chromium: string; ntfy: string }) {
  const folder = join(lab.directory, 'one-host')
  const installing = installPackage(folder)
  const own = await addMailProvider(lab, 'own', { anna: passwords.anna })
  const provider = await addMailProvider(lab, 'provider', { probe: passwords.probe })
  const named = (name: string, domain: string) => {
    const host = lab.network.addHost({ name })
    return { host, domain, exchanger: domain }
  }
  const rented = named('rented', monitorHost)
  const push = named('push', 'push.hosting.test')
  const remotes = [named('east', 'east.probe.test'), named('west', 'west.probe.test')]
  await lab.dns.add(rented, push, ...remotes)
  const blocks = [
    lab.network.faults.dropPort(rented.host, 25),
    lab.network.faults.dropOutbound(rented.host, 25),
  ]

  const ntfy = lab.programs.start({
    name: 'ntfy',
    at: push.host,
    command: [programs.ntfy, 'serve', '--config', '/dev/null', '--listen-http', ':80'],
  })
  await ntfy.awaitLog(/Listening on/)
  const phone = await HttpClient.to(lab.programs, push.host, 80, lab.directory)

  const browser = await launchOnLaptop(lab, 'laptop', programs.chromium)
  await installing
  const started: Program[] = [ntfy]

  return {
    own,
    provider,
    remotes,
    rented: rented.host,
    anna: await Person.at(browser, 8080, process.env.SCREENSHOTS, monitorHost),
    topicUrl: `http://${push.domain}/${topic}`,
    pushAddress: push.host.address,
    responder: join(folder, 'prefix/lib/node_modules/mailscout/dist/lib/dist/mailscout-responder.cjs'),
    /** Runs a shell command with the installed package. The settings added here only adapt it to the lab. */
    run(host: Host, command: string): Program {
      const program = lab.programs.start({
        name: `mailscout-${host.name}`,
        at: host,
        command: ['sh', '-c', `exec env ${command}`],
        env: {
          PATH: `${folder}/prefix/bin:/usr/sbin:/usr/bin:/bin`,
          DATA_DIR: join(folder, host.name),
          NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
          MAILSCOUT_NTP: 'off',
          // The short intervals would reach the default cap after some minutes.
          MAILSCOUT_RELAY_PER_HOUR: '10000',
        },
      })
      started.push(program)
      return program
    },
    /** Everything that has reached the phone. */
    async pushes(): Promise<Push[]> {
      const { text } = await phone.call(`/${topic}/json?poll=1&since=all`)
      return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Push]))
    },
    async stop(): Promise<void> {
      await browser.close()
      await Promise.all(started.map((program) => program.stop()))
      for (const undo of blocks) undo()
    },
  }
}

export type OneHostWorld = Awaited<ReturnType<typeof startOneHostWorld>>
