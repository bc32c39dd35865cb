import { describe, expect, it, onTestFinished } from 'vitest'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { readArrival } from '../../../probe/runner/match-mail.ts'
import { bounceOf, inInbox, stampedAnswer, tokenFor } from '../../support/probe/customer-mail.ts'
import { Installation } from '../../support/probe/installation.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { enrolledIdentity, temporaryDirectory } from '../../support/probe/probe-parts.ts'

const nowMs = Date.UTC(2026, 10, 23, 12)
const at = { wallMs: nowMs, monotonicMs: 4321 }
const testId = uuidOf(5)

function probe() {
  const installation = new Installation()
  const directory = temporaryDirectory()
  onTestFinished(directory.remove)
  const identity = enrolledIdentity(installation, directory.path, nowMs)
  const trusted = { rootX: identity.rootX, probeX: identity.keyPair.x }
  return { identity, trusted, read: (raw: string) => readArrival(inInbox(raw, at), trusted) }
}

describe('a message in the inbox', () => {
  it('is the reply to a test when it has our token and a timestamp', () => {
    const { identity, read } = probe()
    expect(read(stampedAnswer(tokenFor(identity, testId, nowMs), nowMs - 500))).toEqual({
      tid: testId,
      event: {
        kind: 'returned',
        back: { at, stampAtMs: nowMs - 500, detail: { via: 'smtp', responder_version: '0.1.0' } },
      },
    })
  })

  it('is still a reply when it is in the spam folder, and is marked so', () => {
    const { identity, trusted } = probe()
    const answer = inInbox(stampedAnswer(tokenFor(identity, testId, nowMs), nowMs), at)
    expect(readArrival({ ...answer, via: 'imap', filedAsJunk: true }, trusted)).toMatchObject({
      event: { kind: 'returned', back: { detail: { via: 'imap', filed_as_junk: true } } },
    })
  })

  it('is ignored when its token is from another key of this installation, or another root', () => {
    const { identity, trusted } = probe()
    const answer = inInbox(stampedAnswer(tokenFor(identity, testId, nowMs), nowMs), at)
    expect(readArrival(answer, { ...trusted, probeX: createKeyPair().x })).toMatchObject({ tid: undefined })
    expect(readArrival(answer, { ...trusted, rootX: createKeyPair().x })).toMatchObject({ tid: undefined })
  })

  it('is a bounce when it reports a failure under our ENVID', () => {
    const arrival = probe().read(bounceOf(testId))
    expect(arrival).toMatchObject({
      tid: testId,
      event: { kind: 'bounce', blocked: false, detail: { dsn_status: '5.1.1' } },
    })
  })

  it('means that we are blocked when the bounce names a blocklist', () => {
    const arrival = probe().read(
      bounceOf(testId, 'smtp; 554 5.7.1 Client host [192.0.2.1] blocked using zen.spamhaus.org'),
    )
    expect(arrival).toMatchObject({ event: { kind: 'bounce', blocked: true } })
  })

  it('is only supporting evidence when it reports a delay', () => {
    const arrival = probe().read(
      bounceOf(testId).replace('Action: failed', 'Action: delayed').replace('5.1.1', '4.4.1'),
    )
    expect(arrival).toMatchObject({
      tid: testId,
      event: { kind: 'delayed', detail: { dsn_status: '4.4.1' } },
    })
  })

  it('is not ours when it is a bounce of something else', () => {
    expect(probe().read(bounceOf(testId).replace(/Original-Envelope-Id.*\r\n/, ''))).toMatchObject({
      tid: undefined,
    })
  })

  it('has no timestamp if the one that it carries is out of range', () => {
    const { identity, read } = probe()
    const answer = stampedAnswer(tokenFor(identity, testId, nowMs), Date.UTC(2300, 0, 1))
    expect(read(answer)).toMatchObject({ event: { back: { stampAtMs: null } } })
  })
})
