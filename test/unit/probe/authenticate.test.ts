/** The authentication of returned messages, with real signatures and a table for DNS. */
import { generateKeyPairSync } from 'node:crypto'
import { text } from 'node:stream/consumers'
import DKIM from 'nodemailer/lib/dkim'
import { describe, expect, it, onTestFinished } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { sendMail } from '../../../common/smtp/client.ts'
import { MessageSample } from '../../../common/wire/deliverability.ts'
import { checker } from '../../../common/wire/schema.ts'
import { sampleOf } from '../../../probe/deliverability/message/authenticate.ts'
import type { Reply } from '../../../probe/deliverability/tasks.ts'
import { type InboundConnection, type ReturnedMail, rawBytesMax } from '../../../probe/inbox/inbox.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { createSmtpInbox } from '../../../probe/inbox/smtp.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { returnAddress } from '../../support/probe/probe-parts.ts'
import { type DnsTable, tableDns } from '../../support/servers/table-dns.ts'

function keyOf(modulusLength: number) {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength })
  const record = `v=DKIM1; p=${publicKey.export({ type: 'spki', format: 'der' }).toString('base64')}`
  return { privateKey, published: { TXT: [record] } }
}
const key = keyOf(1024)
const otherKey = keyOf(1024)
const shortKey = keyOf(512)
const sign = (message: string, changes = {}) =>
  text(new DKIM({ domainName: 'acme.example', keySelector: 's1', ...key, ...changes }).sign(message))

const plain = 'From: scout@acme.example\r\nSubject: Reply\r\n\r\nOne line.\r\n.\r\n..two dots, and é \r\n'
const signed = await sign(plain)
const withFooter = `${signed}A footer\r\n`
const byProvider = { domainName: 'provider.example' }
const keyName = 's1._domainkey.acme.example'
const ptrName = '25.2.0.192.in-addr.arpa'
const spfOf = (...TXT: string[]) => ({ 'acme.example': { TXT } })
const healthy: DnsTable = {
  ...spfOf('v=spf1 ip4:192.0.2.25 ip6:2001:db8::25 -all'),
  '_dmarc.acme.example': { TXT: ['v=DMARC1; p=reject'] },
  [keyName]: key.published,
  's1._domainkey.provider.example': key.published,
  [ptrName]: { PTR: ['out.acme.example'] },
  'out.acme.example': { A: ['192.0.2.25'], AAAA: ['2001:db8:0::25'] },
}
const policy = createAddressPolicy(['192.0.2.0/24', '2001:db8::/32', '127.0.0.0/8'])
const checkSample = checker(MessageSample, 'RESULT_MALFORMED')

async function sample(mail: Omit<Reply['mail'], 'receivedAtWallMs'>, dns: DnsTable = {}) {
  const about = { monitor_id: uuidOf(1), test_id: uuidOf(2), domain: 'acme.example' }
  const reply = { ...about, mail: { ...mail, receivedAtWallMs: runtime.wallMs() } }
  return checkSample(await sampleOf(reply, { policy, returnAddress }, tableDns({ ...healthy, ...dns })))
}

/** The problem results, as `CHECK STATUS CODE`. */
const errorsOf = ({ results }: MessageSample): string[] =>
  results
    .filter(({ status }) => status !== 'good')
    .map(({ check, status, code = '' }) => `${check.replace('message_', '')} ${status} ${code}`.trim())

type Case = { raw?: string; from?: string; dns?: DnsTable } & Partial<InboundConnection>
function bySmtp({ raw = signed, from = 'scout@acme.example', dns, ...changes }: Case) {
  const connection = { address: '192.0.2.25', helo: 'out.acme.example', tls: 'TLSv1.3', offeredTls: true }
  const envelope = { from, to: returnAddress }
  return sample({ raw: Buffer.from(raw), envelope, connection: { ...connection, ...changes } }, dns)
}

const spfFails = spfOf('v=spf1 -all')
const includes = Array.from({ length: 11 }, (_, n) => `spf${n}.example`)
const elevenLookups = {
  ...spfOf(`v=spf1 include:${includes.join(' include:')} -all`),
  ...Object.fromEntries(includes.map((name) => [name, { TXT: ['v=spf1 -all'] }])),
}
const allUnknown = ['spf', 'dkim', 'dmarc', 'reverse_dns', 'tls'].map((check) => `${check} unknown`)

