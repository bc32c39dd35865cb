/** Lists each SMS gateway's status, receipts and replies. Gateways are configured in the settings. */

import { SmsGateways } from '../../contract/notifications/sms-gateways.ts'
import { gatewayStatus } from '../../core/notifications/sms/delivery.ts'
import { gatewayText } from '../../core/notifications/sms/gateway-text.ts'
import { readGateways } from '../../flow/notifications/gateway-health.ts'
import type { ApiContext, ApiServer } from '../context.ts'

export function registerSmsGateways(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['settings'],
    operationId: 'listSmsGateways',
    summary: 'List the SMS gateways with their status and reply URLs',
    response: { 200: SmsGateways },
  }
  app.get('/sms-gateways', { config: { needs: 'operator' }, schema }, async ({ identity }) => {
    const { database, runtime, settings, callbackUrls: urls } = context
    const { gateways } = settings
    const evidence = await readGateways(database.system, { gateways })
    const data = gateways.map(({ name, kind, links = true, callbacks }) => {
      const known = evidence.find((one) => one.name === name)
      const shown = {
        name,
        kind,
        links,
        sender_is_name: callbacks?.senderIsName ?? false,
        status: known ? gatewayStatus(known).status : null,
        finding: known ? gatewayText(known, runtime.wallMs()) : null,
        unanswered_id: known?.test?.arrived === null ? known.test.id : null,
      }
      if (urls === undefined || callbacks === undefined) return { ...shown, receipts: false, reply_url: null }
      const reply_url = identity.scope === 'operator' ? urls.reply(name) + (callbacks.replyQuery ?? '') : null
      return { ...shown, receipts: callbacks.givesReceipts(urls.publicUrl), reply_url }
    })
    return { data }
  })
}
