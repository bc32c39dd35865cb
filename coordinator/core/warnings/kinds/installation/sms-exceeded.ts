/** A customer has had more SMS in a day than its service level allows. No alert is withheld. */

import type { Brief } from '../../../notifications/brief.ts'
import type { InstallationEvidence, SmsOverage } from '../../evidence.ts'
import { dailyTiming, type OwnKind, seenNow } from '../../kind.ts'

const brief = ({
  sms,
  service_level,
  sms_per_day,
}: Pick<SmsOverage, 'sms' | 'service_level' | 'sms_per_day'>): Brief => ({
  forms: [`${sms} in 24 h, ${service_level} allows ${sms_per_day}`, `${sms} in 24 h, ${sms_per_day} allowed`],
  notes: ['Alerts are still sent'],
})

export const smsExceeded: OwnKind<SmsOverage, InstallationEvidence> = {
  title: 'Daily SMS limit exceeded',
  observe: ({ sms_overages, now_ms }) => sms_overages.map((one) => seenNow(one, now_ms, one.customer_id)),
  isOver: () => true,
  timing: dailyTiming,
  recipients: 'operator',
  concerns: ({ customer_id, incident_id }) => ({ customer_id, incident_id }),
  nameOf: ({ name }) => `SMS limit of ${name}`,
  brief,
  describe: ({ sms, sms_per_day, service_level }) =>
    `${sms} SMS in 24 h, and ${service_level} allows ${sms_per_day}`,
  advice: 'Alerts are still sent. Check why there are so many, or choose a service level that allows more.',
  wording: ({ name, service_level, sms, sms_per_day, code }) => ({
    title: `SMS LIMIT: ${name}`,
    details: { sms_sent: String(sms), limit: `${sms_per_day} on ${service_level}. Alerts are still sent.` },
    sms: { name, brief: brief({ sms, service_level, sms_per_day }), code },
  }),
}
