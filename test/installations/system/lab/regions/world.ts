/**
 * The world of docs/start/three-regions.md. The probes' hosts are booted Debian systems without Node.
 *
 *   laptop (Chromium) ─► center (Caddy, mailscout serve; port 25 blocked) ─► first.test, its mail account
 *                          ▲  ▲
 *     east (port 25 open) ─┘  └─ west (port 25 blocked) ─► second.test, its mail account
 *
 * All three test own.test.
 */
import { readFileSync } from 'node:fs'
import { Person } from '../../../../support/browser/person.ts'
import { Machine } from '../../../deb/machine.ts'
import type { Lab } from '../lab.ts'
import { launchOnLaptop } from '../laptop.ts'
import { addMailProvider } from '../mail-provider.ts'
import type { Host } from '../network.ts'

export const centerName = 'mailscout.hosting.test'
export const labNetwork = '10.77.0.0/16'
export const password = 'an app p@ssword'

type Boot = (host: Host) => Promise<Machine>

/** The installation that grows. `signInLink` is the one that it has printed. */
export type StartCenter = (
  lab: Lab,
  host: Host,
  boot: Boot,
) => Promise<{ signInLink: string; upgrade(): Promise<void> }>

/** `installResponder` follows the guide that the person has open. */
export type StartMailServer = (
  lab: Lab,
  boot: Boot,
) => Promise<
  Record<'stop' | 'start', () => Promise<void>> & { installResponder(person: Person): Promise<void> }
>

export type Parts = { startCenter: StartCenter; startMailServer: StartMailServer }

/** Debian systems that trust the lab's certificates. */
export function bootedHosts(lab: Lab) {
  const machines: Machine[] = []
  return {
    async boot(host: Host): Promise<Machine> {
      const machine = await Machine.startAs(host, 12, lab.directory)
      machines.push(machine)
      machine.run(`echo '${readFileSync(lab.authority.certificateFile)}' >/usr/local/share/ca-certificates/lab.crt
        update-ca-certificates`)
      return machine
    },
    async removeAll(): Promise<void> {
      for (const machine of machines) await machine.remove()
    },
  }
}

export async function startWorld(lab: Lab, chromium: string, { startCenter, startMailServer }: Parts) {
  const { boot, removeAll } = bootedHosts(lab)
  const addHost = (name: string) => lab.network.addHost({ name })
  const hosts = { center: addHost('center'), east: addHost('east'), west: addHost('west') }
  await lab.dns.add({ host: hosts.center, domain: centerName, exchanger: centerName })
  for (const host of [hosts.center, hosts.west]) {
    lab.network.faults.dropPort(host, 25)
    lab.network.faults.dropOutbound(host, 25)
  }
  const own = await startMailServer(lab, boot)
  await addMailProvider(lab, 'first', { probe: password })
  const second = await addMailProvider(lab, 'second', { probe: password })
  const center = await startCenter(lab, hosts.center, boot)
  const remotes = { east: await boot(hosts.east), west: await boot(hosts.west) }

  const browser = await launchOnLaptop(lab, 'laptop', chromium)
  return {
    own,
    second,
    hosts,
    center,
    remotes,
    anna: await Person.atUrl(browser, `https://${centerName}`, process.env.SCREENSHOTS),
    async stop(): Promise<void> {
      await browser.close()
      await removeAll()
    },
  }
}

export type World = Awaited<ReturnType<typeof startWorld>>
