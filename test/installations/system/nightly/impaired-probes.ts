/** A probe that is connected, but has a full disk, no port 25, or no DNS records. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import type { Mailscout } from '../lab/mailscout.ts'
import { until } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
const deadline = { withinMs: 240_000, everyMs: 1000 }

describe('a connected probe that cannot test', () => {
  let mailscout: Mailscout
  let watched: Watched
  before(async () => {
    mailscout = await useMailscout()
    watched = await mailscout.watch('unimpaired')
    await watched.awaitUp()
  })

  const awaitOnly = (expected: string) =>
    until(
      `the fleet's impairments to be "${expected}"`,
      async () => {
        type Probe = { region: string; impairments: { code: string }[] }
        const found = (await mailscout.api.list<Probe>('/v1/probes?limit=500')).flatMap(
          ({ region, impairments }) => impairments.map(({ code }) => `${region} ${code}`),
        )
        return found.join() === expected
      },
      deadline,
    )

  test('with a full disk it stays alive, says so, and catches up after the repair', async (context) => {
    const probe = mailscout.parts.probes.eu
    const disk = join(lab.directory, 'small-disk')
    const filler = join(disk, 'filler')
    mkdirSync(disk)
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'tmpfs', disk])
    context.after(async () => {
      await probe.stop()
      execFileSync('umount', ['--lazy', disk])
      await probe.start().awaitLog(/session open/)
    })
    await probe.stop()
    cpSync(join(lab.directory, 'probe-eu'), disk, { recursive: true })
    await probe.start({ DATA_DIR: disk }).awaitLog(/assignments applied/)
    assert.throws(() => writeFileSync(filler, Buffer.alloc(16 << 20)), { code: 'ENOSPC' })
    // New assignments and a job, none of which it can store.
    const added = await mailscout.watch('unstored')
    await awaitOnly('eu disk_full')
    rmSync(filler)
    await awaitOnly('')
    const isScheduledThere = async () =>
      (await added.results()).some(({ region, cause }) => region === 'eu' && cause === 'slot')
    await until('a test of the new monitor', isScheduledThere, deadline)
    await mailscout.unwatch(added)
  })

  test('without outgoing port 25 it alone is blamed, until the port is open', async () => {
    // It has just restarted, and peers that have never answered it do not blame it.
    const sinceMs = Date.now()
    const hasPassedTwice = async () =>
      (await watched.results()).filter(
        ({ region, outcome, started_at }) =>
          region === 'eu' && outcome === 'ok' && Date.parse(started_at) > sinceMs,
      ).length >= 2
    await until('its first session with a peer', hasPassedTwice, deadline)
    const undo = lab.network.faults.dropOutbound(lab.host('eu'), 25)
    await awaitOnly('eu port_25_blocked').finally(undo)
    await awaitOnly('')
    assert.deepEqual(watched.sms(), [])
  })

  test('without DNS records for its return domain it alone is blamed', async (context) => {
    const domain = 'us.probe.test'
    await lab.dns.remove(domain)
    context.after(() => lab.dns.add({ domain, exchanger: `mx.${domain}`, host: lab.host('us') }))
    await awaitOnly('us return_domain_missing')
    type Readiness = { items: { id: string; status: string }[] }
    const { items } = await mailscout.api.get<Readiness>('/v1/readiness', { timeoutMs: 60_000 })
    const statusOf = (id: string) => items.find((item) => item.id === id)?.status
    assert.deepEqual([statusOf('inboxes'), statusOf('references')], ['failing', 'ok'])
    assert.deepEqual(watched.sms(), [])
  })
})