// biome-ignore format: a table
const smtpCases: [string, Case, string[]][] = [
  ['a healthy domain', {}, []],
  ['IPv6', { address: '2001:db8::25', dns: { [`5.2.${'0.'.repeat(22)}8.b.d.0.1.0.0.2.ip6.arpa`]: healthy[ptrName] } }, []],
  ['no SPF record', { dns: spfOf('other') }, ['spf absent spf_missing']],
  ['an address outside SPF', { dns: spfFails }, ['spf bad spf_fails']],
  ['softfail', { dns: spfOf('v=spf1 ~all') }, ['spf bad spf_fails']],
  ['neutral', { dns: spfOf('v=spf1 ?all') }, ['spf bad spf_fails']],
  ['two SPF records', { dns: spfOf('v=spf1 -all', 'v=spf1 a') }, ['spf bad spf_duplicate']],
  ['eleven look-ups', { dns: elevenLookups }, ['spf bad spf_too_many_lookups']],
  ['a typo in SPF', { dns: spfOf('v=spf1 ipv4:192.0.2.25 -all') }, ['spf bad spf_invalid']],
  ['SERVFAIL for SPF', { dns: { 'acme.example': 'servfail' } }, ['spf unknown']],
  ['a failure that SPF ignores', { dns: { ...spfOf('v=spf1 ptr -all'), [ptrName]: 'servfail' } }, ['spf unknown', 'reverse_dns unknown lookup_failing']],
  ['no signature', { raw: plain }, ['dkim absent dkim_unsigned']],
  ['a footer', { raw: withFooter }, ['dkim bad dkim_body_changed']],
  ['an unpublished selector', { dns: { [keyName]: undefined } }, ['dkim bad dkim_key_missing']],
  ['a revoked key', { dns: { [keyName]: { TXT: ['v=DKIM1; p='] } } }, ['dkim bad dkim_key_missing']],
  ['another key', { dns: { [keyName]: otherKey.published } }, ['dkim bad dkim_bad_signature']],
  ['a short key', { raw: await sign(plain, shortKey), dns: { [keyName]: shortKey.published } }, ['dkim bad dkim_weak']],
  ['SHA-1', { raw: await sign(plain, { hashAlgo: 'sha1' }) }, ['dkim bad dkim_weak']],
  ['nonsense for a signature', { raw: `DKIM-Signature: d=\0; ${'é'.repeat(900)}\r\n${plain}` }, ['dkim bad dkim_bad_signature']],
  ['SERVFAIL for the key', { dns: { [keyName]: 'servfail' } }, ['dkim unknown']],
  ['a broken signature beside a valid one', { raw: await sign(signed, { keySelector: 'old' }) }, []],
  ["a broken signature beside a provider's", { raw: await sign(withFooter, byProvider) }, ['dkim bad dkim_body_changed']],
  ['a message that was cut off', { raw: signed.padEnd(rawBytesMax, 'x'), dns: spfFails }, ['spf bad spf_fails', 'dkim unknown', 'dmarc unknown']],
  ['no DMARC record', { dns: { '_dmarc.acme.example': undefined } }, ['dmarc absent dmarc_missing']],
  ['a space before the DMARC record', { dns: { '_dmarc.acme.example': { TXT: [' v=DMARC1; p=reject'] } } }, ['dmarc absent dmarc_missing']],
  ['SERVFAIL for DMARC', { dns: { '_dmarc.acme.example': 'servfail' } }, ['dmarc unknown']],
  ['nothing aligned', { raw: await sign(plain, byProvider), dns: spfFails }, ['spf bad spf_fails', 'dmarc bad dmarc_fails_enforced']],
  ['nothing aligned, p=none', { raw: await sign(plain, byProvider), dns: { ...spfFails, '_dmarc.acme.example': { TXT: ['v=DMARC1; p=none'] } } }, ['spf bad spf_fails', 'dmarc bad dmarc_fails']],
  ['unknown SPF that could align', { raw: plain, dns: { 'acme.example': 'servfail' } }, ['spf unknown', 'dkim absent dkim_unsigned', 'dmarc unknown']],
  ['unknown SPF that could not', { raw: plain, from: 'a@provider.example', dns: { 'provider.example': 'servfail' } }, ['spf unknown', 'dkim absent dkim_unsigned', 'dmarc bad dmarc_fails_enforced']],
  ['no From', { raw: 'Subject: x\r\n\r\n' }, ['dkim absent dkim_unsigned', 'dmarc unknown']],
  ['From in another domain', { raw: plain.replace('acme', 'other') }, allUnknown.slice(0, 3)],
  ['no PTR', { dns: { [ptrName]: undefined } }, ['reverse_dns absent reverse_dns_missing']],
  ['a PTR that leads elsewhere', { dns: { 'out.acme.example': { A: ['192.0.2.26'] } } }, ['reverse_dns bad reverse_dns_mismatch']],
  ['SERVFAIL for the name in the PTR', { dns: { 'out.acme.example': 'servfail' } }, ['reverse_dns unknown lookup_failing']],
  ['no TLS', { tls: null }, ['tls absent tls_missing']],
  ['no STARTTLS on our side', { tls: null, offeredTls: false }, ['tls unknown']],
  ['the null sender, unsigned', { from: '', raw: plain }, ['spf', 'dkim', 'dmarc'].map((check) => `${check} unknown null_sender`)],
  ['the null sender, with SPF for HELO', { from: '', dns: { 'out.acme.example': { A: ['192.0.2.25'], TXT: ['v=spf1 a -all'] } } }, []],
  ['the null sender, with a footer', { from: '', raw: withFooter }, ['spf unknown null_sender', 'dkim bad dkim_body_changed', 'dmarc unknown null_sender']],
  ['NAT in front of the inbox', { address: '172.17.0.1' }, ['spf unknown', 'reverse_dns unknown', 'tls unknown']],
]

