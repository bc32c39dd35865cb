/** A coordinator with the operator's accounts at simulated providers, and outages that are alerted through them. */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { SMTPServer } from 'smtp-server'
import { channelKinds } from '../../../coordinator/core/notifications/channels.ts'
import { installationReview } from '../../../coordinator/flow/warnings/installation.ts'
import { publicUrl } from '../alerting/phone-links.ts'
import { dropEarlierAlerts, passAlertTime } from '../alerting/time.ts'
import { type Json, startTestApi, testSetup } from '../coordinator/api.ts'
import { testKeys, testSettings } from '../coordinator/settings.ts'
import { newId, WatchedMonitor } from '../samples/watched-monitor.ts'
import { callBack, callbackUrls } from './calling-back.ts'
import { loopbackAllowed, startChatProviders } from './chat-providers.ts'
import { fromTwilio } from './provider-callbacks.ts'
import { type SendContext, sendNextNotification } from './sending.ts'
import { serveProvider } from './sms-providers.ts'

/** Set `rejection` to a whole response, such as `550 5.1.1 No such user`. */
export async function startMailAccount() {
  const account = { rejection: null as { stage: 'rcpt' | 'data'; response: string } | null, accepted: 0 }
  const errorAt = (stage: string) => {
    if (account.rejection?.stage !== stage) return null
    const { response } = account.rejection
    return Object.assign(new Error(response.slice(4)), { responseCode: Number(response.slice(0, 3)) })
  }
  const server = new SMTPServer({
    authOptional: true,
    disableReverseLookup: true,
    disabledCommands: ['STARTTLS'],
    onRcptTo: (_address, _session, done) => done(errorAt('rcpt')),
    onData: (stream, _session, done) =>
      void stream.resume().on('end', () => {
        if (account.rejection === null) account.accepted += 1
        done(errorAt('data'))
      }),
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.server.address() as AddressInfo
  const smtp = { host: '127.0.0.1', port, tls: 'none', from: 'alerts@scout.example' } as const
  return Object.assign(account, { smtp, close: () => server.close() })
}

export async function startAccounts() {
  const settings = testSettings({ network: loopbackAllowed, gateways: null })
  const [api, chats, twilio, spare, mail] = await Promise.all([
    startTestApi({ settings, publicUrl, callbackUrls }),
    startChatProviders(),
    serveProvider(),
    serveProvider(),
    startMailAccount(),
  ])
  const login = { account: 'AC1', secret: 's3cret', sender: '+61290000000', url: twilio.url }
  /** What Twilio has accepted. */
  const sent: Record<string, string>[] = []
  const accept: typeof twilio.reply = ({ fields }) => {
    sent.push(fields)
    return { status: 201, body: { sid: `SM${sent.length}`, status: 'queued' } }
  }
  spare.reply = ({ fields: { to = '', text = '' } }) => ({ status: 200, body: 'OK', ring: { to, text } })
  const gateways = [
    { kind: 'twilio', ...login },
    { kind: 'http', name: 'spare', url: `${spare.url}/?to={to}&text={text}` },
  ]
  async function configure(change: object) {
    const { status, body } = await api.operator('PATCH', '/v1/settings', change)
    if (status !== 200) throw new Error(JSON.stringify(body))
  }

  const { context: base } = await WatchedMonitor.create(api)
  const context: SendContext = {
    ...base,
    settings,
    publicUrl,
    callbackUrls,
    secretKeys: testKeys,
    inHand: new Set(),
  }
  const review = installationReview({ ...context, setup: testSetup() })
  const sendAll = async () => {
    while (await sendNextNotification(context, channelKinds));
  }
  const contact = async (...methods: object[]) => {
    const monitor = await WatchedMonitor.create(api)
    await api.admin`update service_levels set channels = '{sms,voice}'`
    const path = `/v1/contacts/${monitor.contactId}`
    const { status, body } = await api.operator('PATCH', path, { methods })
    if (status !== 200) throw new Error(JSON.stringify(body))
    return {
      monitor,
      method: async (): Promise<Json> => (await api.operator('GET', path)).body.methods[0],
      sendTest: () =>
        api.operator('POST', '/v1/test-messages', { contact_id: body.id, method_id: body.methods[0].id }),
    }
  }

  return {
    api,
    chats,
    mail,
    spare,
    sent,
    gateways,
    configure,
    sendAll,
    contact,
    stop: () => Promise.all([api.stop(), chats.close(), twilio.close(), spare.close(), mail.close()]),

    async reset() {
      await dropEarlierAlerts(api.admin)
      await api.admin.unsafe(`
        update incidents set resolved_at = now(), opened_at = now() - interval '1 day';
        update monitors set escalation_policy_id = null;
        delete from findings; delete from destination_states; delete from gateway_states;
        delete from sms_tests; update contact_methods set address = id::text, kind = 'webhook'`)
      await configure({
        sms_gateways: gateways.slice(0, 1),
        smtp: mail.smtp,
        voice: { ...login, countries: ['AU'] },
        operator_destinations: [chats.methods.discord],
      })
      twilio.reply = accept
      mail.rejection = null
      mail.accepted = 0
      sent.length = 0
      spare.rings.length = 0
      chats.reset()
    },

    /** Without a code, Twilio accepts again. */
    twilioRejects(code?: number, status = 400) {
      twilio.reply = code === undefined ? accept : () => ({ status, body: { code, message: 'No', status } })
    },

    /** A new customer's monitor goes down, and its contact is alerted. */
    async outage(...methods: object[]) {
      const made = await contact(...methods)
      await made.monitor.goDown()
      await sendAll()
      return made
    },

    /** Each time, whatever has failed is due again. */
    async retry(times: number) {
      for (let made = 0; made < times; made++) {
        await passAlertTime(api.admin, 150)
        await sendAll()
      }
    },

    /** Twilio reports on what it accepted last for this number. */
    report: (to: string, fields: Record<string, string>) =>
      callBack(api, fromTwilio(sent.findLast(({ To }) => To === to)?.StatusCallback ?? '', fields)),

    async reply(From: string, Body: string, more = {}) {
      const url = callbackUrls.reply('twilio')
      await callBack(api, fromTwilio(url, { MessageSid: newId(), From, Body, ...more }))
      await sendAll()
    },

    /** Lets the delays of faults pass. Returns the operator's messages about accounts, openings and ends. */
    async faults(): Promise<string[]> {
      await review()
      await api.admin`
        update findings set since = since - interval '6 min', opened_at = opened_at - interval '6 min',
          gone_at = gone_at - interval '6 min'
        where kind in ('sms_gateway', 'alert_account')`
      await review()
      await sendAll()
      return chats
        .of('discord')
        .map(({ body }) => String(body.content).replaceAll('\\', ''))
        .filter((text) => /^\W*(MAILSCOUT|FAULT)/.test(text))
    },

    readiness: async (): Promise<string> =>
      (await api.operator('GET', '/v1/readiness')).body.items.find(({ id }: Json) => id === 'destinations')
        .finding,

    countedFailures: async (): Promise<number> =>
      (await api.admin`select from destination_states where failures > 0`).length,
  }
}

let phones = 0
export const newPhone = (): string => `+614123400${String(++phones).padStart(2, '0')}`
