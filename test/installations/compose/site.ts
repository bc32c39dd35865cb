/** Runs each compose file of deploy/ in its own folder, as if on separate hosts, joined by one network. */

import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Api } from '../../../demo/api.ts'
import { type DemoRegion, returnAddress } from '../../../demo/setup.ts'
import { folder, key, prefix, root, sh } from './docker.ts'

export const network = `${prefix}centre_default`
/** For a .local name, Caddy uses its internal CA and contacts no outside one. */
const domain = 'mailscout.local'
const authority = join(folder, 'root.crt')
const removals: (() => Promise<unknown>)[] = []

function project(name: string, kind: string, settings: Record<string, string>, override?: object) {
  const place = join(folder, prefix + name)
  cpSync(join(root, 'deploy', kind), place, { recursive: true })
  writeFileSync(
    join(place, '.env'),
    Object.entries(settings)
      .map((pair) => `${pair.join('=')}\n`)
      .join(''),
  )
  writeFileSync(join(place, 'docker-compose.override.yml'), JSON.stringify({ services: {}, ...override }))
  const compose = (text: string) => sh(`docker compose ${text}`, place)
  removals.push(() => compose('down -v -t 1'))
  return compose
}

export const centre = project('centre', 'coordinator', {
  DOMAIN: domain,
  LISTEN: '127.0.0.1',
  POSTGRES_PASSWORD: 'of-this-run',
  MAILSCOUT_OPERATOR_KEY: key,
  MAILSCOUT_BACKUP_PASSPHRASE: 'the passphrase of this run',
  MAILSCOUT_REFERENCES: 'scout@reference.example=reference:2525',
  MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ kind: 'http', url: 'http://gateway:8080/?to={to}&text={text}' }]),
})

export const trustProxy = () =>
  centre(`exec -T proxy cat /data/caddy/pki/authorities/local/root.crt >${authority}`)

const curl = `curl -sS --fail-with-body -m 60 --noproxy '*' --cacert ${authority} --resolve ${domain}:443:127.0.0.1`
const call = async (path: string, more = '') =>
  JSON.parse(await sh(`${curl} -H 'authorization: Bearer ${key}' ${more} 'https://${domain}${path}'`))
const send =
  (method: string) =>
  (path: string, body: unknown = {}) =>
    call(path, `-X ${method} --json '${JSON.stringify(body)}'`)
export const api: Api = { get: call, post: send('POST'), patch: send('PATCH'), delete: send('DELETE') }

/** Returns the probe's container. */
export async function startProbe(region: DemoRegion, token: string, listen: string): Promise<string> {
  const container_name = `${prefix}-${region}`
  const settings = {
    LISTEN: listen,
    MAILSCOUT_COORDINATORS: `wss://${domain}/probe`,
    MAILSCOUT_ENROLMENT_TOKEN: token,
    MAILSCOUT_RETURN_ADDRESS: returnAddress(region),
    MAILSCOUT_ALLOW_TARGETS: '10.0.0.0/8,172.16.0.0/12,192.168.0.0/16',
    MAILSCOUT_NTP: 'off',
    NODE_EXTRA_CA_CERTS: '/root.crt',
  }
  await project(region, 'probe', settings, {
    // Docker then resolves the names of containers, and passes no other query to the machine's resolver.
    services: { probe: { container_name, dns: ['127.0.0.1'], volumes: [`${authority}:/root.crt:ro`] } },
    networks: { default: { external: true, name: network } },
  })('up -d')
  return container_name
}

/** Returns the mail system's container. */
export async function startMailSystem(name: string, config: object): Promise<string> {
  const file = join(folder, `${name}.json`)
  writeFileSync(file, JSON.stringify({ ...config, state_dir: '/data' }))
  const container = await sh(`docker run -d --no-healthcheck --network ${network} --network-alias ${name} \
    -v ${file}:/etc/mailscout/responder.json:ro mailscout node responder/main.ts sink --listen 0.0.0.0:2525`)
  removals.push(() => sh(`docker rm -f ${container}`))
  return container
}

/** Returns its container, which logs the text of each SMS as a line. */
export async function startGateway(): Promise<string> {
  const program = `http.createServer(({ url }, response) => {
    console.log(JSON.stringify(new URL(url, 'http://gateway').searchParams.get('text')))
    response.end()
  }).listen(8080)`
  const container = await sh(`docker run -d --no-healthcheck --network ${network} --network-alias gateway \
    mailscout node -e "${program}"`)
  removals.push(() => sh(`docker rm -f ${container}`))
  return container
}

export async function removeAll(): Promise<void> {
  for (const remove of removals.toReversed()) await remove()
  rmSync(folder, { recursive: true })
}
