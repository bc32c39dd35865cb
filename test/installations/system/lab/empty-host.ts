/**
 * A rented Debian host that has only a checkout, and what the README expects around it.
 *
 *   laptop (Chromium) ─ 443 ─► rented ─► push (ntfy), authority (pebble), outside.test ─► hosted.test
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Person } from '../../../support/browser/person.ts'
import type { Push } from '../../../support/servers/ntfy.ts'
import { addCheckout } from '../../deb/checkout.ts'
import { addSettings } from '../../deb/installation.ts'
import { HttpClient } from './http.ts'
import type { Lab } from './lab.ts'
import { launchOnLaptop } from './laptop.ts'
import { addMailProvider } from './mail-provider.ts'
import type { Host } from './network.ts'
import { awaitPort } from './processes.ts'
import { bootedHosts } from './regions/world.ts'

export const hostName = 'mailscout.rented.test'
export const password = 'an app password'
export const topicUrl = 'http://push.test/mail-alerts'
const authority = 'authority.test'

async function startPebble(lab: Lab, at: Host): Promise<void> {
  const certificate = lab.authority.issue(authority)
  const pebble = {
    listenAddress: ':443',
    managementListenAddress: ':15000',
    certificate,
    privateKey: certificate,
    httpPort: 80,
    tlsPort: 443,
    certificateValidityPeriod: 300,
  }
  const config = join(lab.directory, 'pebble.json')
  writeFileSync(config, JSON.stringify({ pebble }))
  const env = { PEBBLE_VA_NOSLEEP: '1' }
  lab.programs.start({ name: 'pebble', at, env, command: ['pebble', '-config', config] })
  await awaitPort(at, 443)
}

export async function startEmptyHost(lab: Lab, programs: { chromium: string; ntfy: string }) {
  await addMailProvider(lab, 'outside', { probe: password })
  const hosted = await addMailProvider(lab, 'hosted', { anna: 'not known here' })
  const named = async (name: string, domain: string) => {
    const host = lab.network.addHost({ name })
    await lab.dns.add({ host, domain, exchanger: domain })
    return host
  }
  const rented = await named('rented', hostName)
  lab.network.faults.dropPort(rented, 25)
  lab.network.faults.dropOutbound(rented, 25)
  await startPebble(lab, await named('authority', authority))

  const push = await named('push', 'push.test')
  const listening = ['--listen-http', ':80', '--visitor-request-limit-exempt-hosts', '127.0.0.1']
  const command = [programs.ntfy, 'serve', '--config', '/dev/null', ...listening]
  await lab.programs.start({ name: 'ntfy', at: push, command }).awaitLog(/Listening on/)
  const phone = await HttpClient.to(lab.programs, push, 80, lab.directory)

  const { boot, removeAll } = bootedHosts(lab)
  const machine = await boot(rented)
  machine.updatePackageLists()
  // These only adapt it to the lab, which has its own authority and cannot wait for an hour.
  addSettings(machine, 'serve.env', [
    `MAILSCOUT_ACME_URL=https://${authority}/dir`,
    'MAILSCOUT_DEAD_HOST_S=180',
    'MAILSCOUT_NTP=off',
  ])
  machine.run(`curl -fsS -o /root/authority.pem https://${authority}:15000/roots/0`)
  const browser = await launchOnLaptop(lab, 'laptop', programs.chromium)
  return {
    hosted,
    machine,
    asAnna: addCheckout(machine, 'anna'),
    anna: await Person.atUrl(browser, `https://${hostName}`, process.env.SCREENSHOTS),
    /** Somebody who has not signed in. */
    newPhone: () => Person.atUrl(browser, `https://${hostName}`),
    /** What has reached the phone and, if wanted, what is scheduled. */
    async pushes({ scheduled = false } = {}): Promise<Push[]> {
      const { text } = await phone.call(`/mail-alerts/json?poll=1&since=all&scheduled=${scheduled}`)
      const events = text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Push]))
      return events.filter(({ event }) => event === 'message')
    },
    async stop(): Promise<void> {
      await browser.close()
      await removeAll()
    },
  }
}
