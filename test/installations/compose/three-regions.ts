/** The files of deploy/ on a real Docker, with each kind of container killed and cut off. */

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { ProbeInstaller } from '../../../coordinator/contract/fleet/probe-installer.ts'
import { demoRegions, responderConfig, setUpMonitor, setUpProbe } from '../../../demo/setup.ts'
import { builtProbe } from '../../support/probe/archive.ts'
import { folder, key, prefix, root, sh, soon } from './docker.ts'
import {
  api,
  centre,
  network,
  removeAll,
  startGateway,
  startMailSystem,
  startProbe,
  trustProxy,
} from './site.ts'

type Backups = { files: { name: string; kind: string; made_at: string; is_encrypted: boolean }[] }

const services = ['coordinator-a', 'coordinator-b', 'proxy', 'db']
const containers: Record<string, string> = {}
const load = 30
let monitor = ''

const sql = (query: string) => sh(`docker exec ${containers.db} psql -U mailscout -Atc "${query}"`)
const decided = (decision: string) =>
  soon(
    decision,
    async () => (await api.get<{ decision: string }>(`/v1/monitors/${monitor}`)).decision === decision,
  )
const logOf = (service: string) => sh(`docker logs ${containers[service]} 2>&1`)

async function mailFlows(): Promise<void> {
  const fresh = `select count(distinct region) from results where outcome = 'ok' and started_at > '${new Date().toISOString()}'`
  await soon('new results from three regions', async () => (await sql(fresh)) === '3')
  await soon('the API', () => api.get('/v1/me'))
}

async function startCentre(): Promise<void> {
  await centre('up -d')
  for (const service of services) containers[service] = await centre(`ps -q ${service}`)
}

before(async () => {
  await sh('docker build -q -t mailscout .; docker build -q --target probe -t mailscout-probe .', root)
  await startCentre()
  await soon('the proxy', () => trustProxy().then(() => api.get('/v1/me')))
  containers.gateway = await startGateway()
  const config = await responderConfig(api, (region) => `${prefix}-${region}:2525`)
  for (const name of ['customer', 'reference']) containers[name] = await startMailSystem(name, config)
  for (const [n, region] of demoRegions.entries())
    containers[region] = await startProbe(
      region,
      (await setUpProbe(api, region)).token ?? '',
      `127.0.0.${n + 2}`,
    )
  monitor = await setUpMonitor(api, { host: 'customer', port: 2525 })
  const { customer_id } = await api.get<{ customer_id: string }>(`/v1/monitors/${monitor}`)
  for (let n = 0; n < load; n++) {
    const target = { address: `scout${n}@load.example`, host: 'reference', port: 2525 }
    await api.post('/v1/monitors', {
      customer_id,
      name: `Load ${n}`,
      kind: 'roundtrip',
      target,
      period_s: 10,
      timeout_s: 8,
      slow_s: 6,
    })
  }
  await decided('up')
})
after(removeAll)

test('one of the coordinators makes the daily backup unasked, and both know of it', async () => {
  const dailies = async (service: string) => {
    const ask = `fetch('http://127.0.0.1:8080/v1/backups', { headers: { authorization: 'Bearer ${key}' } })`
    const answer = await sh(
      `docker exec ${containers[service]} node -e "${ask}.then(r => r.text()).then(console.log)"`,
    )
    return (JSON.parse(answer) as Backups).files.filter(({ kind }) => kind === 'daily')
  }
  await soon('the backup', async () => (await dailies('coordinator-b')).length > 0)
  assert.deepEqual(await dailies('coordinator-a'), await dailies('coordinator-b'))
  // On a busy host, readiness may take longer than the doctor waits.
  await soon('the doctor', () =>
    centre("exec -T coordinator-b mailscout doctor coordinator | grep 'Daily backups: The latest is'"),
  )
})

test('a probe without PORT is healthy, and the metrics are not public', async () => {
  await soon('health', () =>
    sh(`docker inspect -f '{{.State.Health.Status}}' ${containers.eu} | grep -x healthy`),
  )
  await assert.rejects(api.get('/metrics'), /404/)
})

test("the probe's image has no coordinator, and its doctor runs", async () => {
  await sh(`docker exec ${containers.eu} test ! -e coordinator`)
  assert.match(await sh(`docker exec ${containers.eu} mailscout doctor probe || true`), /^ok +coordinator/m)
})

test('the coordinators serve the installer that a checkout builds, and Node', async () => {
  const { installer_sha256, node } = await api.get<ProbeInstaller>('/v1/probe-installer')
  assert.equal(`${installer_sha256}  -`, await sh('sha256sum <install.sh', await builtProbe()))
  assert.ok(node.some(({ served }) => served))
})

