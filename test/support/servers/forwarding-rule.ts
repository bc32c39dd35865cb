/**
 * Stands in for the forwarding of Exchange and Gmail, as their documentation describes it. As a program, it
 * takes a message on its standard input, like any command in a .forward. It imports nothing of ours, so that
 * a copy runs for any user.
 */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export type Rule = {
  action: 'redirect' | 'forward' | 'attach' | 'gmail'
  mailbox: string
  to: string
  /** Microsoft 365's outbound spam policy does not allow it. */
  isBlocked?: boolean
  /** Gmail only. */
  isConfirmed?: boolean
}

const headerOf = (raw: string, name: string): string =>
  new RegExp(`^${name}: (.*?)\\r?$`, 'im').exec(raw)?.[1] ?? ''
const bodyOf = (raw: string): string => raw.slice(raw.search(/\r?\n\r?\n/)).trim()
const domainOf = (address: string): string => address.slice(address.indexOf('@') + 1)
const base64 = (text: string): string => Buffer.from(text).toString('base64').replace(/.{76}/g, '$&\n')

/** A new message from the mailbox, which has the test's text as HTML, or the whole test as an attachment. */
export function outlookForward(raw: string, { action, mailbox, to }: Rule, prefix = 'FW:'): string {
  const quoted = ['From', 'To', 'Subject'].map(
    (name) => `<b>${name}:</b> ${headerOf(raw, name).replace(/[<>]/g, '')}`,
  )
  const html = `<html><body><hr>${[...quoted, '', ...bodyOf(raw).split(/\r?\n/)].join('<br>\n')}</body></html>`
  const content =
    action === 'attach'
      ? [
          'Content-Type: multipart/mixed; boundary="part"',
          ...['', '--part', 'Content-Type: text/plain', '', 'This message is confidential. 550 Main Street'],
          ...['--part', 'Content-Type: message/rfc822', '', raw, '--part--'],
        ]
      : ['Content-Type: text/html; charset=utf-8', 'Content-Transfer-Encoding: base64', '', base64(html)]
  return [
    `From: Scout <${mailbox}>`,
    `To: "${to}" <${to}>`,
    `Subject: ${prefix} ${headerOf(raw, 'Subject')}`,
    `Message-ID: <${randomUUID()}@${domainOf(mailbox)}>`,
    `In-Reply-To: ${headerOf(raw, 'Message-ID')}`,
    `References: ${headerOf(raw, 'Message-ID')}`,
    `X-MS-Exchange-Inbox-Rules-Loop: ${mailbox}`,
    'X-MS-Exchange-Generated-Message-Source: Mailbox Rules Agent',
    'Auto-Submitted: auto-generated',
    'MIME-Version: 1.0',
    ...content,
    '',
  ].join('\n')
}

export const blockedResponse =
  '550 5.7.520 Access denied, Your organization does not allow external forwarding. AS(7555)'

export const bounceOf = (
  raw: string,
  about: { sender: string; recipient: string; response: string },
): string =>
  [
    'From: <postmaster@bounces.test>',
    `To: <${about.sender}>`,
    `Subject: Undeliverable: ${headerOf(raw, 'Subject')}`,
    'Auto-Submitted: auto-replied',
    'MIME-Version: 1.0',
    'Content-Type: multipart/report; report-type=delivery-status; boundary="report"',
    ...['', '--report', 'Content-Type: text/plain', '', 'Your message could not be delivered.'],
    ...['--report', 'Content-Type: message/delivery-status', '', 'Reporting-MTA: dns;bounces.test', ''],
    `Final-Recipient: rfc822;${about.recipient}`,
    `Action: ${about.response.startsWith('4') ? 'delayed' : 'failed'}`,
    `Status: ${about.response.split(' ')[1]}`,
    `Diagnostic-Code: smtp;${about.response}`,
    ...['', '--report', 'Content-Type: message/rfc822', '', raw, '--report--', ''],
  ].join('\n')

/** Unsigned. */
export const googleConfirmation = ({ mailbox, to }: Pick<Rule, 'mailbox' | 'to'>, link: string): string =>
  [
    'From: Gmail Team <forwarding-noreply@google.com>',
    `To: ${to}`,
    `Subject: (#482913507) Gmail Forwarding Confirmation - Receive Mail from ${mailbox}`,
    `Message-ID: <${randomUUID()}@mail.gmail.com>`,
    'Content-Type: text/plain; charset="UTF-8"',
    '',
    `${mailbox} asks to forward its mail to ${to}. Allow it:`,
    link,
    'Or refuse it:',
    link.replace('/vf-', '/uf-'),
    '',
  ].join('\r\n')

type Envelope = { from: string; to: string; text: string }

function apply(rule: Rule, raw: string, sender: string): Envelope | undefined {
  const { action, mailbox, to } = rule
  const [user] = mailbox.split('@')
  if (action === 'gmail') {
    const from = `${user}+caf_=${to.replace('@', '=')}@${domainOf(mailbox)}`
    return rule.isConfirmed ? { from, to, text: `X-Forwarded-To: ${to}\n${raw}` } : undefined
  }
  // An inbox rule never sends a message back to where it came from.
  if (to === sender) return undefined
  if (rule.isBlocked)
    return {
      from: '<>',
      to: sender,
      text: bounceOf(raw, { sender, recipient: to, response: blockedResponse }),
    }
  if (action !== 'redirect') return { from: mailbox, to, text: outlookForward(raw, rule) }
  const from = `${user}+SRS=hash=TT=${sender.replace('@', '=')}@${domainOf(mailbox)}`
  return { from, to, text: `Resent-From: <${mailbox}>\nX-MS-Exchange-Inbox-Rules-Loop: ${mailbox}\n${raw}` }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const rule = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as Rule
  const raw = readFileSync(0, 'utf8').replace(/^From .*\n/, '')
  const sent = apply(rule, raw, process.env.SENDER ?? '')
  if (sent) execFileSync('/usr/sbin/sendmail', ['-i', '-f', sent.from, sent.to], { input: sent.text })
}
