/** What an administrator does with responder and reporter on a test machine. The user `rt` is the probe. */
import assert from 'node:assert/strict'
import { buildTestMail } from '../../../common/mail/test-mail.ts'
import { recipientHash, testMessageId } from '../../../common/mail/token.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import { makeToken, nowMs } from '../../support/responder/mails.ts'
import { installPostfix } from './installation.ts'
import type { Machine } from './machine.ts'

/** Postfix, Debian's Node.js, and something that accepts server reports. */
export function prepareMailServer(machine: Machine): void {
  installPostfix(machine)
  machine.apt('install --no-install-recommends nodejs')
  machine.run(`useradd --create-home rt
    printf '%s\\n' [Service] 'ExecStart=node /shared/report-receiver.cjs' \\
      [Install] WantedBy=multi-user.target >/etc/systemd/system/report-receiver.service
    systemctl enable --now report-receiver`)
}

export const withReporter = "--reporter 'http://127.0.0.1:8080/v1/server-reports#the-token-of-this-test-run'"
export const trust = '--root-keys "$(cat root-key)" --return-domains acme.test'

/** Runs the install.sh of a folder in /shared. */
export const installResponder = (machine: Machine, options: string, version: 'new' | '0.6' = 'new') =>
  machine.run(`sh ${version}/install.sh --program ${version}/mailscout-responder.cjs ${trust} ${options}`)

/** Returns the test's id. It goes by SMTP, because Exim's `sendmail` would deliver it outside the unit. */
export async function sendTest(machine: Machine, to: string): Promise<string> {
  const from = 'rt@acme.test'
  const tid = uuidv7(systemRuntime)
  const messageId = testMessageId(tid, from)
  const token = makeToken({ tid, mid: messageId, rcpt: recipientHash(to), ret: from })
  const mail = buildTestMail({ token, from, to, messageId, tid, dateMs: nowMs }).replaceAll('\r', '')
  await machine.until(`curl -sS --crlf smtp://127.0.0.1/probe.acme.test --upload-file - \\
    --mail-from ${from} --mail-rcpt ${to} <<'END'\n${mail}\nEND`)
  return tid
}

/** Waits for an empty queue. The probe must then have so many replies, and nothing else. */
export async function takeReplies(machine: Machine, count: number): Promise<void> {
  await machine.until(`mailq; test "$(grep -ci ^x-mailscout-stamp: /var/mail/rt)" -ge ${count}`)
  await machine.until('mailq', /^(Mail queue is empty)?$/)
  assert.equal(machine.run("grep -c '^From ' /var/mail/rt; rm /var/mail/rt"), String(count))
}

/** Runs the reporter in its unit until the jq condition holds for that test. */
export async function reportWith(machine: Machine, id: string, condition: string): Promise<ServerReport> {
  await machine.until(`rm -f /run/report.json; systemctl start mailscout-reporter
    cat /run/report.json; jq -e 'any(.tests[] | select(.id == "${id}"); ${condition})' /run/report.json`)
  return JSON.parse(machine.run('cat /run/report.json'))
}

/** A test must get one reply, and the reporter must follow both. */
export async function roundTrip(machine: Machine, to: string): Promise<void> {
  const id = await sendTest(machine, to)
  await takeReplies(machine, 1)
  const report = await reportWith(
    machine,
    id,
    '[.incoming.state, .responder.action, .outgoing.state] == ["sent", "answered", "sent"]',
  )
  assert.partialDeepStrictEqual(report, { is_running: true, queue: { messages: 0 } })
  assert.ok(report.spool?.free_bytes)
}
