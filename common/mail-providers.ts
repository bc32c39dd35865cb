/** Recognizes large providers by a domain's MX hosts. */
import { isWithin } from './domains.ts'

type Endpoint = { role: 'submission' | 'imap'; host: string; port: number; tls: 'implicit' | 'starttls' }

export type Provider = {
  name: string
  /** The domains of its MX hosts. */
  mx: readonly string[]
  /** Absent for a filtering service: the mailboxes are elsewhere. No POP3, which few accounts use. */
  endpoints?: readonly Endpoint[]
}

const servers = (imap: string, smtp: string, smtpPort: 465 | 587): Endpoint[] => [
  { role: 'submission', host: smtp, port: smtpPort, tls: smtpPort === 465 ? 'implicit' : 'starttls' },
  { role: 'imap', host: imap, port: 993, tls: 'implicit' },
]

/** The first that fits counts. The reporter has its own list in awk, and a test compares the two. */
const providers: readonly Provider[] = [
  {
    name: 'Google',
    mx: ['google.com', 'googlemail.com'],
    endpoints: servers('imap.gmail.com', 'smtp.gmail.com', 465),
  },
  {
    name: 'Outlook.com',
    mx: ['olc.protection.outlook.com', 'hotmail.com'],
    endpoints: servers('outlook.office365.com', 'smtp-mail.outlook.com', 587),
  },
  {
    name: 'Microsoft 365',
    mx: ['protection.outlook.com', 'eo.outlook.com', 'mx.microsoft'],
    endpoints: servers('outlook.office365.com', 'smtp.office365.com', 587),
  },
  {
    name: 'Microsoft 365 US Government',
    mx: ['protection.office365.us'],
    endpoints: servers('outlook.office365.us', 'smtp.office365.us', 587),
  },
  {
    name: 'Yahoo',
    mx: ['am0.yahoodns.net'],
    endpoints: servers('imap.mail.yahoo.com', 'smtp.mail.yahoo.com', 465),
  },
  {
    name: 'iCloud',
    mx: ['mail.icloud.com'],
    endpoints: servers('imap.mail.me.com', 'smtp.mail.me.com', 587),
  },
  {
    name: 'Fastmail',
    mx: ['messagingengine.com'],
    endpoints: servers('imap.fastmail.com', 'smtp.fastmail.com', 465),
  },
  { name: 'Zoho', mx: ['zoho.com'], endpoints: servers('imap.zoho.com', 'smtp.zoho.com', 465) },
  {
    name: 'mailbox.org',
    mx: ['mailbox.org'],
    endpoints: servers('imap.mailbox.org', 'smtp.mailbox.org', 465),
  },
  // Its IMAP server is a program on the user's own computer.
  { name: 'Proton Mail', mx: ['protonmail.ch'], endpoints: [] },
  { name: 'Proofpoint', mx: ['pphosted.com', 'ppe-hosted.com', 'gpphosted.com'] },
  { name: 'Mimecast', mx: ['mimecast.com', 'mimecast.co.za', 'mimecast-offshore.com'] },
  { name: 'Barracuda', mx: ['barracudanetworks.com'] },
]

/** Pass the preferred MX: a backup MX says nothing about where the mailboxes are. */
export const providerOf = (mxHost: string): Provider | undefined =>
  providers.find(({ mx }) => isWithin(mxHost, mx))

/** Whether a provider receives mail there, or its users send or fetch it there. */
export const isProviderHost = (name: string): boolean =>
  providers.some(({ mx, endpoints }) => isWithin(name, mx) || endpoints?.some(({ host }) => host === name))
