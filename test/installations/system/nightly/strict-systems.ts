/**
 * Relays with requirements, and a server that uses a blocklist: not an outage, unless every location is
 * rejected.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import { type Mailscout, operatorPhone, returnAddress } from '../lab/mailscout.ts'
import { relayPorts } from '../lab/postfix.ts'
import { never } from '../lab/until.ts'

const lab = useLab()
/** One interval plus one test, so that the next scheduled tests have been evaluated. */
const calmMs = 30_000

describe('strict mail systems', { concurrency: true }, () => {
  let mailscout: Mailscout
  before(async () => {
    mailscout = await useMailscout()
  })
  after(() => mailscout.unwatchAll())

  test('a relay that requires TLS accepts the replies', async () => {
    const submit = { host: '127.0.0.1', port: relayPorts.demandsTls }
    const watched = await mailscout.watch('encrypted', { responder: { submit } })
    await watched.awaitUp()
  })

  test('a relay that rejects the null sender is reported, and accepts replies from a configured sender', async () => {
    const user = 'enveloped'
    const submit = { host: '127.0.0.1', port: relayPorts.demandsSender }
    const watched = await mailscout.watch(user, { responder: { submit } })
    const refused = await watched.until('a refusal', 60_000, () =>
      watched.journal().find(({ msg }) => msg === 'not sent'),
    )
    assert.match(refused.error ?? '', /501 5\.1\.7 <>: .*Invalid MAIL FROM address provided/)

    const settings = JSON.parse(readFileSync(join(watched.on.home(user), 'responder.json'), 'utf8')) as object
    const changed = { ...settings, envelope_from: `bounces@${watched.on.domain}` }
    watched.on.writeFor(user, 'responder.json', JSON.stringify(changed), 0o644)
    await watched.awaitUp()
  })

  test('a blocklist that rejects two of three locations gives two warnings, and DOWN only with the third', async () => {
    const user = 'listed'
    const watched = await mailscout.watch(user)
    await watched.awaitUp()
    lab.customer.refuseBlocked(user)
    const notices = await watched.until('two notices', 60_000, async () => {
      const { notices } = await watched.monitor()
      return notices.length === 2 && notices
    })
    for (const region of ['eu', 'us'] as const) {
      const words = `mail.customer.test rejects our probe in ${region} by policy: 554 5.7.1 .*${lab.host(region).address}.* blocked using .* allowlist ${returnAddress(region)}`
      assert.ok(
        notices.some(({ kind, text }) => kind === 'sender_blocked' && new RegExp(words).test(text)),
        JSON.stringify(notices),
      )
    }
    await never('an SMS', () => watched.sms().length > 0, calmMs)
    assert.deepEqual([await watched.incidents(), lab.sms.received(operatorPhone)], [[], []])

    // Later the last location is rejected too, with a response that blames its address.
    lab.customer.refuse('554 5.7.1 Your address is on a blocklist', user)
    const [alert] = await watched.awaitSms(1, (await watched.monitor()).detection_bound_s * 1000)
    assert.match(alert?.text ?? '', /^DOWN listed\b.*server rejects all our probes/)
    lab.customer.accept(user)
    const [, recovery] = await watched.awaitSms(2, 90_000)
    assert.match(recovery?.text ?? '', /^UP listed /)
  })
})
