/** Checks that mail can leave and reach this probe. SMTP sessions stop after RCPT, so nothing is sent. */

import { isVerified } from '../../common/dialogue/tls-policy.ts'
import { answerMsMax, examine } from '../../common/doctor/examine.ts'
import { type Finding, remark } from '../../common/doctor/finding.ts'
import type { Runtime } from '../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createResolver, smtpPort } from '../../common/smtp/mx.ts'
import { noReturnDomain } from '../../common/wire/abilities.ts'
import type { Reference } from '../../common/wire/assignment.ts'
import type { CheckOptions } from '../checks/check.ts'
import { checkSmtp } from '../checks/smtp/check.ts'
import type { ProbeConfig } from '../config.ts'
import type { ReadCredentials } from '../relay/credentials.ts'
import type { RelayAccount } from '../relay/setting.ts'
import { findHeloName } from '../sending/helo-name.ts'

/** For sessions that obey the host's address policy. */
export async function sessionOptions(
  config: ProbeConfig,
  runtime: Runtime,
  signal: AbortSignal,
): Promise<CheckOptions> {
  const policy = createAddressPolicy(config.allowTargets)
  return {
    runtime,
    signal,
    login: undefined,
    resolver: createResolver(config.dnsServers),
    deadlineMs: answerMsMax,
    sender: config.returnAddress ?? `probe@doctor.${noReturnDomain}`,
    heloName: await findHeloName(config, runtime, signal),
    admit: (address, port) => checkTarget(address, port, policy),
  }
}

const askFor = async (to: Reference, options: CheckOptions): Promise<string> =>
  (await checkSmtp({ port: smtpPort, ...to, tls: 'opportunistic' }, options)).response

export const examineReference = (to: Reference, options: CheckOptions): Promise<Finding> =>
  examine(
    `outbound SMTP to ${to.address}`,
    'If other machines can reach it, ask your provider to open outbound port 25.',
    () => askFor(to, options),
  )

export const examineInbox = (address: string, options: CheckOptions): Promise<Finding> =>
  examine(
    `inbox ${address}`,
    'Its MX record must point to that probe or its mailbox, with inbound port 25 open.',
    () => askFor({ address }, options),
  )

export async function examineRelay(
  relay: RelayAccount,
  credentials: ReadCredentials,
  options: CheckOptions,
): Promise<Finding> {
  const { host, port, tls, ca, legacy_tls = false } = relay
  const verdicts: boolean[] = []
  const admit: CheckOptions['admit'] = (address) => {
    const verdict = options.admit(address, port)
    verdicts.push(verdict.allowed)
    return verdict
  }
  const advice = "Check the account's server, port and password. Many providers need an app password."
  const finding = await examine(`relay ${host}`, advice, async () => {
    await checkSmtp(
      { host, port, tls, legacy_tls, verify_tls: isVerified(relay), ...(ca && { ca }) },
      { ...options, admit, login: await credentials(), sender: '' },
    )
    return relay.login === undefined ? 'answers' : 'accepts the login'
  })
  // A relay that is set on the host may still work, because the policy does not apply to it.
  return verdicts.length > 0 && !verdicts.includes(true)
    ? remark(`relay ${host}: not tested, because MAILSCOUT_ALLOW_TARGETS on the host does not allow it`)
    : finding
}