describe('a reply at our own inbox', () => {
  it.for(smtpCases)('with %s', async ([, given, expected]) => {
    expect(errorsOf(await bySmtp(given))).toEqual(expected)
  })

  it('is described with its address, domain and selector', async () => {
    const { results, ...rest } = await bySmtp({ dns: { [keyName]: undefined } })
    expect(rest).toMatchObject({
      source: 'connection',
      sender: { address: '192.0.2.25', shared: false },
      reverse_name: 'out.acme.example',
      header_from: 'scout@acme.example',
      selectors: [{ domain: 'acme.example', selector: 's1' }],
    })
    expect(results.map(({ detail }) => detail)).toEqual([
      'The SPF record of acme.example allows 192.0.2.25.',
      'The signature of acme.example with selector s1 has no key at s1._domainkey.acme.example.',
      'The message passes DMARC for acme.example by SPF for acme.example.',
      '192.0.2.25 has the name out.acme.example, which resolves back to it.',
      '192.0.2.25 sent the message over TLSv1.3.',
    ])
  })

  it.for([
    ['mail-ej1-f41.google.com', '192.0.2.25', true],
    ['mail-ej1-f41.google.com', '192.0.2.26', false],
    ['25.2.0.192.bc.googleusercontent.com', '192.0.2.25', false],
    ['mail.notgoogle.com', '192.0.2.25', false],
  ] as const)('from %s, which resolves to %s, is shared: %s', async ([name, address, shared]) => {
    const { sender } = await bySmtp({ dns: { [ptrName]: { PTR: [name] }, [name]: { A: [address] } } })
    expect(sender?.shared).toBe(shared)
  })

  it('keeps its signature through dot-stuffing, and says nothing about a loopback address', async () => {
    const arrived = Promise.withResolvers<ReturnedMail>()
    const onMail = async (mail: ReturnedMail) => {
      arrived.resolve(mail)
      return 'recorded' as const
    }
    const tls = selfSigned('eu.probe.example', runtime)
    const host = '127.0.0.1'
    const inbox = createSmtpInbox({
      host,
      port: 0,
      returnAddress,
      tls,
      onMail,
      runtime,
      logger: silentLogger,
    })
    await inbox.start()
    onTestFinished(inbox.stop)
    await sendMail({
      address: host,
      host,
      port: inbox.address()?.port ?? 0,
      runtime,
      deadlineMs: 10_000,
      heloName: 'out.acme.example',
      tls: 'opportunistic',
      envelope: { from: 'scout@acme.example', to: returnAddress },
      message: Buffer.from(signed),
    })
    const mail = await arrived.promise
    expect(mail.connection).toEqual({
      address: host,
      helo: 'out.acme.example',
      tls: 'TLSv1.3',
      offeredTls: true,
    })
    expect(errorsOf(await sample(mail))).toEqual(['spf unknown', 'reverse_dns unknown', 'tls unknown'])
  })
})

const date = 'Mon, 23 Nov 2026 12:00:00 +0000'
const fromAcme = 'from out.acme.example (out.acme.example [192.0.2.25])'
const lines = (...headers: string[]) => `${headers.join('\r\n')}\r\n`
const gmail = (dkim: string, client = fromAcme, protocol = 'ESMTPS') =>
  lines(
    `Received: by 2002:a05:7300::1 with SMTP id a1;\r\n        ${date}`,
    'Return-Path: <scout@acme.example>',
    `Received: ${client}\r\n        by mx.google.com with ${protocol} id b2;\r\n        ${date}`,
    'Received-SPF: pass (google.com: domain of scout@acme.example designates 192.0.2.25) client-ip=192.0.2.25;',
    `Authentication-Results: mx.google.com;\r\n       dkim=${dkim} header.i=@acme.example header.s=s1;\r\n spf=pass`,
  )
const exchange = (from: string, by: string, protocol = 'Microsoft SMTP Server (version=TLS1_2)') =>
  `Received: from ${from} by ${by} (10.1.1.1) with ${protocol} id 15.20.1; ${date}`
