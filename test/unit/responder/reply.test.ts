import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { headerValue, readMessage } from '../../../common/mail/message.ts'
import { recipientHash } from '../../../common/mail/token.ts'
import { repliesPerHourDefault } from '../../../responder/config.ts'
import {
  answersPerHourMax,
  type Decision,
  type DecisionInput,
  decide,
  type Memory,
  stampFor,
} from '../../../responder/decide.ts'
import {
  makeTestMail,
  makeToken,
  nowMs,
  probe,
  probeId,
  relayed,
  returnAddress,
  root,
  split,
  target,
  tid,
  withoutOwnHeaders,
} from '../../support/responder/mails.ts'
import { ownSenders, refusedTokens } from '../../support/responder/responder-vectors.ts'

class MapMemory implements Memory {
  readonly stamps = new Map<string, number>()
  readonly answers = new Map<string, number>()

  firstStamp(test: string, stampMs: number): number {
    const first = this.stamps.get(test) ?? stampMs
    this.stamps.set(test, first)
    return first
  }

  countAnswer(budget: string): number {
    const count = (this.answers.get(budget) ?? 0) + 1
    this.answers.set(budget, count)
    return count
  }
}

const config = {
  rootKeysX: [root.x],
  localParts: [],
  repliesPerHour: repliesPerHourDefault,
  returnDomains: ['probe.example'],
  addresses: [],
  from: undefined,
  envelopeFrom: undefined,
}
const ask = (mail: string, changes: Partial<DecisionInput> = {}): Decision =>
  decide({
    raw: Buffer.from(mail, 'latin1'),
    delivery: { sender: returnAddress, recipients: [target] },
    receivedAtMs: nowMs,
    answerId: '019ab0c0-1111-7000-8000-000000000001',
    config,
    memory: new MapMemory(),
    version: '0.1.0',
    ...changes,
  })
const testMail = makeTestMail()
const answerOf = (decision: Decision) => {
  if (decision.action !== 'answer') throw new Error(`ignored: ${decision.reason}`)
  return decision
}

describe('an authentic test message is answered', () => {
  test.each(Object.entries(relayed).filter(([how]) => !how.includes('attachment')))('%s', (_, relay) => {
    const decision = answerOf(ask(relay(testMail)))
    expect(decision).toMatchObject({ to: returnAddress, from: '', tid, repeated: false, clockSuspect: false })
    const inbound = readReturnedMail(decision.mail, { rootKeysX: [root.x], probeX: probe.x })
    expect(inbound).toMatchObject({ kind: 'returned', stampMs: nowMs, token: { tid, att: 1 } })
  })

  test('at an IP address', () => {
    const to = 'scout@[IPv6:2001:db8::1]'
    const mail = makeTestMail(makeToken({ rcpt: recipientHash(to) }), to)
    expect(answerOf(ask(mail, { delivery: { recipients: ['scout'] } })).mail).toContain(`\r\nFrom: ${to}\r\n`)
    expect(answerOf(ask(mail, { config: { ...config, addresses: [to.toLowerCase()] } })).tid).toBe(tid)
  })

  test('from the address that it was sent to, whatever alias delivered it', () => {
    const decision = answerOf(ask(testMail, { delivery: { recipients: ['u123@internal.customer.example'] } }))
    expect(headerValue(readMessage(decision.mail), 'from')).toBe(target)
  })

  test('from the configured address', () => {
    const decision = answerOf(ask(testMail, { config: { ...config, from: 'responder@customer.example' } }))
    expect(headerValue(readMessage(decision.mail), 'from')).toBe('responder@customer.example')
  })

  test('with an envelope sender, if one is configured', () => {
    const envelopeFrom = 'bounces@customer.example'
    expect(answerOf(ask(testMail, { config: { ...config, envelopeFrom } })).from).toBe(envelopeFrom)
  })

  test.each<[string, number]>([
    ['a year ahead', 365 * 86_400_000],
    ['at the beginning of time', -nowMs],
  ])('by a machine whose clock is %s, and marked as suspect', (_, shiftMs) => {
    expect(answerOf(ask(testMail, { receivedAtMs: nowMs + shiftMs })).clockSuspect).toBe(true)
  })

  test('again when it is redelivered, with the first timestamp', () => {
    const memory = new MapMemory()
    answerOf(ask(testMail, { memory }))
    const again = answerOf(ask(testMail, { memory, receivedAtMs: nowMs + 60_000 }))
    expect(again.repeated).toBe(true)
    const inbound = readReturnedMail(again.mail, { rootKeysX: [root.x], probeX: probe.x })
    expect(inbound).toMatchObject({ kind: 'returned', stampMs: nowMs + 60_000, firstStampMs: nowMs })
  })

  test('only to the return address in its token, whatever its headers say', () => {
    const misleading = `Reply-To: victim@x.example\r\nReturn-Path: <victim@x.example>\r\n${testMail.replace(/^From:.*$/m, 'From: victim@x.example')}`
    const decision = answerOf(ask(misleading))
    expect(decision.to).toBe(returnAddress)
    expect(decision.mail).not.toContain('victim')
  })
})

