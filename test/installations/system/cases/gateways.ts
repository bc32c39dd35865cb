/**
 * Real self-hosted gateways, used through the product's own code: what they accept, reject, or only queue.
 */
import assert from 'node:assert/strict'
import { utimesSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { Delivery } from '../../../../coordinator/channels/sms/gateways/failover.ts'
import { useLab } from '../lab/current.ts'
import { Kannel, kannelLogin } from '../lab/kannel.ts'
import { mustRunInside } from '../lab/processes.ts'
import { Smsd } from '../lab/smsd.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const arrivesWithinMs = 30_000
const to = '+61400000042'
const cyrillic = 'Почта «Пример» не работает. Код K7QX'

/** Sends from the coordinator's host, as the coordinator would. */
async function send(settings: object[], text = 'DOWN Example. Code K7QX', number = to): Promise<Delivery> {
  const script = join(import.meta.dirname, '../lab/inside/send-sms.ts')
  const command = [process.execPath, script, JSON.stringify(settings), number, text]
  return JSON.parse(await mustRunInside(lab.host('coordinator'), command)) as Delivery
}

async function startKannel(name: string, link: ConstructorParameters<typeof Kannel>[3]): Promise<Kannel> {
  const kannel = new Kannel(lab.programs, lab.network.addHost({ name }), join(lab.directory, name), link)
  if (link !== 'fake') await kannel.centre.start().awaitLog(/refusing/)
  await kannel.start()
  return kannel
}

describe('Kannel', () => {
  let kannel: Kannel
  const settings = (changes: object = {}) => [{ kind: 'kannel', ...kannelLogin, url: kannel.url, ...changes }]
  before(async () => {
    kannel = await startKannel('kannel', 'fake')
  })

  test('with its link up: the SMS centre gets the complete text in every alphabet', async () => {
    await kannel.linkUp()
    const latin = 'DOWN Grün €5 {1}. Code K7QX'
    for (const text of [latin, cyrillic]) {
      assert.deepEqual(pick(await send(settings(), text)), {
        outcome: 'accepted',
        said: '0: Accepted for delivery',
      })
    }
    const [ordinary, unicode] = await until(
      'both SMS',
      () => kannel.received().length === 2 && kannel.received(),
      {
        withinMs: arrivesWithinMs,
      },
    )
    assert.ok(ordinary?.endsWith(`${to} text ${latin}`), ordinary)
    const [, bytes = ''] = / ucs-2 (.*)$/.exec(unicode ?? '') ?? []
    assert.equal(Buffer.from(unescapeBytes(bytes), 'latin1').swap16().toString('utf16le'), cyrillic)
  })

  test('with its link down: it queues the SMS, which does not count as accepted, and sends it when the link is back', async () => {
    await kannel.centre.kill()
    await until('Kannel to notice', async () => (await send(settings())).outcome === 'queued', {
      withinMs: arrivesWithinMs,
    })
    const delivery = await send(settings(), 'kept for later')
    assert.equal(delivery.outcome, 'queued')
    assert.match(delivery.attempts[0]?.error ?? '', /202: 3: Queued for later delivery; no SMSC link is up/)
    await kannel.linkUp()
    await until(
      'the SMS that was kept',
      () => kannel.received().some((text) => text.endsWith('kept for later')),
      {
        withinMs: arrivesWithinMs,
      },
    )
  })

  test('with a wrong secret: it rejects the SMS, and the next gateway gets it', async () => {
    const next = { name: 'next', kind: 'http', url: lab.sms.url }
    const delivery = await send([...settings({ secret: 'wr0ng' }), next])
    assert.deepEqual([delivery.outcome, delivery.attempts[0]?.outcome], ['accepted', 'refused'])
    assert.match(delivery.attempts[0]?.error ?? '', /403: Authorization failed for sendsms/)
    assert.equal(lab.sms.received(to).length, 1)
  })

  test('stopped: the SMS counts as certainly not sent', async () => {
    await kannel.stop()
    assert.deepEqual(pick((await send(settings())).attempts[0]), { outcome: 'unavailable' })
  })

  const logins: [string, number, string, RegExp][] = [
    [
      'for a wrong password: it has given up, and refuses',
      0x0e,
      'refused',
      /403: Not routable\. Do not try again\./,
    ],
    ['for now: it tries again, and keeps the SMS', 0x0d, 'queued', /202: 3: Queued/],
  ]
  for (const [text, status, outcome, said] of logins) {
    test(`whose SMS centre refuses its login ${text}`, async () => {
      const other = await startKannel(`kannel-${status}`, { refusesLogin: status })
      const [attempt] = (await send(settings({ url: other.url }))).attempts
      assert.equal(attempt?.outcome, outcome)
      assert.match(attempt.error ?? '', said)
      await other.stop()
    })
  }
})

describe('SMS Server Tools', () => {
  let smsd: Smsd
  const settings = () => [{ kind: 'smstools', folder: smsd.folder('outgoing') }]
  before(async () => {
    smsd = new Smsd(lab.programs, lab.host('infra'), join(lab.directory, 'smsd'))
    await smsd.modem.start().awaitLog(/modem on port/)
  })
  after(() => smsd.program.kill())

  test('not running: the message is withdrawn', async () => {
    const [attempt] = (await send(settings())).attempts
    assert.deepEqual(pick(attempt), { outcome: 'unavailable' })
    assert.deepEqual(smsd.files('outgoing'), [])
  })

  test('running: the modem sends the complete text in every alphabet', async () => {
    smsd.program.start()
    assert.equal((await send(settings(), 'hello')).outcome, 'accepted')
    assert.equal((await send(settings(), cyrillic)).outcome, 'accepted')
    const sent = await until('both SMS', () => smsd.sent().length === 2 && smsd.sent(), {
      withinMs: arrivesWithinMs,
    })
    // The number has its digits swapped in pairs; the text is packed into septets, or is UTF-16.
    for (const message of sent) assert.ok(message.includes('1604000040F2'), message)
    assert.ok(sent.some((message) => message.endsWith('E8329BFD06')))
    const utf16 = Buffer.from(cyrillic, 'utf16le').swap16().toString('hex').toUpperCase()
    assert.ok(sent.some((message) => message.endsWith(utf16)))
  })

  test('a forbidden number: rejected, with its reason', async () => {
    const [attempt] = (await send(settings(), 'hello', '+61400000666')).attempts
    assert.equal(attempt?.outcome, 'refused')
    assert.match(attempt.error ?? '', /blacklisted/)
  })

  test('without a modem: it queues the SMS, which does not count as accepted once others have waited for long', async () => {
    await smsd.modem.kill()
    assert.equal((await send(settings(), 'waits')).outcome, 'accepted')
    const [name = ''] = smsd.files('checked').filter((file) => !file.endsWith('.LOCK'))
    const longAgo = Date.now() / 1000 - 400
    utimesSync(join(smsd.folder('checked'), name), longAgo, longAgo)
    const delivery = await send(settings())
    assert.equal(delivery.outcome, 'queued')
    assert.match(delivery.attempts[0]?.error ?? '', /is its modem working\?/)
  })
})

function pick(told: { outcome: string; said?: string } | undefined) {
  const { outcome, said } = told ?? { outcome: 'nothing' }
  return { outcome, ...(said === undefined ? {} : { said }) }
}

/** Kannel's fake SMS centre URL-encodes bytes. */
const unescapeBytes = (text: string): string =>
  text
    .replaceAll('+', ' ')
    .replace(/%([0-9A-F]{2})/gi, (_, byte: string) => String.fromCharCode(Number.parseInt(byte, 16)))