test('coordinators that are killed in turn report an outage once', async () => {
  await sh(`docker kill ${containers.customer}`)
  for (const service of ['coordinator-a', 'coordinator-b', 'coordinator-a', 'coordinator-b']) {
    await sh(`docker kill ${containers[service]}`)
    await mailFlows()
    await sh(`docker start ${containers[service]}`)
    await soon(service, () => sh(`docker exec ${containers[service]} node bin/healthcheck.ts`))
  }
  await decided('down')
  const alerts = async (start: RegExp) =>
    (await logOf('gateway')).split('\n').filter((sms) => start.test(sms))
  await soon('the alert', async () => (await alerts(/^"(\(repeat\) )?DOWN Demo/)).length > 0)
  await sh(`docker start ${containers.customer}`)
  await decided('up')
  assert.equal((await alerts(/^"DOWN Demo/)).length, 1, await logOf('gateway'))
})

test('a killed database causes only a log line', async () => {
  // On a busy host, the database may have been too slow once before.
  const before = (await logOf('coordinator-a')).length
  const newLog = async () => (await logOf('coordinator-a')).slice(before)
  await sh(`docker kill ${containers.db}`)
  await soon('the line', async () => (await newLog()).includes('the database is unavailable'))
  await sh(`docker start ${containers.db}`)
  await mailFlows()
  const log = await newLog()
  assert.deepEqual(log.match(/the database is unavailable|.*"stack".*/g), ['the database is unavailable'])
})

test('mail flows again after proxy and probe were killed', async () => {
  await sh(
    `docker kill ${containers.proxy} ${containers.eu}; docker start ${containers.proxy} ${containers.eu}`,
  )
  await mailFlows()
})

for (const [service, from, alias] of [
  ['coordinator-a', `${prefix}centre_database`, 'coordinator-a'],
  ['db', `${prefix}centre_database`, 'db'],
  ['proxy', network, 'mailscout.local'],
  ['eu', network, 'probe'],
] as const)
  test(`and after ${service} was cut off for ten seconds`, async () => {
    const container = containers[service]
    await sh(`docker network disconnect ${from} ${container}; sleep 10
      docker network connect --alias ${alias} ${from} ${container}`)
    await mailFlows()
  })

test('every scheduled test of the uninterrupted probes is stored exactly once', async (context) => {
  const [slots, odd] = (
    await sql(`
      select count(*), count(*) filter (where step <> '10 s') from (
        select slot_at - lag(slot_at) over (partition by monitor_id, probe_id order by slot_at) as step
        from results where cause = 'slot' and region <> 'eu' and monitor_id <> '${monitor}') steps`)
  ).split('|')
  context.diagnostic(`${slots} slots`)
  assert.ok(Number(slots) > 10 * load)
  assert.equal(odd, '0')
})

test('a backup can be written to a folder of the host', async () => {
  await sh('install -d -m 777 own')
  const command = `run --rm -T -v ${folder}/own:/backups coordinator-a node coordinator/main.ts`
  await centre(`${command} backup /backups/nightly`)
  await sh('test -s own/nightly')
})

/** The steps of docs/operation/backups.md. */
test('a copy of an automatic backup restores history and probes onto new volumes', async (context) => {
  // One follows the first monitor.
  const setUpMs = Number(await sql(`select extract(epoch from time_of_id('${monitor}')) * 1000`))
  const newest = async () => (await api.get<Backups>('/v1/backups')).files[0]
  await soon('the backup', async () => Date.parse((await newest())?.made_at ?? '') > setUpMs)
  const { name, made_at, is_encrypted } = (await newest()) ?? assert.fail()
  assert.ok(is_encrypted)
  const history = `select count(*), (select count(*) from probes) from results
    where ingested_at < '${new Date(Date.parse(made_at) - 5000).toISOString()}'`
  const known = await sql(history)
  context.diagnostic(`${name} has ${known.replace('|', ' results and ')} probes`)
  await centre('exec -T coordinator-b mailscout backup /backups/by-hand')
  await centre(`cp coordinator-a:/backups/. ${folder}/copy`)

  await centre('rm -sf coordinator-a coordinator-b db')
  await sh(`docker volume rm ${prefix}centre_db ${prefix}centre_keys ${prefix}centre_backups`)
  await centre(`run --rm -T coordinator-a mailscout restore /dev/stdin <${folder}/copy/${name}`)
  await startCentre()
  assert.equal(await sql(history), known)
  await mailFlows()
  await soon('a new backup', async () => (await newest()) !== undefined)
})