describe('a reply is never answered', () => {
  test.each(Object.entries(relayed))('%s', (_, relay) => {
    expect(ask(relay(answerOf(ask(testMail)).mail), { delivery: { recipients: [target] } }).action).toBe(
      'ignore',
    )
  })

  test('with all marker headers removed', () => {
    const bare = withoutOwnHeaders(answerOf(ask(testMail)).mail).replace(/^Auto-Submitted:.*\r\n/m, '')
    expect(ask(`Delivered-To: ${target}\r\n${bare}`)).toMatchObject({
      action: 'ignore',
      reason: 'own_answer',
    })
  })
})

describe('an inauthentic message gets no reply', () => {
  test.each(refusedTokens)('a token %s', (_, changes, reason) => {
    expect(ask(makeTestMail(makeToken(changes)))).toMatchObject({ action: 'ignore', reason })
  })

  test('a message without a token', () => {
    expect(ask('Subject: hello\r\n\r\nhello\r\n')).toEqual({ action: 'ignore', reason: 'no_token' })
    expect(ask('')).toEqual({ action: 'ignore', reason: 'no_token' })
  })

  test('a test message for an address that is not configured', () => {
    const other = { ...config, addresses: ['other@customer.example'] }
    expect(ask(testMail, { config: other })).toMatchObject({ reason: 'other_recipient' })
    expect(
      ask(testMail, { config: { ...config, addresses: ['other@customer.example', target] } }).action,
    ).toBe('answer')
  })

  test('a message from the null sender', () => {
    expect(ask(testMail, { delivery: { sender: '<>', recipients: [target] } })).toEqual({
      action: 'ignore',
      reason: 'null_sender',
    })
  })

  test.each(ownSenders)('a message from the envelope sender of replies, as %s', (sender) => {
    const own = { ...config, envelopeFrom: 'bounces@customer.example' }
    const refused = { action: 'ignore', reason: 'own_answer' }
    expect(ask(testMail, { config: own, delivery: { sender, recipients: [target] } })).toEqual(refused)
    const piped = `Return-Path: ${sender}\r\n${testMail}`
    expect(ask(piped, { config: own, delivery: { recipients: [target] } })).toEqual(refused)
  })

  test("a probe's 601st message to one address within the hour", () => {
    const memory = new MapMemory()
    for (let n = 1; n <= answersPerHourMax; n++) expect(ask(testMail, { memory }).action).toBe('answer')
    expect(ask(testMail, { memory })).toMatchObject({ action: 'ignore', reason: 'over_budget' })
  })
})

