/**
 * `mailscout apply` with 10,000 monitors: created, then all changed, then partly deleted. Meanwhile another
 * customer's servers fail (outages.ts). The baseline is that customer's alert delay on an idle coordinator.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { stringify } from 'yaml'
import { movedOrDeletedMax } from '../../../coordinator/features/configuration/manage/execute.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { startCoordinator } from './coordinator.ts'
import {
  benchLevel,
  customerOf,
  type Outages,
  outageEveryMs,
  startOutages,
  startProbe,
  watchedCustomer,
} from './outages.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'

const root = join(import.meta.dirname, '../../..')
const customers = sized(100, 2)
const monitorsEach = sized(100, 4)
const deleted = sized(movedOrDeletedMax, 2)
const extraDelayMsMax = 5000

export async function benchApply(): Promise<Row[]> {
  const dns = await dnsServer({})
  const network = { MAILSCOUT_DNS: dns.address, MAILSCOUT_ALLOW_TARGETS: '127.0.0.0/8' }
  const coordinator = await startCoordinator(network)
  const outages = await startOutages()
  for (const { host, address } of outages.targets) dns.zone[host] = { A: [address] }
  const probe = await startProbe(coordinator, network)
  const file = join(coordinator.dataDir, 'config.yaml')
  const env = { MAILSCOUT_URL: `http://127.0.0.1:${coordinator.port}`, MAILSCOUT_KEY: coordinator.key }
  const command = async (...text: string[]) => {
    const options = { cwd: root, env, maxBuffer: 2 ** 26 }
    return (await promisify(execFile)(process.execPath, ['bin/cli.ts', ...text], options)).stdout
  }
  const write = (config: object) => writeFileSync(file, stringify(config, { aliasDuplicateObjects: false }))
  const exportAndApply = async (): Promise<Row> => {
    const startedMs = performance.now()
    writeFileSync(file, await command('export'))
    assert.match(await command('apply', file, '--prune'), /^No changes/)
    return againstGoal('export, then apply', (performance.now() - startedMs) / 1000, 60, 's', 'for both')
  }
  try {
    write(configOf(outages, 0, 10))
    await command('apply', file)
    const pending = () => coordinator.admin`select from monitor_states where decision <> 'up'`
    while ((await pending()).length > 0) await pause(500)
    const floor = (await outages.during(() => pause(sized(5 * outageEveryMs, 0)))).delayMs
    const measure = async (name: string, config: object, ...options: string[]): Promise<Row[]> => {
      write(config)
      const { tookMs, delayMs: ours } = await outages.during(() => command('apply', file, ...options))
      const goal = `at most ${extraDelayMsMax} ms more than while idle`
      const met = ours <= floor + extraDelayMsMax
      return [
        againstGoal(name, tookMs / 1000, 60, 's', 'for the whole command'),
        { row: '… slowest alert', ours, floor, ratio: ours / floor, goal, met, unit: 'ms', runs: 1 },
      ]
    }
    const remaining = monitorsEach - deleted / customers
    return [
      ...(await measure('apply', configOf(outages, monitorsEach, 10))),
      ...(await measure('apply, all changed', configOf(outages, monitorsEach, 12))),
      ...(await measure(`apply, ${deleted} deleted`, configOf(outages, remaining, 12), '--prune')),
      await exportAndApply(),
    ]
  } finally {
    await probe.stop()
    await coordinator.stop()
    outages.stop()
    dns.close()
  }
}

/** `timeout_s` is set on every monitor, also on those that are failing meanwhile. */
function configOf(outages: Outages, count: number, timeout_s: number): object {
  const bulk = (place: number) =>
    Array.from({ length: count }, (_, index) => {
      const domain = `d${index}.c${place}.example`
      const ofKind =
        index % 2 === 0
          ? { kind: 'roundtrip', target: { address: `scout@${domain}` } }
          : { kind: 'imap', target: { host: `imap.${domain}`, auth: { user: 'scout', password: domain } } }
      return { name: domain, ...ofKind, period_s: 86_400, slow_s: 5 }
    })
  const others = Array.from({ length: count && customers }, (_, place) =>
    customerOf(outages, `C${place}`, bulk(place), timeout_s),
  )
  return {
    service_levels: [benchLevel],
    customers: [watchedCustomer(outages, timeout_s), ...others],
  }
}
