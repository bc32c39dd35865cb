/** A coordinator's API with providers that call it back, for tests of receipts, replies and calls. */

import { CallbackUrls } from '../../../coordinator/channels/callback-urls.ts'
import { publicUrl } from '../alerting/phone-links.ts'
import { dropEarlierAlerts } from '../alerting/time.ts'
import type { TestApi } from '../coordinator/api.ts'
import { WatchedMonitor } from '../samples/watched-monitor.ts'
import type { CallbackRequest } from './provider-callbacks.ts'

export const callbackUrls = new CallbackUrls(() => publicUrl, Buffer.from('key of the tests'))

export const callBack = ({ app }: TestApi, { url, ...request }: CallbackRequest) =>
  app.inject({ ...request, url: url.slice(publicUrl.length) })

/** Alice's monitor is down, and her alert is due. `prepare` runs before. */
export async function openIncident(
  api: TestApi,
  prepare?: (monitor: WatchedMonitor) => PromiseLike<unknown>,
) {
  await dropEarlierAlerts(api.admin)
  const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
  await prepare?.(monitor)
  const id = await monitor.goDown()
  const read = async (path: string) => (await api.operator('GET', `/v1/${path}`)).body
  return {
    monitor,
    id,
    incident: () => read(`incidents/${id}`),
    page: async () => (await read(`pages?incident_id=${id}`)).data.at(-1),
    notificationEvents: async () => (await monitor.events()).filter((type) => type.startsWith('page_')),
    audit: async (): Promise<string[]> => {
      const rows = await api.admin`select actor from audit_log where object = ${`incident ${id}`}`
      return rows.map(({ actor }) => actor)
    },
  }
}
