import { secondMs } from '../../../common/durations.ts'
import { testTag } from '../../../common/mail/forward-tag.ts'
import { domainOf, header, mailDate } from '../../../common/mail/headers.ts'
import { tagOf } from '../../../common/mail/plus-address.ts'
import { type Runtime, sleep, uuidv7 } from '../../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { createResolver } from '../../../common/smtp/mx.ts'
import { machineName, submitByMx, submitMail } from '../../../common/smtp/submit.ts'
import { readMailbox } from '../../../common/typed.ts'
import type { SmtpAccount } from '../../channels/email/account.ts'
import { sessionOf } from '../../channels/email/channel.ts'
import type { ImapMailbox } from '../../settings/imap-mailbox.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'
import type { MailAccount } from '../../settings/mail-account.ts'
import type { SetupFacts } from '../monitors/installation.ts'

export type TestContext = {
  runtime: Runtime
  settings: InstallationSettings
  setup: Pick<SetupFacts, 'dnsServers'>
}

type Sent = { id: string; to: string }

/** Short, because the request waits for both. */
const sendMsMax = 8 * secondMs
export const arrivalMsMax = 15 * secondMs
/** The wait is split, because Dovecot may list a new folder only after the next login. */
const logins = 3
const newestMax = 100

export const asSender = (account: MailAccount, settings: InstallationSettings): SmtpAccount => ({
  ...account,
  ...account.smtp,
  from: account.address,
  ...settings.accessTo(account),
})

/** Without an account, it goes straight to the MX. Returns the message's id. */
export async function sendTestMessage(
  { runtime, settings, setup }: TestContext,
  account: SmtpAccount | null,
  to: string,
): Promise<string> {
  const id = uuidv7(runtime)
  const from = account === null ? to : readMailbox(account.from)
  const text = [
    header('Date', mailDate(runtime.wallMs())),
    header('From', `Mailscout <${from}>`),
    header('To', to),
    header('Subject', `Mailscout address test ${id}`),
    header('Message-ID', `<${id}@${domainOf(from)}>`),
    header('Auto-Submitted', 'auto-generated'),
    '\r\nMailscout sent this to check that mail reaches this mailbox. You can delete it.\r\n',
  ].join('')
  const mail = {
    runtime,
    resolver: createResolver(setup.dnsServers),
    deadlineMs: sendMsMax,
    heloName: machineName(),
    message: Buffer.from(text),
  }
  // The operator has named an account's server, but an MX is whatever DNS says.
  const policy = createAddressPolicy(settings.probeNetworks)
  const admit = (address: string, port: number) => checkTarget(address, port, policy)
  if (account === null) await submitByMx({ ...mail, admit, envelope: { from: '', to } })
  else await submitMail({ ...mail, ...(await sessionOf(account)), envelope: { from, to } })
  return id
}

/** Deletes the message, and returns its folder. Undefined if it has not arrived in time. */
export async function awaitArrival(context: TestContext, mailbox: ImapMailbox, sent: Sent) {
  for (let login = 0; login < logins; login += 1) {
    const folder = await search(context, mailbox, sent)
    if (folder !== undefined) return folder
  }
  return undefined
}

async function search(
  { runtime, settings }: TestContext,
  mailbox: ImapMailbox,
  { id, to }: Sent,
): Promise<string | undefined> {
  // Loaded here, because most installations never need the IMAP client.
  const { withFolder } = await import('./folder.ts')
  const endMs = runtime.monotonicMs() + arrivalMsMax / logins
  const signal = AbortSignal.timeout(arrivalMsMax)
  return await withFolder(mailbox, { ...settings.accessTo(mailbox), runtime, signal }, async (main) => {
    do {
      for await (const folder of main.withFilterFolders((name) => name === testTag)) {
        // A bounce may repeat the subject, but it goes to the sender.
        const found = (await folder.newestEnvelopes(newestMax)).find(
          ({ envelope }) => envelope?.subject?.includes(id) && tagOf(envelope.to?.[0]?.address) === tagOf(to),
        )
        if (found === undefined) continue
        await folder.remove(found.uid)
        return folder.name
      }
      await sleep(runtime, secondMs, signal)
    } while (runtime.monotonicMs() < endMs)
    return undefined
  })
}