describe('the budget of a probe', () => {
  /** How many of these messages are answered within the hour. The n-th goes to `rcptOf(n)`. */
  const answered = (mails: number, rcptOf: (n: number) => string, memory = new MapMemory()): number => {
    const times = { iat: nowMs / 1000, exp: nowMs / 1000 + 86_400 }
    const genuine = (n: number) => ({
      certificate: { sub: probeId, nbf: times.iat, exp: times.exp },
      token: { tid: `test-${n}`, rcpt: rcptOf(n), ...times },
    })
    return Array.from({ length: mails }, (_, n) => stampFor(genuine(n), nowMs, memory)).filter(
      (stamping) => stamping !== undefined,
    ).length
  }

  test('is enough for a thousand monitors behind one responder, each tested every five minutes', () => {
    expect(answered(12_000, (n) => `address-${n % 1000}`)).toBe(12_000)
  })

  test('is separate for each address', () => {
    const memory = new MapMemory()
    expect(answered(1000, () => 'loud', memory)).toBe(answersPerHourMax)
    expect(answered(12, () => 'quiet', memory)).toBe(12)
  })

  test('limits the replies to, and the state for, a stolen probe at a catch-all domain', () => {
    const memory = new MapMemory()
    expect(answered(repliesPerHourDefault + 1000, (n) => `address-${n}`, memory)).toBe(repliesPerHourDefault)
    expect(memory.answers.size).toBe(repliesPerHourDefault + 1)
  })
})

describe('for any change to a message', () => {
  test('without a valid signature there is no reply and no error', async () => {
    const { head, body } = split(testMail)
    const token = makeToken()
    const piece = fc.oneof(
      fc.constantFrom(
        head.slice(0, 500),
        body.slice(0, 900),
        'X-Mailscout-Token: ',
        '\r\n',
        '-----BEGIN MAILSCOUT TOKEN-----\r\n',
        '-----END MAILSCOUT TOKEN-----\r\n',
      ),
      fc.constantFrom(
        token.slice(0, 400),
        token.slice(400),
        token.split('~')[0] ?? '',
        token.split('~')[1] ?? '',
        '~',
      ),
      fc.string(),
      fc.string({ unit: 'binary' }),
    )
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 10 }), (pieces) => {
        const text = pieces.join('')
        fc.pre(!text.replace(/\s/g, '').includes(token))
        expect(ask(text).action).toBe('ignore')
      }),
      { numRuns: 300 },
    )
  })

  test('one changed character of the token leaves it unanswered', async () => {
    const token = makeToken()
    await fc.assert(
      fc.property(fc.nat(token.length - 1), fc.constantFrom(...'AZaz09-_.~=+/ é\0'), (at, character) => {
        fc.pre(token[at] !== character && character !== ' ' && character !== '=')
        const forged = `${token.slice(0, at)}${character}${token.slice(at + 1)}`
        expect(ask(`To: ${target}\r\nX-Mailscout-Token: ${forged}\r\n\r\n`).action).toBe('ignore')
      }),
      { numRuns: 300 },
    )
  })

  test('the reply has the same headers and the same recipient', async () => {
    const expected = readMessage(answerOf(ask(testMail)).mail).headers.map(({ name }) => name)
    await fc.assert(
      fc.property(
        fc.string({ unit: 'binary' }),
        fc.array(fc.string({ unit: 'binary' }), { maxLength: 5 }),
        (subject, received) => {
          const above = received.map((value) => `Received: ${value.replace(/[\r\n]/g, '')}\r\n`).join('')
          const mail = `${above}Subject: ${subject.replace(/[\r\n]/g, ' ')}\r\n${testMail.replace(/^Subject:.*\r\n/m, '')}`
          const decision = answerOf(ask(mail))
          expect(readMessage(decision.mail).headers.map(({ name }) => name)).toEqual(expected)
          expect(decision.mail).toMatch(/^[\x20-\x7e\r\n]*$/)
          expect(decision.to).toBe(returnAddress)
        },
      ),
      { numRuns: 100 },
    )
  })
})
