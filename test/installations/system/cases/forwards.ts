/** Round trips with nothing installed: each mail system forwards the test address to one address. */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import { googleKey, signedByGoogle } from '../../../support/samples/google-signature.ts'
import { googleConfirmation } from '../../../support/servers/forwarding-rule.ts'
import { byLevel, isThorough } from '../../../support/thorough.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import { addForwardMailbox, type ForwardMailbox } from '../lab/forward-mailbox.ts'
import { startForwarders } from '../lab/forwarders.ts'
import { type Mailscout, startProbe } from '../lab/mailscout.ts'
import { mustRunInside } from '../lab/processes.ts'
import { until } from '../lab/until.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
const withinMs = 180_000
const patiently = { withinMs, everyMs: 1000 }

describe('forwards', () => {
  let mailscout: Mailscout
  let mailbox: ForwardMailbox
  let forwarders: Awaited<ReturnType<typeof startForwarders>>
  type Name = keyof typeof forwarders
  const monitors = new Map<Name, Watched>()
  let to = ''

  const all = (work: (watched: Watched, name: Name) => Promise<unknown>) =>
    Promise.all([...monitors].map(([name, watched]) => work(watched, name)))
  const monitorOf = (name: Name) => monitors.get(name) ?? assert.fail(name)
  const texts = (watched: Watched) => watched.sms().map(({ text }) => text)

  before(async () => {
    mailbox = await addForwardMailbox(lab)
    forwarders = await startForwarders(lab)
    const host = lab.network.addHost({ name: 'spare' })
    await lab.dns.add({ domain: 'spare.probe.test', exchanger: 'mx.spare.probe.test', host })
    await lab.dns.setTexts(googleKey)
    mailscout = await useMailscout()
    await mailbox.setUp(mailscout.api)
    const names = byLevel<Name[]>({
      gate: ['alias', 'sieve', 'gmail'],
      all: Object.keys(forwarders) as Name[],
    })
    for (const name of names) monitors.set(name, await mailscout.watchForward(name, forwarders[name].address))
    to = (await monitorOf('alias').monitor()).forward_address ?? ''
  })

  test('the coordinator reaches a plus address by the MX', async () => {
    assert.match(await mailbox.tryPlusAddress(mailscout.api), /arrives in INBOX/)
  })

  test("Google's confirmation is shown", async () => {
    const { address, server, forwardTo } = forwarders.gmail
    forwardTo(to, { isConfirmed: false })
    const link = 'https://mail-settings.google.com/mail/vf-%5BANGjdJ8%5D-Qm4'
    const input = await signedByGoogle(googleConfirmation({ mailbox: address, to }, link))
    await mustRunInside(server.host, ['sendmail', '-i', to], { input: input.replaceAll('\r', '') })
    const path = `/v1/monitors/${monitorOf('gmail').id}/forward/confirmations`
    const read = () => mailscout.api.get<{ confirmations: { link: string; requested_by: string }[] }>(path)
    const shown = await until('the confirmation', async () => (await read()).confirmations[0], patiently)
    assert.deepEqual([shown.link, shown.requested_by], [link, address])
  })

  test('one forward to one address passes from three locations', async () => {
    assert.match(to, /^forwards\+[0-9a-f]{15}@operator\.test$/)
    await all(async (watched, name) => {
      await forwarders[name].forwardTo(to)
      await watched.awaitUp(withinMs)
    })
    assert.match(mailbox.server.log(), /from=<SRS0=/)
  })

  if (isThorough)
    test('all pass if the mailbox files them by their tag', async (t) => {
      const { server } = mailbox
      t.after(() => server.setForward('forwards', undefined))
      server.setForward(
        'forwards',
        `${join(server.home('forwards'), 'Maildir', `.INBOX.${to.split(/[+@]/)[1]}`)}/`,
      )
      const filedMs = Date.now()
      await all(async (watched) => {
        await watched.awaitResult(
          'a pass from that folder',
          [],
          withinMs,
          ({ outcome, started_at }) => outcome === 'ok' && Date.parse(started_at) > filedMs,
        )
        assert.deepEqual(await watched.incidents(), [])
      })
    })

  let retiredMs = 0
  if (isThorough)
    test('all stay up while a probe is replaced', async () => {
      const { api, parts } = mailscout
      await startProbe(lab, api, 'spare')
      await api.delete(`/v1/probes/${(await mailscout.probeOf('us')).id}`)
      await parts.probes.us.stop()
      await all(async (watched) => {
        await watched.awaitResult(
          'a pass from the new probe',
          [],
          withinMs,
          ({ region, outcome }) => region === 'spare' && outcome === 'ok',
        )
        await watched.awaitUp(withinMs)
        assert.deepEqual([(await watched.monitor()).forward_address, await watched.incidents()], [to, []])
      })
      retiredMs = Date.now()
    })

  test('each alerts when its forward is removed or blocked, and recovers', async () => {
    const causes: Partial<Record<Name, RegExp>> = {
      alias: /test address vanished/,
      exim: /test address vanished/,
      redirect: /your policy blocks forwarding\. Allow it in the outbound spam/,
    }
    await all(async (watched, name) => {
      if (name === 'redirect') forwarders.redirect.forwardTo(to, { isBlocked: true })
      else await forwarders[name].forwardTo(undefined)
      await watched.awaitSms(1, withinMs)
      assert.match(texts(watched)[0] ?? '', /^DOWN /)
      assert.match(texts(watched)[0] ?? '', causes[name] ?? /mail accepted, not back/)
      await forwarders[name].forwardTo(to)
      await watched.awaitSms(2, withinMs)
      assert.match(texts(watched)[1] ?? '', /^UP /)
      await watched.awaitUp(withinMs)
    })
  })

  test('the mailbox keeps only what is not ours', async () => {
    // A retired probe's last messages are removed only after ten minutes. Some forwards encode their sender.
    const isOfRetired = (mail: string) =>
      mail.includes('rt@us.probe.test') ||
      (mail.includes('Subject: FW: Mailscout test') &&
        Date.parse(/^Date: (.*)/m.exec(mail)?.[1] ?? '') < retiredMs)
    const kept = () => mailbox.server.mails('forwards').filter((mail) => !isOfRetired(mail))
    await until(
      'only the confirmation to be left',
      () => {
        try {
          return kept().length === 1
        } catch {
          return false
        }
      },
      { withinMs },
    )
  })

  if (isThorough)
    test('a mailbox that discards everything gives no DOWN', async () => {
      mailbox.faults.discarding.begin()
      assert.match(await mailbox.tryPlusAddress(mailscout.api), /accepted, but not found/)
      await all(async (watched) => {
        const before = await watched.results()
        const known = new Set(before.map(({ id }) => id))
        await watched.until('two tests of each location not to count', withinMs, async () => {
          const later = (await watched.results()).filter(
            ({ id, outcome }) => !known.has(id) && outcome === 'not_run',
          )
          return later.length >= 6
        })
        const { kind, cause } = await watched.awaitIncident(withinMs)
        assert.deepEqual(
          [kind, cause.text.split(';')[0]],
          ['unconfirmed', 'our forward mailbox may be at fault'],
        )
        assert.equal(texts(watched).length, 2, texts(watched).join('\n'))
      })
      const problem = await until(
        'the problem',
        async () => (await mailbox.problem(mailscout.api)) ?? false,
        patiently,
      )
      assert.match(problem, /control message was accepted, but was not found/)
    })
})
