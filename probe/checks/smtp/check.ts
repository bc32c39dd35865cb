/** Checks that an SMTP server is ready for mail and, if an address is given, accepts it as a recipient. */

import { formatResponse } from '../../../common/dialogue/failure.ts'
import { encodeBody } from '../../../common/smtp/commands.ts'
import { SmtpDialogue, type TlsMode } from '../../../common/smtp/dialogue.ts'
import { smtpPort } from '../../../common/smtp/mx.ts'
import { atHosts } from '../../../common/smtp/submit.ts'
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import type { Check } from '../check.ts'
import { hostsOf } from './hosts.ts'

const noMail = encodeBody(new Uint8Array())

export const checkSmtp: Check<'smtp'> = (target, { login, sender, heloName, ...options }) => {
  const { address, port, ca, legacy_tls } = target
  const findHosts = () => hostsOf(target, options)
  const from = isReturnAddress(sender) ? sender : ''
  const session = { ...options, heloName, ca, legacy_tls, auth: login, verify: verifiesSmtp(target) }
  return atHosts({ ...options, port, tls: tlsModes[target.tls] }, findHosts, async (turn) => {
    const dialogue = new SmtpDialogue({ ...session, port, ...turn })
    const { talk } = dialogue
    return await talk.run(async () => {
      const { greeting, capabilities } = await dialogue.open()
      let response = greeting
      if (address !== undefined) {
        const envelope = { from, to: address }
        await dialogue.mailFrom(envelope, noMail, capabilities)
        response = await dialogue.rcptTo(envelope, capabilities)
      }
      return { ...talk.report, response: formatResponse(response) }
    })
  })
}

const tlsModes: Record<TargetOf<'smtp'>['tls'], TlsMode> = {
  implicit: 'implicit',
  starttls: 'required',
  required: 'required',
  opportunistic: 'opportunistic',
  none: 'never',
}

/**
 * Mail servers accept any certificate from each other, but a login requires a verified server. Undefined
 * leaves the decision to the TLS mode.
 */
export const verifiesSmtp = ({ port, tls, verify_tls, auth }: TargetOf<'smtp'>): boolean | undefined =>
  verify_tls ?? (tls === 'starttls' && port === smtpPort && auth === undefined ? false : undefined)
