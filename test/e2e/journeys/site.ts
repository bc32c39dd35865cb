/**
 * An empty coordinator on loopback, and the user's steps outside the browser: starting probes and responders
 * with values from the dashboard. Local ports replace DNS and port 25.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Child, startChild } from '../../../demo/child.ts'
import { freePort } from '../../../demo/free-port.ts'
import { type DemoRegion, responderConfig } from '../../../demo/setup.ts'
import { checkout } from '../../support/checkout.ts'
import { settingsIn } from '../../support/probe/install-command.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { ntfyPath, startNtfy } from '../../support/servers/ntfy.ts'
import { startReceiver } from '../../support/servers/receiver.ts'
import { startCoordinator } from '../../tools/bench/coordinator.ts'

export type Site = Awaited<ReturnType<typeof startSite>>

/** `more` gets the public URL, and returns further settings for the coordinator. */
export async function startSite(more?: (publicUrl: string) => Promise<Record<string, string>>) {
  const ports = { web: 0, eu: 0, us: 0, ap: 0, reference: 0, customer: 0 }
  for (const name of Object.keys(ports)) Object.assign(ports, { [name]: await freePort() })
  const dns = await dnsServer({})
  const publicUrl = `http://mailscout.test:${ports.web}`
  const coordinator = await startCoordinator({
    MAILSCOUT_DNS: dns.address,
    PORT: String(ports.web),
    PUBLIC_URL: publicUrl,
    MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
    MAILSCOUT_OPERATOR_PHONE: '+61400000001',
    ...(await more?.(publicUrl)),
  })
  const children: Child[] = []
  const pathOf = (name: string) => join(coordinator.dataDir, name)
  const run = async (name: string, args: string[], ready: string, environment: Record<string, string>) => {
    const child = startChild({ name, args, environment, root: checkout, logFile: pathOf(`${name}.log`) })
    children.push(child)
    await child.ready(ready)
    return child
  }
  const routed = await responderConfig(coordinator.api, (region) => `127.0.0.1:${ports[region]}`)
  const startResponder = (name: 'customer' | 'reference', config: object) => {
    const { submit } = routed as { submit: object }
    writeFileSync(pathOf(`${name}.json`), JSON.stringify({ ...config, submit, state_dir: pathOf(name) }))
    return run(name, ['responder/main.ts', 'sink', '--listen', `127.0.0.1:${ports[name]}`], 'listening', {
      MAILSCOUT_RESPONDER_CONFIG: pathOf(`${name}.json`),
    })
  }
  await startResponder('reference', routed)
  const receiver = await startReceiver()
  const ntfy = ntfyPath === undefined ? undefined : await startNtfy(ntfyPath)
  return {
    ...coordinator,
    ports,
    dns,
    receiver,
    ntfy,
    startResponder,
    startProbe(region: DemoRegion, command: string) {
      return run(region, ['probe/main.ts'], 'probe ready', {
        ...settingsIn(command.replaceAll('mailscout.test', '127.0.0.1')),
        MAILSCOUT_RETURN_ADDRESS: `rt@${region}.probe.example`,
        DATA_DIR: pathOf(region),
        PORT: '',
        MAILSCOUT_INBOX: `smtp://127.0.0.1:${ports[region]}`,
        MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8',
        MAILSCOUT_DNS: dns.address,
        MAILSCOUT_NTP: 'off',
      })
    },
    async stop() {
      await Promise.all(children.map((child) => child.stop()))
      try {
        await coordinator.stop()
      } finally {
        await ntfy?.stop()
        receiver.stop()
        dns.close()
      }
    },
  }
}
