/** Turns a central setting into the probe's configuration. */
import { minuteMs, secondMs } from '../../common/durations.ts'
import type { Runtime } from '../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createResolver, smtpPort } from '../../common/smtp/mx.ts'
import type { MailSetting } from '../../common/wire/probe-mail.ts'
import { relayPerHourDefault } from '../../common/wire/relay-cap.ts'
import type { ProbeConfig } from '../config.ts'
import type { Guard } from '../inbox/allowed-address.ts'
import type { InboxConfig } from '../inbox/setting.ts'
import type { ProbeLogin } from '../relay/setting.ts'

/** Waits for the setting's password or access token. Rejects with a human-readable reason. */
export type SecretOf = (setting: MailSetting, waitMs: number) => Promise<string>

type Parts = { runtime: Runtime; secretOf: SecretOf }

/** A probe that is stopping may have to wait for it. */
const secretWaitMs = 4 * secondMs
/** A server ends the session when its access token expires. The token is renewed in the background. */
const sessionMs = 15 * minuteMs
const listener: InboxConfig = { kind: 'smtp', host: '::', port: smtpPort }

export function guardOf({ dnsServers, allowTargets }: ProbeConfig): Guard {
  const policy = createAddressPolicy(allowTargets)
  return {
    resolver: createResolver(dnsServers),
    admit: (address, port) => checkTarget(address, port, policy),
  }
}

export function withCentralMail(host: ProbeConfig, setting: MailSetting, parts: Parts): ProbeConfig {
  const { return_address: returnAddress, account } = setting
  if (returnAddress === null) return host
  if (account === undefined) return { ...host, returnAddress, inbox: listener }
  const { imap, smtp, ca, per_hour = relayPerHourDefault } = account
  const login = loginOf(setting, account.user, parts)
  // The built-in probe's account is chosen by whoever runs its host, so it is as free as MAILSCOUT_INBOX.
  const isLimited = host.builtIn === undefined
  const access = { ...(isLimited && { guard: guardOf(host) }), ...(ca !== undefined && { ca }) }
  const mailbox: InboxConfig | undefined = imap && {
    kind: 'imap',
    ...imap,
    mailbox: 'INBOX',
    ...access,
    ...login,
  }
  const { dnsServers, relayPerHour: perHour = per_hour } = host
  const relay = smtp && { ...smtp, ...access, dnsServers, login, perHour }
  return { ...host, returnAddress, inbox: mailbox ?? listener, relay }
}

/** The password stays in this login alone, and so is gone with the configuration. */
function loginOf(setting: MailSetting, user: string, { runtime, secretOf }: Parts): ProbeLogin {
  if (setting.account?.uses_oauth) {
    const current = async () => ({
      text: await secretOf(setting, secretWaitMs),
      renewAtMs: runtime.monotonicMs() + sessionMs,
    })
    return { user, oauth: { current, forget: () => {} } }
  }
  let password: Promise<string> | undefined
  return {
    user,
    readPassword() {
      password ??= secretOf(setting, secretWaitMs).catch((error: unknown) => {
        password = undefined
        throw error
      })
      return password
    },
  }
}
