/** Well-known senders, by the domains of their mail servers and bounce addresses. */

/** These also forward other people's mail. */
const mailboxProviders: Record<string, string[]> = {
  Google: ['google.com'],
  'Microsoft 365': ['outlook.com', 'hotmail.com'],
  Yahoo: ['yahoo.com', 'yahoo.net', 'aol.com'],
  iCloud: ['icloud.com', 'me.com', 'apple.com'],
  Zoho: ['zoho.com', 'zoho.eu', 'zoho.in', 'zohomail.com'],
  'Proton Mail': ['protonmail.ch', 'proton.ch'],
  Fastmail: ['messagingengine.com'],
  IONOS: ['kundenserver.de', 'perfora.net'],
  Proofpoint: ['pphosted.com', 'ppe-hosted.com'],
  Mimecast: ['mimecast.com', 'mimecast.co.za'],
  Barracuda: ['barracuda.com', 'barracudanetworks.com'],
  'Cisco Secure Email': ['iphmx.com'],
  Hornetsecurity: ['hornetsecurity.com', 'antispameurope.com'],
  MailChannels: ['mailchannels.net'],
}

const sendingServices: Record<string, string[]> = {
  'Amazon SES': ['amazonses.com'],
  SendGrid: ['sendgrid.net'],
  Mailgun: ['mailgun.net', 'mailgun.org', 'mailgun.us'],
  Postmark: ['mtasv.net'],
  SparkPost: ['sparkpostmail.com'],
  Mailchimp: ['mcsv.net', 'mcdlv.net', 'rsgsv.net'],
  'Mailchimp Transactional': ['mandrillapp.com'],
  Mailjet: ['mailjet.com'],
  Brevo: ['sendinblue.com', 'sender-sib.com'],
  SMTP2GO: ['smtp2go.com', 'smtp2go.net'],
  HubSpot: ['hubspotemail.net'],
  Salesforce: ['salesforce.com'],
  'Salesforce Marketing Cloud': ['exacttarget.com'],
  Marketo: ['mktomail.com'],
  'Constant Contact': ['constantcontact.com'],
  Zendesk: ['zendesk.com', 'zdsys.com'],
}

const services = Object.entries({ ...mailboxProviders, ...sendingServices })
const byDomain = new Map(services.flatMap(([name, domains]) => domains.map((domain) => [domain, name])))
const names = new Set(byDomain.values())

export const serviceAt = (organization: string): string | undefined => byDomain.get(organization)
export const isService = (sender: string): boolean => names.has(sender)
export const onlySends = (sender: string): boolean => Object.hasOwn(sendingServices, sender)
