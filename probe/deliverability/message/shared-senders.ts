/**
 * The reverse DNS domains of providers that send many customers' mail from shared addresses. Their rented
 * machines use other domains (googleusercontent.com, cloudapp.azure.com, amazonaws.com).
 */
import { isWithin } from '../../../common/domains.ts'

const mailboxProviders = [
  ...['google.com', 'outlook.com', 'hotmail.com', 'yahoo.com', 'yahoo.net', 'aol.com'],
  ...['apple.com', 'icloud.com', 'me.com', 'zoho.com', 'zoho.eu', 'zoho.in', 'zohomail.com'],
  ...['protonmail.ch', 'proton.ch', 'messagingengine.com', 'mailbox.org', 'mail.yandex.net'],
  ...['mout.gmx.net', 'mout.web.de', 'mout.kundenserver.de', 'mout.perfora.net'],
]
const filters = [
  ...['pphosted.com', 'ppe-hosted.com', 'mimecast.com', 'mimecast.co.za', 'iphmx.com', 'messagelabs.com'],
  ...['ess.barracuda.com', 'barracudanetworks.com', 'hornetsecurity.com', 'antispameurope.com'],
  ...['hydra.sophos.com', 'tmes.trendmicro.com'],
]
const relays = [
  ...['amazonses.com', 'sendgrid.net', 'mailgun.net', 'mtasv.net', 'sparkpostmail.com', 'mandrillapp.com'],
  ...['mailjet.com', 'smtp2go.com', 'mailchannels.net', 'sender-sib.com', 'sendinblue.com', 'mailgun.us'],
]
const domains = [...mailboxProviders, ...filters, ...relays]

export const isSharedSender = (name: string | null): boolean => name !== null && isWithin(name, domains)
