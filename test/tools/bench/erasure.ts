/**
 * Erases a customer with 1,900 monitors, and then one with 19,000. Meanwhile another customer's servers fail
 * (outages.ts). The baseline is that customer's alert delay on an idle coordinator.
 */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { stringify } from 'yaml'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { startCoordinator } from './coordinator.ts'
import {
  benchLevel,
  customerOf,
  outageEveryMs,
  startOutages,
  startProbe,
  watchedCustomer,
} from './outages.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'

const few = sized(1900, 1)
const growthMax = 12
const extraDelayMsMax = 1000
const timeout_s = 10

const monitorsOf = (count: number) =>
  Array.from({ length: count }, (_, index) => {
    const name = `d${index}.of${count}.example`
    return { name, kind: 'roundtrip', target: { address: `scout@${name}` }, period_s: 86_400, slow_s: 5 }
  })

export async function benchErasure(): Promise<Row[]> {
  const dns = await dnsServer({})
  const network = { MAILSCOUT_DNS: dns.address, MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8' }
  const coordinator = await startCoordinator(network)
  const { api, admin } = coordinator
  const outages = await startOutages()
  for (const { host, address } of outages.targets) dns.zone[host] = { A: [address] }
  const probe = await startProbe(coordinator, network)

  async function apply(customer: object): Promise<void> {
    const file = join(coordinator.dataDir, 'config.yaml')
    const config = { service_levels: [benchLevel], customers: [customer] }
    writeFileSync(file, stringify(config, { aliasDuplicateObjects: false }))
    await promisify(execFile)(process.execPath, ['bin/cli.ts', 'apply', file], {
      cwd: join(import.meta.dirname, '../../..'),
      env: { MAILSCOUT_URL: `http://127.0.0.1:${coordinator.port}`, MAILSCOUT_KEY: coordinator.key },
      maxBuffer: 2 ** 26,
    })
  }

  async function untilNone(find: () => PromiseLike<readonly unknown[]>): Promise<void> {
    while ((await find()).length > 0) await pause(50)
  }

  async function erase(count: number) {
    const name = `Has ${count}`
    await apply(customerOf(outages, name, monitorsOf(count), timeout_s))
    const id: string = (await admin`select id from customers where name = ${name}`)[0]?.id
    const unassigned = () =>
      admin`select from monitors where customer_id = ${id} and assign_at <= now() limit 1`
    await untilNone(unassigned)
    await api.delete(`/v1/customers/${id}`)
    await untilNone(() => admin`select from customer_actions`)
    await untilNone(unassigned)
    return await outages.during(async () => {
      await api.post(`/v1/deletions/${id}/erase`, {})
      await untilNone(() => admin`select from erasures where erased_at is null`)
    })
  }

  try {
    await apply(watchedCustomer(outages, timeout_s))
    await untilNone(() => admin`select from monitor_states where decision <> 'up'`)
    const floor = (await outages.during(() => pause(sized(5 * outageEveryMs, 0)))).delayMs
    const small = await erase(few)
    const large = await erase(10 * few)
    const ours = Math.max(small.delayMs, large.delayMs)
    const goal = `at most ${extraDelayMsMax} ms more than while idle`
    const met = ours <= floor + extraDelayMsMax
    return [
      againstGoal(`erasure, ${few} monitors`, small.tookMs / 1000, 10, 's', 'from the request'),
      againstGoal(`… ${10 * few} monitors`, large.tookMs / small.tookMs, growthMax, 'times', 'as long'),
      { row: '… slowest alert', ours, floor, ratio: ours / floor, goal, met, unit: 'ms', runs: 1 },
    ]
  } finally {
    await probe.stop()
    await coordinator.stop()
    outages.stop()
    dns.close()
  }
}