const microsoft = (dkim: string) =>
  lines(
    exchange('b.eurprd01.prod.outlook.com (::1)', 'a.eurprd01.prod.outlook.com', 'HTTPS'),
    exchange('c.eurprd02.prod.outlook.com (2603:10a6:20b::35)', 'b.outlook.office365.com'),
    `Authentication-Results: spf=pass (sender IP is 192.0.2.25) smtp.mailfrom=acme.example; dkim=${dkim}` +
      '\r\n header.d=acme.example;dmarc=pass action=none header.from=acme.example;',
    exchange('out.acme.example (192.0.2.25)', 'c.mail.protection.outlook.com'),
    'Return-Path: scout@acme.example',
  )
const postfix = (client = fromAcme, protocol = 'ESMTPS') =>
  lines(
    'Return-Path: <scout@acme.example>',
    `Received: from mx.box.example by mx.box.example with LMTP id c3 (envelope-from <scout@acme.example>); ${date}`,
    `Received: from localhost (localhost [127.0.0.1]) by mx.box.example (Postfix) with ESMTP id D4; ${date}`,
    `Received: ${client} by mx.box.example (Postfix) with ${protocol} id E5; ${date}`,
  )
const forged = lines(
  'Authentication-Results: mx.google.com; dkim=pass header.d=acme.example header.s=s1',
  `Received: ${fromAcme} by mx.google.com with ESMTPS; ${date}`,
)
const fromOtherAddress = 'from out.acme.example (unknown [192.0.2.99])'

// biome-ignore format: a table
const imapCases: [string, string, string[], DnsTable?][] = [
  ['Gmail', gmail('pass') + signed, []],
  ['Gmail, without TLS', gmail('pass', fromAcme, 'ESMTP') + signed, ['tls absent tls_missing']],
  ['Gmail, which saw the footer', gmail('neutral (body hash did not verify)') + forged + withFooter, ['dkim bad dkim_body_changed']],
  ['Gmail, which rejected what verifies now', gmail('fail') + signed, ['dkim unknown']],
  ['Gmail, from Gmail', gmail('pass', 'from mail-sor-f41.google.com (mail-sor-f41.google.com. [209.85.220.41])') + forged + signed, allUnknown],
  ['Microsoft 365, which added a banner', microsoft('pass (signature was verified)') + withFooter, []],
  ['Microsoft 365, which added a banner to a bad signature', microsoft('fail (signature did not verify)') + withFooter, ['dkim bad dkim_bad_signature']],
  ['Microsoft 365, whose DNS failed', microsoft('fail (no key for signature)') + withFooter, ['dkim unknown']],
  ['Microsoft 365, within one tenant', lines(exchange('a.prod.outlook.com ([fe80::1])', 'a.prod.outlook.com', 'mapi')) + forged + plain, allUnknown],
  ['Postfix and Dovecot', postfix() + signed, []],
  ['Postfix, which may not offer TLS', postfix(fromAcme, 'ESMTP') + signed, ['tls unknown']],
  ['Postfix, and an unpublished key', postfix() + signed, ['dkim bad dkim_key_missing'], { [keyName]: undefined }],
  ["Postfix, and the sender's own verdict", postfix() + forged + withFooter, ['dkim unknown']],
  ["Postfix, and the sender's own Received", postfix(fromOtherAddress) + forged + signed, ['spf bad spf_fails', 'reverse_dns absent reverse_dns_missing']],
  ['Postfix, without its own Return-Path', `${postfix().replace(/^.*\r\n/, '')}Return-Path: <a@acme.example>\r\n${plain}`, allUnknown.slice(0, 3)],
  ['Postfix, which writes the null sender as a name', postfix().replace('<scout@acme.example>', '<MAILER-DAEMON>') + plain, ['spf', 'dkim', 'dmarc'].map((check) => `${check} unknown null_sender`)],
  ['Postfix, which rewrites senders with SRS', postfix().replace('scout@acme.example', 'SRS0=Ab=C1=acme.example=scout@srs.example') + signed, ['spf unknown']],
  ['Postfix behind NAT', postfix('from out.acme.example (unknown [172.17.0.1])') + forged + plain, allUnknown],
  ['Postfix, from one of its users', postfix(fromAcme, 'ESMTPSA') + plain, allUnknown],
  ['Postfix behind a filter', postfix('from out.filter.example (out.filter.example [192.0.2.99])') + signed, allUnknown, { 'eu.probe.example': { MX: [{ exchange: 'in.filter.example', priority: 1 }] } }],
  ['a provider that writes nothing', signed, allUnknown],
]

describe('a reply in a return mailbox', () => {
  it.for(imapCases)('at %s', async ([, raw, expected, dns]) => {
    const found = await sample({ raw: Buffer.from(raw) }, dns)
    expect([found.source, ...errorsOf(found)]).toEqual(['headers', ...expected])
  })
})
