/** The SMS to the operator when a customer has had more SMS in a day than its service level allows. */
import { codeOf, compose, nameOf, type SmsText } from './fit-text.ts'

export function smsExceededText(customer: {
  name: string
  service_level: string
  sms: number
  sms_per_day: number
  code: string
}): SmsText {
  const { name, service_level, sms, sms_per_day } = customer
  const [who, level] = [name, service_level].map((text) => nameOf({ monitor_name: text }))
  const rest = [` allows ${sms_per_day}. Alerts are still sent`, codeOf(customer)]
  return compose(['SMS LIMIT ', who ?? '', `: ${sms} in 24 h, `, level ?? '', ...rest])
}
