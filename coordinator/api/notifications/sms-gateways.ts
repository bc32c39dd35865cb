/** Lists each SMS gateway's support for receipts and replies. Gateways are configured in the settings. */
import { SmsGateways } from '../../contract/notifications/sms-gateways.ts'
import type { ApiContext, ApiServer } from '../context.ts'

export function registerSmsGateways(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['settings'],
    operationId: 'listSmsGateways',
    summary: 'List the SMS gateways and their URLs for replies',
    response: { 200: SmsGateways },
  }
  app.get('/sms-gateways', { config: { needs: 'operator' }, schema }, async ({ identity }) => {
    const { settings, callbackUrls: urls } = context
    const data = settings.gateways.map(({ name, kind, links = true, callbacks }) => {
      if (urls === undefined || callbacks === undefined)
        return { name, kind, links, receipts: false, reply_url: null }
      const reply_url = identity.scope === 'operator' ? urls.reply(name) + (callbacks.replyQuery ?? '') : null
      return { name, kind, links, receipts: callbacks.givesReceipts(urls.publicUrl), reply_url }
    })
    return { data }
  })
}
