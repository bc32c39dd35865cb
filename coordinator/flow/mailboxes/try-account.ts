/**
 * Tests the account for test messages while the built-in probe is retired or has stopped. Alerts and forwards
 * may use that account too, so a new password must not depend on the probe.
 */
import { errorMessage } from '../../../common/errors.ts'
import type { MailTrial } from '../../../common/wire/probe-mail.ts'
import type { MailAccount } from '../../settings/mail-account.ts'
import { arrivalMsMax, asSender, awaitArrival, sendTestMessage, type TestContext } from './test-message.ts'

/** Never rejects, and stops at the first step that fails. */
export async function tryAccount(context: TestContext, account: MailAccount): Promise<MailTrial> {
  const { runtime, settings } = context
  const { address: to, imap, smtp } = account
  const mailbox = { ...account, folder: 'INBOX' }
  const steps: MailTrial['steps'] = []
  async function step(name: (typeof steps)[number]['name'], work: () => Promise<string>) {
    if (steps.some(({ ok }) => !ok)) return
    try {
      steps.push({ name, ok: true, detail: await work() })
    } catch (error) {
      steps.push({ name, ok: false, detail: errorMessage(error) })
    }
  }
  let id = ''
  await step('mailbox', async () => {
    const { withFolder } = await import('./folder.ts')
    const access = { tokens: settings.tokensOf(account), runtime, signal: AbortSignal.timeout(arrivalMsMax) }
    await withFolder(mailbox, access, async () => {})
    return `Logged in to ${imap.host} and opened INBOX.`
  })
  await step('relay', async () => {
    id = await sendTestMessage(context, asSender(account, settings), to)
    return `${smtp.host} accepted a message.`
  })
  await step('delivery', async () => {
    const folder = await awaitArrival(context, mailbox, { id, to })
    if (folder === undefined) throw new Error(`The message did not arrive. Check that ${to} is this mailbox.`)
    return `The message arrived in ${folder}.`
  })
  return { ok: steps.every(({ ok }) => ok), steps }
}
