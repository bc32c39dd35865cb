/** Tries whether mail for `name+tag@` reaches the forward mailbox, in a folder that the probes read. */
import { DialogueFailure, responseIn } from '../../../../common/dialogue/failure.ts'
import { secondMs } from '../../../../common/durations.ts'
import { errorMessage } from '../../../../common/errors.ts'
import { testTag } from '../../../../common/mail/forward-tag.ts'
import { domainOf, header, mailDate } from '../../../../common/mail/headers.ts'
import { addressWithTag, tagOf } from '../../../../common/mail/plus-address.ts'
import { type Runtime, sleep, uuidv7 } from '../../../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../../../common/smtp/address-policy.ts'
import { createResolver } from '../../../../common/smtp/mx.ts'
import { machineName, submitByMx, submitMail } from '../../../../common/smtp/submit.ts'
import { readMailbox } from '../../../../common/typed.ts'
import type { SmtpAccount } from '../../../channels/email/account.ts'
import { sessionOf } from '../../../channels/email/channel.ts'
import type { PlusAddressTest } from '../../../contract/settings/plus-address.ts'
import { isUnknownAddress } from '../../../core/incidents/unknown-address.ts'
import type { ImapMailbox } from '../../../settings/imap-mailbox.ts'
import type { InstallationSettings } from '../../../settings/installation-settings.ts'
import type { SetupFacts } from '../installation.ts'

type Context = { runtime: Runtime; settings: InstallationSettings; setup: Pick<SetupFacts, 'dnsServers'> }

/** Short, because the request waits for both. */
const sendMsMax = 8 * secondMs
const arrivalMsMax = 15 * secondMs
/** The wait is split, because Dovecot may list a new folder only after the next login. */
const logins = 3
const newestMax = 100

const remedy =
  'Turn on plus addressing (in Postfix and Dovecot: recipient_delimiter = +), make this mailbox the ' +
  'catch-all of its domain, or use another provider.'

/** Never rejects. */
export async function tryPlusAddress(context: Context, mailbox: ImapMailbox): Promise<PlusAddressTest> {
  const to = addressWithTag(mailbox.address, testTag)
  const id = uuidv7(context.runtime)
  try {
    await send(context, to, id)
  } catch (error) {
    if (isAboutRecipient(error))
      return { outcome: 'rejected', detail: `Mail for ${to} is rejected: "${responseIn(error)}". ${remedy}` }
    const later = 'The probes try a plus address once a monitor uses the mailbox.'
    return {
      outcome: 'not_sent',
      detail: `No message could be sent to ${to} (${errorMessage(error)}). ${later}`,
    }
  }
  try {
    for (let login = 0; login < logins; login += 1) {
      const folder = await awaitArrival(context, mailbox, id)
      if (folder !== undefined) return { outcome: 'arrived', detail: `Mail for ${to} arrives in ${folder}.` }
    }
    const detail =
      `A message to ${to} was accepted, but not found within ${arrivalMsMax / secondMs} s. Check that the ` +
      `address belongs to this login, and that no rule moves or delays its mail. ${remedy}`
    return { outcome: 'not_found', detail }
  } catch (error) {
    return { outcome: 'not_found', detail: `The mailbox could not be searched: ${errorMessage(error)}` }
  }
}

/** Any other refusal may be about this host or the sending account. */
function isAboutRecipient(error: unknown): boolean {
  if (!(error instanceof DialogueFailure) || error.category !== 'permanent') return false
  const response = responseIn(error)
  return isUnknownAddress(response) || (error.stage === 'rcpt' && /mailbox unavailable/i.test(response))
}

function senderOf(settings: InstallationSettings): SmtpAccount | null {
  const account = settings.mailAccount
  if (account === null) return settings.smtp
  return { ...account, ...account.smtp, from: account.address, tokens: settings.tokensOf(account) }
}

/** Prefers an account, because few coordinators may send on port 25. */
async function send({ runtime, settings, setup }: Context, to: string, id: string): Promise<void> {
  const account = senderOf(settings)
  const from = account === null ? to : readMailbox(account.from)
  const text = [
    header('Date', mailDate(runtime.wallMs())),
    header('From', `Mailscout <${from}>`),
    header('To', to),
    header('Subject', `Mailscout address test ${id}`),
    header('Message-ID', `<${id}@${domainOf(from)}>`),
    header('Auto-Submitted', 'auto-generated'),
    '\r\nMailscout sent this to check that plus addresses reach this mailbox. You can delete it.\r\n',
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
}

/** Deletes the message, and returns its folder. */
async function awaitArrival(
  { runtime, settings }: Context,
  mailbox: ImapMailbox,
  id: string,
): Promise<string | undefined> {
  // Loaded here, because most installations never need the IMAP client.
  const { withFolder } = await import('../../mailboxes/folder.ts')
  const endMs = runtime.monotonicMs() + arrivalMsMax / logins
  const signal = AbortSignal.timeout(arrivalMsMax)
  return await withFolder(mailbox, { tokens: settings.tokensOf(mailbox), runtime, signal }, async (main) => {
    do {
      for await (const folder of main.withFilterFolders((name) => name === testTag)) {
        // A bounce may repeat the subject, but it goes to the sender.
        const found = (await folder.newestEnvelopes(newestMax)).find(
          ({ envelope }) => envelope?.subject?.includes(id) && tagOf(envelope.to?.[0]?.address) === testTag,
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
