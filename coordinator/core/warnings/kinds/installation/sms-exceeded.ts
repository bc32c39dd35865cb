/** A customer has had more SMS in a day than its service level allows. No alert is withheld. */

import { codeOf, nameOf } from '../../../sms/fit-text.ts'
import type { InstallationEvidence, SmsOverage } from '../../evidence.ts'
import { dailyTiming, type OwnKind, seenNow } from '../../kind.ts'

export const smsExceeded: OwnKind<SmsOverage, InstallationEvidence> = {
  title: 'Daily SMS limit exceeded',
  observe: ({ sms_overages, now_ms }) => sms_overages.map((one) => seenNow(one, now_ms, one.customer_id)),
  isOver: () => true,
  timing: dailyTiming,
  recipients: 'operator',
  concerns: ({ customer_id, incident_id }) => ({ customer_id, incident_id }),
  nameOf: ({ name }) => `SMS limit of ${name}`,
  describe: ({ sms, sms_per_day, service_level }) =>
    `${sms} SMS in 24 h, and ${service_level} allows ${sms_per_day}`,
  advice: 'Alerts are still sent. Check why there are so many, or choose a service level that allows more.',
  wording: ({ name, service_level, sms, sms_per_day, code }) => ({
    title: `SMS LIMIT: ${name}`,
    details: { sms_sent: String(sms), limit: `${sms_per_day} on ${service_level}. Alerts are still sent.` },
    sms: [
      'SMS LIMIT ',
      nameOf({ monitor_name: name }),
      `: ${sms} in 24 h, `,
      nameOf({ monitor_name: service_level }),
      ` allows ${sms_per_day}. Alerts are still sent`,
      ...(code === null ? [] : [codeOf({ code })]),
    ],
  }),
}
