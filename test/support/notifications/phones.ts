/** A coordinator with one SMS gateway, and phones that get its messages and reply to them. */

import { silentLogger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import type { Gateway, Sms } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { publicUrl } from '../alerting/phone-links.ts'
import { passAlertTime } from '../alerting/time.ts'
import { type Json, startTestApi } from '../coordinator/api.ts'
import { testKeys, testSettings } from '../coordinator/settings.ts'
import { newId } from '../samples/watched-monitor.ts'
import { callBack, callbackUrls } from './calling-back.ts'
import { callingProviders } from './provider-callbacks.ts'
import { type SendContext, sendNextNotification } from './sending.ts'
import { providers } from './sms-providers.ts'

export const operatorsPhone = '+61400000000'

export async function startPhones() {
  const inbox: Sms[] = []
  const way = { send: (async () => ({})) as Gateway['send'] }
  const [elks] = createGateways(
    parseGateways(JSON.stringify([{ ...providers['46elks']?.settings, kind: '46elks' }])),
    {
      runtime,
      write() {},
    },
  )
  if (elks === undefined) throw new Error('46elks has no settings')
  const send: Gateway['send'] = async (sms) => {
    const accepted = await way.send(sms)
    inbox.push(sms)
    return accepted
  }
  const settings = testSettings({ gateways: [{ ...elks, send }], operatorPhone: operatorsPhone })
  const api = await startTestApi({ publicUrl, callbackUrls, settings })
  const context: SendContext = {
    database: api.database,
    runtime,
    logger: silentLogger,
    coordinatorId: newId(),
    operatorWaitMs: 600_000,
    publicUrl,
    callbackUrls,
    settings,
    secretKeys: testKeys,
    inHand: new Set(),
  }
  let callers = 0
  const headers = () => ({ 'x-forwarded-for': `198.51.100.${++callers % 250}` })

  /** Advances the time for escalations and drills, and returns the SMS that are then sent. */
  async function sentAfter(seconds = 0, channels = ['sms']): Promise<Sms[]> {
    if (seconds > 0) await passAlertTime(api.admin, seconds)
    while (await sendNextNotification(context, channels));
    return inbox.splice(0)
  }

  return {
    api,
    context,
    /** Replace its `send` to make the gateway fail. */
    way,
    sentAfter,

    async must(method: string, path: string, body?: object): Promise<Json> {
      const { status, body: answer } = await api.operator(method, `/v1/${path}`, body)
      if (status >= 300) throw new Error(`${method} ${path}: ${status} ${JSON.stringify(answer)}`)
      return answer
    },

    /** Returns the texts that the number then gets. */
    async reply(from: string, text: string): Promise<string[]> {
      const request = callingProviders['46elks'].reply(callbackUrls.reply(elks.name), {
        id: newId(),
        from,
        text,
      })
      const { statusCode } = await callBack(api, request)
      if (statusCode !== 204) throw new Error(`the reply got ${statusCode}`)
      return (await sentAfter()).flatMap((sms) => (sms.to === from ? sms.text : []))
    },

    /** The text of the page behind a link. */
    readPage: async (url: string): Promise<string> =>
      (await api.app.inject({ url, headers: headers() })).body
        .replaceAll(/<(style|title)>[\s\S]*?<\/\1>|<[^>]*>/g, ' ')
        .replaceAll(/\s+/g, ' '),

    /** Presses the first button of that page. */
    async press(url: string): Promise<void> {
      const { body } = await api.app.inject({ url, headers: headers() })
      if (!body.includes('value="have"')) throw new Error('the page has no button')
      const codes = /name="codes" value="([^"]*)"/.exec(body)?.[1]
      await api.app.inject({
        method: 'POST',
        url,
        headers: { ...headers(), 'content-type': 'application/x-www-form-urlencoded' },
        payload: new URLSearchParams({ answer: 'have', ...(codes && { codes }) }).toString(),
      })
    },

    /** For tests that share the database: earlier alerts would count as the phones' open ones. */
    async forgetAll(): Promise<void> {
      await api.admin.unsafe(`
        delete from phone_links; delete from pages; delete from alert_reviews; delete from escalations;
        delete from destination_states; update incidents set resolved_at = now() where resolved_at is null;
        update fleet set since_at = null, seen_at = null, watched = 10000`)
      way.send = async () => ({})
      inbox.length = 0
    },
  }
}

export type Phones = Awaited<ReturnType<typeof startPhones>>

export const codeIn = (sms: Sms | undefined): string => /Code (\w{4})/.exec(sms?.text ?? '')?.[1] ?? ''
