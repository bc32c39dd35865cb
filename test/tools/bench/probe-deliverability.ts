/** Generates the probes' deliverability work for `probe-cpu-round-trip`, in realistic proportion. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Lab } from '../../installations/system/lab/lab.ts'
import type { Mailscout, Region } from '../../installations/system/lab/mailscout.ts'
import { until } from '../../installations/system/lab/until.ts'

/** A domain is checked hourly, which is three default intervals of 20 min. */
const periodsPerCheck = 3
const locations = 3
const stepMs = 3000

type Dkim = { name: string; value: string; signing: boolean }

/**
 * Publishes the DKIM record of one probe, and DMARC for the customer. Returns a function that checks whether
 * that probe has started signing.
 */
export async function publishRecords(lab: Lab, { api }: Mailscout, region: Region, customerDomain: string) {
  const { data } = await api.get<{ data: { id: string; region: string }[] }>('/v1/probes')
  const path = `/v1/probes/${data.find((probe) => probe.region === region)?.id}/dns`
  const dkim = async () => (await api.get<{ dkim: Dkim | null }>(path)).dkim ?? undefined
  const { name, value } = await until('a DKIM key', dkim, { withinMs: 60_000, everyMs: 1000 })
  const records = [`${name},${value.replaceAll('" "', '","')}`, `_dmarc.${customerDomain},"v=DMARC1; p=none"`]
  await lab.dns.stop()
  appendFileSync(join(lab.directory, 'dnsmasq.conf'), records.map((text) => `txt-record=${text}\n`).join(''))
  await lab.dns.start()
  return async () => (await dkim())?.signing === true
}

/**
 * Makes each domain due every three intervals, until `signal` aborts. The coordinator then asks one location,
 * which checks the domain and authenticates its next reply.
 */
export async function paceChecks(lab: Lab, domains: number, periodS: number, signal: AbortSignal) {
  const perStep = Math.round((domains * stepMs) / (periodsPerCheck * periodS * 1000))
  const startedMs = Date.now()
  for (let step = 0; !signal.aborted; step++) {
    // Domains that were created together would otherwise all use the same location.
    const sql = `update domains set due_at = now(), ask_all = false,
        last_probe_id = (select id from probes order by id offset ${step % locations} limit 1)
      where id in (select id from domains where customer_id is not null order by asked_at limit ${perStep})`
    await lab.database.query(sql, 'mailscout')
    await pause(Math.max(0, startedMs + (step + 1) * stepMs - Date.now()))
  }
}

/** New domains are checked from all locations, and again after their first replies. Resolves after that. */
export async function firstChecksDone(lab: Lab, periodS: number): Promise<void> {
  const sql = `select count(*) from domain_monitors m join domains d on d.id = m.domain_id
    where d.ask_all or m.sample is null`
  const isDone = async () => Number(await lab.database.query(sql, 'mailscout')) === 0
  await until('the first checks', isDone, { withinMs: 240_000, everyMs: 1000 })
  // Each location still authenticates one reply for them.
  await pause(periodS * 1000)
}

/** Summed over all locations. */
export async function checksSince(lab: Lab, sinceMs: number): Promise<string> {
  const count = (table: string, column: string) =>
    lab.database.query(
      `select count(*) from ${table} where ${column} >= to_timestamp(${sinceMs / 1000})`,
      'mailscout',
    )
  const domains = await count('domains', 'checked_at')
  const samples = await count('domain_monitors', 'sampled_at')
  return `${Number(domains)} domain checks and ${Number(samples)} authenticated replies`
}
