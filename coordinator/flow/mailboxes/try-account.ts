/**
 * Tests the account for test messages while the built-in probe is retired or has stopped. Alerts and forwards
 * may use that account too, so a new password must not depend on the probe.
 */

import { errorMessage } from '../../../common/errors.ts'
import { printable } from '../../../common/printable.ts'
import type { MailTrial } from '../../../common/wire/probe-mail.ts'
import { mailDetailMax } from '../../../common/wire/probe-mail.ts'
import type { MailAccount } from '../../settings/mail-account.ts'
import { arrivalMsMax, asSender, awaitArrival, sendTestMessage, type TestContext } from './test-message.ts'

type Step = MailTrial['steps'][number]

/** Never rejects, and stops at the first step that fails. */
export async function tryAccount(context: TestContext, account: MailAccount): Promise<MailTrial> {
  const { runtime, settings } = context
  const { address: to, imap, smtp } = account
  const mailbox = { ...account, folder: 'INBOX' }
  const steps: Step[] = []
  async function step(name: Step['name'], host: string, work: () => Promise<string>) {
    if (steps.some(({ ok }) => !ok)) return
    try {
      steps.push({ name, ok: true, detail: await work() })
    } catch (error) {
      const detail = printable(`${host}: ${errorMessage(error)}`).slice(0, mailDetailMax)
      const { reasonCode: reason_code } = error as { reasonCode?: Step['reason_code'] }
      steps.push({ name, ok: false, detail, ...(reason_code && { reason_code }) })
    }
  }
  let id = ''
  await step('mailbox', imap.host, async () => {
    const { withFolder } = await import('./folder.ts')
    const access = { ...settings.accessTo(account), runtime, signal: AbortSignal.timeout(arrivalMsMax) }
    await withFolder(mailbox, access, async () => {})
    return `Logged in to ${imap.host} and opened INBOX.`
  })
  await step('relay', smtp.host, async () => {
    id = await sendTestMessage(context, asSender(account, settings), to)
    return `${smtp.host} accepted a message.`
  })
  await step('delivery', imap.host, async () => {
    const folder = await awaitArrival(context, mailbox, { id, to })
    if (folder === undefined) throw new Error(`The message did not arrive. Check that ${to} is this mailbox.`)
    return `The message arrived in ${folder}.`
  })
  return { ok: steps.every(({ ok }) => ok), steps }
}
