/** The common sending services, each with its smallest plan. SMTP does not show an account's real plan. */
import { isWithin } from '../../../../common/domains.ts'

export type SendingService = {
  plan: string
  hasHost: (host: string) => boolean
  per_day?: number
  per_month?: number
}

const within =
  (...domains: string[]) =>
  (host: string) =>
    isWithin(host, domains)
/** Other names in Amazon's domains are its customers' own servers. */
const sesHost = /^email-smtp(-fips)?\.[\w-]+\.(amazonaws\.com|api\.aws)$/

const services: readonly SendingService[] = [
  { plan: 'The sandbox of Amazon SES', hasHost: (host) => sesHost.test(host), per_day: 200 },
  { plan: "Brevo's free plan", hasHost: within('brevo.com', 'sendinblue.com'), per_day: 300 },
  { plan: "MailerSend's free plan", hasHost: within('mailersend.net'), per_month: 500 },
  { plan: "Mailgun's free plan", hasHost: within('mailgun.org'), per_day: 100 },
  { plan: "Mailjet's free plan", hasHost: within('mailjet.com'), per_day: 200, per_month: 6000 },
  { plan: "Postmark's free plan", hasHost: within('postmarkapp.com'), per_month: 100 },
  { plan: "Resend's free plan", hasHost: within('resend.com'), per_day: 100, per_month: 3000 },
  { plan: "SendGrid's smallest plan", hasHost: within('sendgrid.net'), per_day: 100 },
  { plan: "SMTP2GO's free plan", hasHost: within('smtp2go.com'), per_day: 200, per_month: 1000 },
]

export const sendingServiceAt = (host = ''): SendingService | undefined =>
  services.find(({ hasHost }) => hasHost(host.toLowerCase().replace(/\.$/, '')))
