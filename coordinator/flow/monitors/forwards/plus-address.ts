/** Tries whether mail for `name+tag@` reaches the forward mailbox, in a folder that the probes read. */

import { DialogueFailure, responseIn } from '../../../../common/dialogue/failure.ts'
import { secondMs } from '../../../../common/durations.ts'
import { errorMessage } from '../../../../common/errors.ts'
import { testTag } from '../../../../common/mail/forward-tag.ts'
import { addressWithTag } from '../../../../common/mail/plus-address.ts'
import type { SmtpAccount } from '../../../channels/email/account.ts'
import type { PlusAddressTest } from '../../../contract/settings/plus-address.ts'
import { isUnknownAddress } from '../../../core/incidents/unknown-address.ts'
import type { ImapMailbox } from '../../../settings/imap-mailbox.ts'
import type { InstallationSettings } from '../../../settings/installation-settings.ts'
import {
  arrivalMsMax,
  asSender,
  awaitArrival,
  sendTestMessage,
  type TestContext,
} from '../../mailboxes/test-message.ts'

const remedy =
  'Turn on plus addressing (in Postfix and Dovecot: recipient_delimiter = +), make this mailbox the ' +
  'catch-all of its domain, or use another provider.'

/** Never rejects. */
export async function tryPlusAddress(context: TestContext, mailbox: ImapMailbox): Promise<PlusAddressTest> {
  const to = addressWithTag(mailbox.address, testTag)
  let id: string
  try {
    id = await sendTestMessage(context, senderOf(context.settings), to)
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
    const folder = await awaitArrival(context, mailbox, { id, to })
    if (folder !== undefined) return { outcome: 'arrived', detail: `Mail for ${to} arrives in ${folder}.` }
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

/** Prefers an account, because few coordinators may send on port 25. */
const senderOf = (settings: InstallationSettings): SmtpAccount | null =>
  settings.mailAccount === null ? settings.smtp : asSender(settings.mailAccount, settings)
