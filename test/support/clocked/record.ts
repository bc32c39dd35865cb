/** A customer with a status page, and everything that states its uptime. */
import { parse } from 'csv-parse/sync'
import { isoTime } from '../../../common/durations.ts'
import { readStatus } from '../../../coordinator/features/status-pages/api/read-status.ts'
import { readAddresses } from '../../../coordinator/features/status-pages/store/pages.ts'
import type { Json } from '../coordinator/api.ts'
import { type Host, startMs } from './host.ts'
import { Story } from './story.ts'

const day = isoTime(startMs).slice(0, 10)

/** One monitor at all of these locations, which has passed its first tests. */
export async function beginRecord(host: Host, regions: readonly string[], settings: object = {}, seed = 0) {
  const story = await Story.begin(host, regions, seed)
  await story.admin`update service_levels set uptime_target_percent = 99.9`
  // The migrations ran by the real clock.
  await story.admin`update history set rolled_up_until = ${startMs}, coverage_since = ${startMs}`
  const locations = { vantages: regions.length, quorum: Math.min(2, regions.length) }
  const monitor = { name: 'Mail', target: { host: 'mail.example' }, ...locations, ...settings }
  const { customer, monitors } = await story.onboard('Acme', [monitor])
  const { id } = monitors[0]
  await story.ask('POST', 'status-pages', {
    customer_id: customer.id,
    title: 'Acme',
    published: true,
    monitors: [{ monitor_id: id, name: 'Mail' }],
  })
  await story.pass(10, 5)
  const text = async (url: string) => {
    const headers = { authorization: `Bearer ${host.api.operatorKey}` }
    return (await host.api.app.inject({ url: `/v1/${url}`, headers })).body
  }
  const csv = async (url: string): Promise<Json[]> => parse(await text(url), { bom: true, columns: true })
  const days = `first_day=${day}&last_day=${day}`
  const report = `reports/${customer.id}?${days}`
  return {
    story,
    id,
    server: story.serverOf('mail.example'),
    /** Closes the open incident by hand, if there is one. */
    async close(): Promise<void> {
      const [open] = (await story.ask('GET', 'incidents?open=true')).data
      if (open !== undefined) await story.ask('POST', `incidents/${open.id}/resolve`, {})
    },
    read: async () => ({
      report: await story.ask('GET', report),
      html: await text(`${report}&format=html`),
      monitorsCsv: await csv(`${report}&format=csv`),
      incidentsCsv: await csv(`${report}&format=csv&table=incidents`),
      billing: (await csv(`reports?${days}&format=csv`))[0],
      uptime: await story.ask('GET', `monitors/${id}/availability?from=${isoTime(startMs)}`),
      status: await readPage(host),
    }),
  }
}

async function readPage({ api, now }: Host): Promise<Json> {
  const [page] = await readAddresses(api.admin, null)
  const site = { publicUrl: 'https://mailscout.example', branding: { name: null, logo: null } }
  return page && readStatus(api.admin, page, site, now.wallMs)
}
