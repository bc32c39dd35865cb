/**
 * Mail loops: the responder's reply is rejected, the bounce goes to the reply's envelope sender, and that
 * mailbox is forwarded to the test address.
 */
import { expect, test } from 'vitest'
import { hopHeaderName } from '../../../common/mail/loop-guard.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { submitMail } from '../../../common/smtp/submit.ts'
import { parseResponderConfig } from '../../../responder/config.ts'
import { createDiskMemory } from '../../../responder/memory.ts'
import { startSink } from '../../../responder/sink/sink.ts'
import { createSubmit } from '../../../responder/submit.ts'
import {
  makeTestMail,
  returnAddress,
  root,
  split,
  target,
  withoutOwnHeaders,
} from '../../support/responder/mails.ts'
import { acceptingScript, scriptServer } from '../../support/servers/smtp-script-server.ts'

type Mail = { from: string; text: string }
type Turn = (mail: Mail) => Mail

const bounces = 'bounces@customer.example'
const lines = (...all: string[]) => all.join('\r\n')
const withoutLoopHeaders = (text: string) =>
  text.replace(/^(Auto-Submitted|X-Auto-Response-Suppress):.*\r\n/gm, '')

/** What happens to a reply that the return address does not accept. */
const fates: Record<string, Turn> = {
  'reported with the whole mail': ({ text }) => report('message/rfc822', text),
  'reported with its headers': ({ text }) => report('text/rfc822-headers', split(text).head),
  'reported in plain words, as by qmail': ({ text }) => ({
    from: '',
    text: lines(
      'From: MAILER-DAEMON@relay.example',
      `To: ${bounces}`,
      '',
      'Hi. This is the qmail-send',
      text,
    ),
  }),
  'sent back as it is, by a wrong route': (mail) => mail,
  'sent back without our headers': ({ from, text }) => ({
    from,
    text: withoutLoopHeaders(withoutOwnHeaders(text)),
  }),
}

/** How the mailbox of the envelope sender is forwarded to the test address. */
const forwarders: Record<string, Turn> = {
  'an alias': (mail) => mail,
  'a server that rewrites the sender (SRS)': ({ from, text }) => ({
    from: from === '' ? '' : `SRS0=Ab1c=XY=${from.split('@').reverse().join('=')}@forwarder.example`,
    text,
  }),
  'a rule that redirects in its own name': ({ text }) => ({ from: bounces, text }),
  'a person’s client, under another name': ({ text }) => ({
    from: 'someone@customer.example',
    text: lines(
      'From: someone@customer.example',
      'Subject: Fwd: Undelivered',
      'Content-Type: multipart/mixed; boundary=f',
      '',
      '--f',
      'Content-Type: message/rfc822',
      '',
      text,
      '--f--',
      '',
    ),
  }),
  'a gateway that keeps only the text': ({ text }) => ({
    from: 'gateway@customer.example',
    text: lines(`To: ${target}`, 'Subject: forwarded', '', split(text).body),
  }),
}

function report(type: string, quoted: string): Mail {
  const text = lines(
    'From: MAILER-DAEMON@relay.example',
    `To: ${bounces}`,
    'Content-Type: multipart/report; report-type=delivery-status; boundary=r',
    '',
    '--r',
    '',
    'The mail could not be delivered.',
    '--r',
    'Content-Type: message/delivery-status',
    '',
    'Reporting-MTA: dns; relay.example',
    '',
    `Final-Recipient: rfc822; ${returnAddress}`,
    'Action: failed',
    'Status: 5.1.1',
    '',
    '--r',
    `Content-Type: ${type}`,
    '',
    quoted,
    '--r--',
    '',
  )
  return { from: '', text }
}

const circles = Object.keys(fates).flatMap((fate) => Object.keys(forwarders).map((by) => [fate, by] as const))

test.each(circles)('a reply %s and forwarded by %s is not answered', async (fate, by) => {
  await using relay = await scriptServer(
    acceptingScript({ mail: { expect: /^MAIL FROM:<[^>]/, say: '250 ok' } }),
  )
  const submit = { host: '127.0.0.1', port: relay.port }
  const settings = { root_keys: [root.x], return_domains: ['probe.example'], addresses: [target], submit }
  const config = parseResponderConfig(JSON.stringify({ ...settings, envelope_from: bounces }))
  const journal: Record<string, unknown>[] = []
  const sink = await startSink({
    listen: { host: '127.0.0.1', port: 0 },
    config,
    memory: createDiskMemory(undefined),
    submit: createSubmit(config, systemRuntime),
    journal: (entry) => void journal.push(entry),
    runtime: systemRuntime,
  })
  try {
    const deliver = ({ from, text }: Mail) =>
      submitMail({
        ...sink.address,
        tls: 'never',
        heloName: 'mx.customer.example',
        envelope: { from, to: target },
        message: Buffer.from(text, 'latin1'),
        deadlineMs: 10_000,
        runtime: systemRuntime,
      })
    await deliver({ from: returnAddress, text: makeTestMail() })
    // The sink replies before it acknowledges, so anything that it sends has reached the relay by then.
    for (let answers = 1; relay.connections() === answers && answers < 5; answers += 1) {
      const answer = relay.received.findLast((text) => text.includes(hopHeaderName)) ?? ''
      const refused = fates[fate]?.({ from: bounces, text: answer.replace(/^\.\./gm, '.') })
      const forwarded = refused && forwarders[by]?.(refused)
      if (forwarded !== undefined) await deliver(forwarded)
    }
  } finally {
    await sink.close()
  }
  expect(relay.received.filter((line) => line.startsWith('MAIL'))).toEqual([
    expect.stringContaining(`MAIL FROM:<${bounces}>`),
  ])
  expect(journal).toMatchObject([
    { msg: 'answered' },
    { msg: 'ignored', reason: expect.stringMatching(/^(own_answer|auto_replied|report|null_sender)$/) },
  ])
})
