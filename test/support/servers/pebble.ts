/** Debian's ACME test authority with its own DNS server, and a "router" in front of Mailscout's port 80. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { text } from 'node:stream/consumers'
import { onTestFinished, vi } from 'vitest'
import { freePort } from '../../../demo/free-port.ts'
import { patienceMs } from '../patience.ts'
import { makeCertificate } from './certificate.ts'

export const hasPebble = existsSync('/usr/bin/pebble')
export const blockedName = 'blocked.mailscout.test'
/** Pebble's own certificate is also valid for this name, which only a test's proxy can reach. */
export const proxiedHost = 'authority.test'

export type Pebble = Awaited<ReturnType<typeof startPebble>>

/** The caller stops it. */
export async function startPebble(lifetimeS = 90 * 86_400) {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-pebble-'))
  const file = (name: string, content = '') => {
    writeFileSync(join(folder, name), content)
    return join(folder, name)
  }
  const local = async () => `127.0.0.1:${await freePort()}`
  const [acme, management, dns, records] = await Promise.all([local(), local(), local(), local()])
  const httpPort = await freePort()
  const { key, cert: ca = '' } = makeCertificate(proxiedHost) ?? {}
  const caFile = file('cert.pem', ca)
  const pebble = {
    listenAddress: acme,
    managementListenAddress: management,
    certificate: caFile,
    privateKey: file('key.pem', key),
    httpPort,
    certificateValidityPeriod: lifetimeS,
    domainBlocklist: [blockedName],
  }
  const off = ['http01', 'https01', 'tlsalpn01', 'defaultIPv4', 'defaultIPv6'].map((name) => `-${name}=`)
  const options = { stdio: 'ignore', env: { PEBBLE_VA_NOSLEEP: '1' } } as const
  const config = file('config.json', JSON.stringify({ pebble }))
  const children = [
    spawn('/usr/bin/pebble-challtestsrv', ['-dns01', dns, '-management', records, ...off], options),
    spawn('/usr/bin/pebble', ['-config', config, '-dnsserver', dns], options),
  ]
  const stop = () => {
    for (const child of children) child.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
  const read = async (url: string) => text((await once(get(url, { ca }), 'response'))[0])
  const post = (path: string, body: object) =>
    fetch(`http://${records}/${path}`, { method: 'POST', body: JSON.stringify(body) })
  const root = await vi
    .waitFor(
      async () => {
        await Promise.all([read(`https://${acme}/dir`), post('clear-a', { host: blockedName })])
        return await read(`https://${management}/roots/0`)
      },
      { timeout: patienceMs },
    )
    .catch((error: unknown) => {
      stop()
      throw error
    })
  const ports = { http: await freePort(), https: await freePort() }
  return {
    /** Of the authority's own server. `root` signs what it issues. */
    ca,
    root,
    /** Where the authority looks for port 80. */
    httpPort,
    ports,
    environment: {
      MAILSCOUT_ACME_URL: `https://${acme}/dir`,
      MAILSCOUT_DNS: dns,
      MAILSCOUT_HTTPS_PORTS: `${ports.http},${ports.https}`,
      NODE_EXTRA_CA_CERTS: caFile,
    },
    /** Without an address, the name has no record. */
    async point(host: string, address?: string) {
      await post('clear-a', { host })
      if (address) await post('add-a', { host, addresses: [address] })
    },
    /** Forwards port 80 of 127.0.0.1 to Mailscout. */
    async openFirewall() {
      const router = createServer((socket) =>
        pipeline(socket, connect(ports.http, '127.0.0.1'), socket, () => {}),
      )
      onTestFinished(() => void router.close())
      await once(router.listen(httpPort, '127.0.0.1'), 'listening')
    },
    stop,
  }
}
