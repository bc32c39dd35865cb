/** Round trips from three regions, and what they leave in mailboxes. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import type { Result } from '../lab/api.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import { plainMail, readMailbox, sendMail } from '../lab/mail.ts'
import { type Mailscout, regions } from '../lab/mailscout.ts'

const lab = useLab()

describe('round trips', { concurrency: true }, () => {
  let mailscout: Mailscout
  before(async () => {
    mailscout = await useMailscout()
  })
  after(() => mailscout.unwatchAll())

  test('replies reach three regions, each with its own latency, and the monitor is up', async () => {
    const scout = await mailscout.watch('scout')
    await scout.awaitUp()
    // On a busy machine, it takes several tests until each region has had an undisturbed one.
    const fastest = await scout.until('the nearest region to be fastest', 240_000, async () => {
      const results = (await scout.results()).filter(({ outcome }) => outcome === 'ok')
      const byRegion = regions.map((region) => results.filter((result) => result.region === region))
      if (byRegion.some((list) => list.length < 2)) return false
      const best = byRegion.map(fastestOf)
      const [eu = 0, us = 0, ap = 0] = best.map((result) => result.rtt_ms ?? 0)
      // ap's replies go to a mailbox, which spares them the distant SMTP session, so it can beat us.
      return eu < us && eu < ap && best
    })
    for (const [index, result] of fastest.entries()) assertPlausible(result, regions[index] ?? '')
    assert.deepEqual(await scout.incidents(), [])
    assert.deepEqual(scout.sms(), [])
  })

  test('a .forward without a copy leaves no message behind', async () => {
    const dropping = await mailscout.watch('dropping')
    await dropping.awaitUp()
    assert.deepEqual(dropping.on.mails('dropping'), [])
  })

  test('a .forward with a copy keeps each test message', async () => {
    const keeping = await mailscout.watch('keeping', { forward: 'keep' })
    await keeping.awaitUp()
    const results = (await keeping.results()).filter(({ outcome }) => outcome === 'ok')
    const mails = await keeping.until('a copy of each', 10_000, () => {
      const kept = keeping.on.mails('keeping')
      return results.every(({ id }) => kept.some((mail) => mail.includes(id))) && kept
    })
    assert.ok(mails.every((mail) => /^X-Mailscout-Token:/m.test(mail)))
  })

  test('the probe removes its own messages from the return mailbox and leaves the others', async () => {
    const subject = 'to the owner of the mailbox'
    await sendMail(lab.host('infra'), {
      from: 'a@b.test',
      to: 'rt@ap.probe.test',
      raw: plainMail('a@b.test', 'rt@ap.probe.test', subject),
    })
    const purged = await mailscout.watch('purged')
    await purged.awaitUp()
    const returns = async () =>
      (await purged.results()).filter((result) => result.region === 'ap' && result.detail.via === 'imap')
    await purged.until('three returns by IMAP', 90_000, async () => (await returns()).length >= 3)
    const { user, password, host, authorityFile } = lab.returnMailbox
    const mails = () => readMailbox(lab.host('returns'), { user, password, host, authorityFile })
    const left = await purged.until('the returned mails to be purged', 60_000, async () => {
      const ids = (await returns()).slice(0, 3).map(({ id }) => id)
      const present = await mails()
      return present.every((mail) => !ids.some((id) => mail.includes(id))) && present
    })
    assert.equal(left.filter((mail) => mail.includes(`Subject: ${subject}`)).length, 1)
  })

  test('a monitor that has never had a reply is pending and alerts nobody', async () => {
    const silent = await mailscout.watch('silent', { forward: 'none' })
    await silent.until('every region to fail', 90_000, async () => {
      const lost = (await silent.results()).filter(({ outcome }) => outcome === 'timeout')
      return regions.every((region) => lost.some((result) => result.region === region))
    })
    assert.equal((await silent.monitor()).decision, 'pending')
    assert.deepEqual(await silent.incidents(), [])
    assert.deepEqual(silent.sms(), [])
  })
})

function fastestOf(results: Result[]): Result {
  const [first] = results.toSorted((a, b) => (a.rtt_ms ?? 0) - (b.rtt_ms ?? 0))
  if (first === undefined) throw new Error('there is no result')
  return first
}

/** All hosts of the lab share one clock, so delivery and return times can be compared directly. */
function assertPlausible(result: Result, region: string): void {
  const { rtt_ms, stages, started_at, sent_at, stamp_at, returned_at } = result
  const delayMs = lab.host(region).delayMs
  const text = `${region}: ${JSON.stringify(result)}`
  assert.ok(rtt_ms !== null && sent_at !== null && stamp_at !== null && returned_at !== null, text)
  assert.ok(started_at <= sent_at && sent_at <= stamp_at && stamp_at <= returned_at, text)
  // Connect, greeting, EHLO, MAIL, RCPT, DATA and the final dot take at least six network round trips.
  assert.ok(rtt_ms > 12 * delayMs && rtt_ms < 6000, text)
  const connect = stages.find(({ name }) => name === 'connect')?.ms ?? -1
  assert.ok(connect >= 2 * delayMs && connect < 2 * delayMs + 300, text)
  assert.ok(
    stages.reduce((sum, { ms }) => sum + ms, 0) <= Date.parse(returned_at) - Date.parse(started_at) + rtt_ms,
    text,
  )
}
