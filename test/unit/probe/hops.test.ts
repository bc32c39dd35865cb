import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { buildReturnedMail } from '../../../common/mail/returned-mail.ts'
import { Hops } from '../../../common/wire/hops.ts'
import { checker } from '../../../common/wire/schema.ts'
import { showHops } from '../../../coordinator/core/history/hops.ts'
import { delayText, slowestHop } from '../../../coordinator/web/text/hops.ts'
import { hopsOf } from '../../../probe/deliverability/hops.ts'
import { type Received, readReceived } from '../../../probe/deliverability/received.ts'
import { tokenFor } from '../../support/probe/customer-mail.ts'
import { Installation } from '../../support/probe/installation.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { enrolledIdentity, returnAddress, temporaryDirectory } from '../../support/probe/probe-parts.ts'

const noonMs = Date.UTC(2026, 10, 23, 12)
const noon = 'Mon, 23 Nov 2026 12:00:00 +0000'
const checkHops = checker(Hops, 'RESULT_MALFORMED')

describe('a Received header', () => {
  const usual = { helo: 'helo.example', address: '192.0.2.1', by: 'mx.example', atMs: noonMs }
  it.for<[string, string, Partial<Received>]>([
    [
      'Postfix',
      'from helo.example (ptr.example [192.0.2.1]) (using TLSv1.3 with cipher TLS_AES_256_GCM_SHA384 ' +
        '(256/256 bits)) by mx.example (Postfix) with ESMTPS id 4F1 for <a@b.example>; ' +
        'Mon, 23 Nov 2026 13:00:00 +0100 (CET)',
      { ...usual, reverseName: 'ptr.example', protocol: 'ESMTPS' },
    ],
    [
      'Postfix, of a client that claims an address',
      `from [198.51.100.7] (unknown [IPv6:2001:db8::1]) by mx.example with ESMTP; ${noon}`,
      { address: '2001:db8::1', reverseName: null },
    ],
    [
      'Postfix, of a local program',
      `by mx.example (Postfix, from userid 1000) id 4F1; ${noon}`,
      { from: null, by: 'mx.example', protocol: null },
    ],
    [
      'Gmail',
      'from helo.example (ptr.example. [192.0.2.1]) by mx.example with ESMTPS id a-1.2026.11.23.04.00.00 ' +
        'for <a@b.example> (version=TLS1_3 bits=256/256); Mon, 23 Nov 2026 04:00:00 -0800 (PST)',
      { ...usual, reverseName: 'ptr.example' },
    ],
    [
      'Exchange',
      'from helo.example (192.0.2.1) by mx.example (10.0.0.1) with Microsoft SMTP Server (version=TLS1_2) ' +
        `id 15.20.1 via Frontend Transport; ${noon}`,
      { ...usual, protocol: 'Microsoft SMTP Server' },
    ],
    [
      'Exim',
      `from ptr.example ([192.0.2.1]:4711 helo=helo.example) by mx.example with esmtps (Exim 4.96); ${noon}`,
      { ...usual, reverseName: 'ptr.example' },
    ],
    [
      'Exim, of a client without a name that claims an address',
      `from [192.0.2.1] (helo=[198.51.100.7]) by mx.example with esmtp; ${noon}`,
      { address: '192.0.2.1', reverseName: null },
    ],
    [
      'qmail',
      'from ptr.example (HELO helo.example) (192.0.2.1) by mx.example; 23 Nov 2026 12:00 -0000',
      usual,
    ],
    ['Yahoo', 'from 192.0.2.1 (EHLO helo.example) by mx.example with SMTPs; 23 Nov 2026 07:00:00 EST', usual],
    ['SendGrid', 'by relay-1 with SMTP id x 2026-11-23 12:00:00.5 +0000 UTC m=+5.1', { atMs: noonMs }],
    ['a server without a zone', 'by mx.example; Mon, 23 Nov 2026 12:00:00', { atMs: null }],
    ['a server with an ambiguous zone', 'by mx.example; Mon, 23 Nov 2026 12:00:00 IST', { atMs: null }],
    [
      'a client called "by"',
      'from by (x [192.0.2.1]) by mx.example',
      { address: '192.0.2.1', by: 'mx.example' },
    ],
  ])('is read as written by %s', ([, value, expected]) => {
    expect(readReceived(value)).toMatchObject(expected)
  })
})

