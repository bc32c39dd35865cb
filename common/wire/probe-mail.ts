/** How a probe sends test messages and gets replies, as set at the coordinator. */
import { type Static, Type } from 'typebox'
import { caCharsMax } from '../limits.ts'
import { HostName, literals, MailAddress, nullable, Port, strict, Uuid } from './schema.ts'

export const AccountServer = strict({
  host: HostName,
  port: Port,
  tls: literals('implicit', 'starttls', 'none'),
  verify_tls: Type.Optional(Type.Boolean()),
})
const PerHour = Type.Integer({ minimum: 3, maximum: 1_000_000 })

export const MailSetting = strict({
  /** New with every change. It is also the id of the account's password or access tokens. */
  id: Uuid,
  /** Null: the probe runs service checks only. */
  return_address: nullable(MailAddress),
  account: Type.Optional(
    strict({
      user: Type.String({ minLength: 1, maxLength: 320 }),
      uses_oauth: Type.Boolean(),
      /** Without it, the probe listens on port 25. */
      imap: Type.Optional(AccountServer),
      /** Without it, the probe delivers to the monitored servers itself. */
      smtp: Type.Optional(AccountServer),
      ca: Type.Optional(Type.String({ minLength: 1, maxLength: caCharsMax })),
      per_hour: Type.Optional(PerHour),
    }),
  ),
})
export type MailSetting = Static<typeof MailSetting>

export const mailDetailMax = 600

/** In a health report. */
export const MailState = strict({
  source: literals('host', 'central'),
  /** The central setting that is in effect. */
  setting_id: nullable(Uuid),
  has_listener: Type.Boolean(),
  /** The address in the certificate that the probe uses. */
  certified_address: MailAddress,
  /** It waits for a certificate for this address. */
  wanted_address: nullable(MailAddress),
  /** Why it cannot use its newest settings. */
  problem: nullable(Type.String({ maxLength: mailDetailMax })),
  /** MAILSCOUT_RELAY_PER_HOUR, which also applies to a central account. */
  host_per_hour: nullable(PerHour),
})
export type MailState = Static<typeof MailState>

export const mailStepNames = ['mailbox', 'listener', 'mx', 'port_25', 'relay', 'delivery'] as const

/** The `reason_code` of a step that was skipped. Such a step is `ok`. */
export const notTested = 'not_tested'

export const MailTrial = strict({
  ok: Type.Boolean(),
  steps: Type.Array(
    strict({
      name: literals(...mailStepNames),
      ok: Type.Boolean(),
      detail: Type.String({ maxLength: mailDetailMax }),
      reason_code: Type.Optional(Type.String({ maxLength: 40 })),
    }),
    { maxItems: mailStepNames.length },
  ),
})
export type MailTrial = Static<typeof MailTrial>
