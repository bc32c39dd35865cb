/** Each provider gets requests in its own format, and its responses are interpreted as it documents them. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { sendThrough } from '../../../coordinator/channels/sms/gateways/failover.ts'
import { type ProviderServer, providers, serveProvider } from '../../support/notifications/sms-providers.ts'

let server: ProviderServer
let next: ProviderServer
beforeAll(async () => {
  server = await serveProvider()
  next = await serveProvider()
  next.reply = ({ fields }) => ({
    status: 200,
    body: 'ok',
    ring: { to: fields.to ?? '', text: fields.text ?? '' },
  })
})
afterAll(() => {
  server.close()
  next.close()
})

const sms = { to: '+61400000000', text: 'DOWN Mail of Example. Code K7QX', reference: 'page-1' }

/** Sends through this provider, with a second gateway as the fallback. */
async function send(kind: string, changes: Record<string, string> = {}, text = sms.text) {
  server.rings = []
  next.rings = []
  const settings = [
    { kind, ...providers[kind]?.settings, url: `${server.url}/`, ...changes },
    { name: 'next', kind: 'http', url: `${next.url}/?to={digits}&text={text}` },
  ]
  const gateways = createGateways(parseGateways(JSON.stringify(settings)), {
    runtime: systemRuntime,
    write: () => {},
  })
  return await sendThrough(gateways, { ...sms, text }, { runtime: systemRuntime })
}

const texts = {
  'ordinary letters': 'DOWN Grün & Söhne {1} 50 % €5: "no answer"',
  Cyrillic: 'Почта «Пример» не работает с 03:12. Код K7QX',
  Greek: 'Το ταχυδρομείο δεν λειτουργεί από τις 03:12',
  Chinese: '示例公司的邮件自03:12起中断。代码K7QX',
  'an emoji': 'Mail is down 📵',
}

describe.each(Object.entries(providers))('%s', (kind, provider) => {
  test.each(Object.entries(texts))(
    'accepts a text with %s, and the phone shows it unchanged',
    async (_what, text) => {
      server.reply = provider.receive
      const delivery = await send(kind, {}, text)
      expect(delivery).toMatchObject({ outcome: 'accepted', gateway: kind, said: provider.said })
      expect(delivery.outcome === 'accepted' && delivery.providerId).toBe(provider.id)
      expect(server.rings).toEqual([expect.objectContaining({ to: '61400000000', text })])
      expect(next.rings).toEqual([])
    },
  )

  test('rejects a wrong secret: its response is reported, and the next gateway is tried', async () => {
    server.reply = provider.receive
    const delivery = await send(kind, { secret: 'wr0ngSecret' })
    expect(delivery).toMatchObject({
      outcome: 'accepted',
      gateway: 'next',
      attempts: [{ gateway: kind, outcome: 'refused' }, {}],
    })
    expect(delivery.attempts[0]?.error).toContain(provider.wrongLogin)
    expect(JSON.stringify(delivery)).not.toContain('wr0ngSecret')
    expect(next.rings).toHaveLength(1)
  })

  const anywhere: (typeof provider)['answers'] = [
    ['an answer lost on the way', 502, '<html>Bad Gateway</html>', 'unknown', 'Bad Gateway'],
    ['a time-out of a proxy', 504, '', 'unknown', '504'],
    ['too many requests', 429, '', 'unavailable', '429'],
    ['a good status and nothing else', 200, '', 'unknown', "the provider's documented format"],
  ]
  test.each([...provider.answers, ...anywhere])(
    'reports %s: %i %j is %s',
    async (_what, status, body, outcome, text) => {
      server.reply = () => ({ status, body })
      const delivery = await send(kind)
      expect(delivery.attempts[0]).toMatchObject({
        gateway: kind,
        outcome,
        error: expect.stringContaining(text),
      })
      // A message that may already have gone out is sent again as a repeat, which the caller must mark.
      const goesOn = outcome === 'refused' || outcome === 'unavailable'
      const hasOptedOut = text === '21610'
      expect(delivery.outcome).toBe(hasOptedOut ? 'failed' : goesOn ? 'accepted' : outcome)
      expect(next.rings).toHaveLength(goesOn && !hasOptedOut ? 1 : 0)
    },
  )
})

test('the sender is formatted as each provider requires', async () => {
  const from = async (kind: string, sender: string) => {
    server.reply = (asked) => {
      const { messages: [message] = [], ...json } = (asked.json ?? {}) as Record<string, string> & {
        messages?: { from: string }[]
      }
      const { From, MessagingServiceSid, from } = { ...asked.fields, ...json, ...message } as Record<
        string,
        string
      >
      return {
        status: 500,
        body: '',
        ring: { to: '', text: From ?? MessagingServiceSid ?? from ?? json.originator ?? 'none' },
      }
    }
    await send(kind, { sender })
    return server.rings[0]?.text
  }
  const service = `MG${'0a'.repeat(16)}`
  expect(await from('twilio', service)).toBe(service)
  expect(await from('twilio', '1 (500) 555-0006')).toBe('+15005550006')
  expect(await from('vonage', '+44 7700 900001')).toBe('447700900001')
  expect(await from('messagebird', '+31612345678')).toBe('31612345678')
  expect(await from('clickatell', '+12027530410')).toBe('12027530410')
  expect(await from('bulksms', '+27007654321')).toBe('+27007654321')
  expect(await from('46elks', 'Hosting AB')).toBe('Hosting AB')
  expect(await from('kannel', '24365')).toBe('24365')
})