describe('the hops of a reply', () => {
  const hop = (by: string, second: number) =>
    `from a-rather-long-name-that-makes-the-line-fold.example by ${by} with ESMTP; ` +
    `Mon, 23 Nov 2026 12:00:${String(second).padStart(2, '0')} +0000`

  it('run from the quoted trace through its own headers to our inbox, with their delays', () => {
    const directory = temporaryDirectory()
    onTestFinished(directory.remove)
    const reply = buildReturnedMail({
      verified: tokenFor(enrolledIdentity(new Installation(), directory.path, noonMs), uuidOf(1), noonMs),
      receivedLines: [hop('store', 40), 'by filter', hop('mx', 5)],
      originalSubject: '',
      stampMs: noonMs,
      dateMs: noonMs,
      clockSuspect: false,
      responderVersion: '1',
      from: 'scout@customer.example',
      messageId: '<1@customer.example>',
    })
    const hops = showHops(
      hopsOf({
        raw: Buffer.from(`Received: ${hop('out', 37)}\r\n${reply}`),
        receivedAtWallMs: noonMs + 39_900,
        envelope: { from: '', to: returnAddress },
        connection: { address: '192.0.2.1', helo: 'out', tls: 'TLSv1.3', offeredTls: true },
      }),
    )
    expect(hops.map((one) => `${one.leg} ${one.by}: ${delayText(one)}`)).toEqual([
      'out mx: start',
      'out filter: no time',
      'out store: +35 s',
      'back out: clock 3 s behind',
      'back eu.probe.example: +2 s',
    ])
    expect(slowestHop(hops)?.by).toBe('store')
    expect(slowestHop(hops.slice(0, 2))).toBeUndefined()
  })

  it.for([-90, 90])('do not call a hop slow because one clock is off by %i s', (offS) => {
    const base = { leg: 'out', from: null, protocol: null } as const
    const hops = [0, offS, 1, 9].map((second, n) => ({ ...base, by: `${n}`, at: noonMs + second * 1000 }))
    expect(slowestHop(showHops([...hops, { ...base, by: 'last', at: noonMs + 9000 }]))?.by).not.toBeOneOf([
      '1',
      '2',
    ])
  })

  it('are parsed without backtracking, because parsing runs between round trips', () => {
    const raw = Buffer.from(`Received: from a (${'['.repeat(1900)}) by b\r\n`.repeat(25))
    const before = process.cpuUsage()
    expect(hopsOf({ raw, receivedAtWallMs: 0 })).toHaveLength(25)
    expect(process.cpuUsage(before).user / 1000).toBeLessThan(1000)
  })

  it('fit the wire format, whatever the headers contain', async () => {
    const piece = fc.constantFrom(
      ' from ',
      ' by ',
      ' with ',
      '(',
      ')',
      ';',
      '[',
      ']',
      noon,
      'x'.repeat(300),
      '\0é',
    )
    const value = fc.array(fc.oneof(piece, fc.string())).map((pieces) => `Received: ${pieces.join('')}\r\n`)
    await fc.assert(
      fc.property(value, (header) => {
        const trace = `-----BEGIN MAILSCOUT TRACE-----\r\n${`> ${header}`.repeat(60)}`
        checkHops(hopsOf({ raw: Buffer.from(`${header.repeat(60)}\r\n${trace}`), receivedAtWallMs: 0 }))
      }),
      { numRuns: 40 },
    )
  })
})
