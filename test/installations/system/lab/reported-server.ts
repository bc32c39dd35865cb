/** A mail server with responder and reporter, whose reports go by HTTPS to a receiver that keeps them. */
import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import { recipientHash } from '../../../../common/mail/token.ts'
import { checker } from '../../../../common/wire/schema.ts'
import { ServerReport } from '../../../../common/wire/server-report.ts'
import { makeTestMail, makeToken, root } from '../../../support/responder/mails.ts'
import { useLab } from './current.ts'
import { addMailServer, type MailSystem } from './mail-server.ts'
import { startReceiver } from './receiver.ts'
import { until } from './until.ts'

export const token = 'the-token-of-this-reporter'
const checkReport = checker(ServerReport, 'CONFIG_INVALID')

/** Replies stay in its queue, because their domain is on a host without a mail server. */
export async function startReportedServer(t: TestContext, name: string, system: MailSystem) {
  const lab = useLab()
  const boot = await addMailServer(lab, name, system)
  const receiver = await startReceiver(lab, `${name}-probe`)
  t.after(receiver.stop)
  const server = await boot()
  t.after(server.stop)
  const [address, returnDomain] = [`scout@${server.domain}`, `${name}-probe.test`]
  const responder = `--program ${server.program} --root-keys ${root.x} --return-domains ${returnDomain}`
  await server.install(`${responder} --address ${address}`)
  assert.match(await server.install(`--reporter '${receiver.url}/reports#${token}'`), /report was accepted/)

  /** Runs the service as its timer does. */
  async function report(start = 'systemctl restart mailscout-reporter'): Promise<ServerReport> {
    const before = receiver.received('/reports').length
    await server.run(start)
    const reports = receiver.received('/reports')
    assert.ok(reports.length > before, 'a report has arrived')
    return checkReport(reports.at(-1))
  }
  const awaitReport = (what: string, fits: (report: ServerReport) => boolean) =>
    until(
      what,
      async () => {
        const latest = await report()
        assert.ok(fits(latest), JSON.stringify(latest))
        return latest
      },
      { withinMs: 60_000, everyMs: 1000 },
    )

  /** Resolves when the reply is deferred. */
  async function sendTest(): Promise<void> {
    const ret = `rt@${returnDomain}`
    const mail = makeTestMail(makeToken({ rcpt: recipientHash(address), ret }), address)
      .replaceAll('\r', '')
      .replace(/^(Message-ID: <.*@).*/m, `$1${returnDomain}>`)
    await server.run(`sendmail -f ${ret} ${address} <<'END'\n${mail}\nEND`)
    await awaitReport('the reply to be deferred', ({ tests }) => tests[0]?.outgoing?.state === 'deferred')
  }
  return { ...server, report, awaitReport, sendTest }
}
