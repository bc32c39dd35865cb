/** The receiving providers that a reporter names. It recognizes them by their MX hosts. */

/** `removal`: where a sender asks to be unblocked, unless the status code has a place of its own. */
type Provider = { name: string; removal: string; removalByCode?: Record<string, string> }

export const providers: ReadonlyMap<string, Provider> = new Map(
  Object.entries({
    google: {
      name: 'Google',
      removal: 'https://support.google.com/mail/contact/gmail_bulk_sender_escalation',
    },
    outlook: { name: 'Outlook.com', removal: 'https://olcsupport.office.com' },
    microsoft_365: {
      name: 'Microsoft 365',
      removal: 'https://sender.office.com',
      removalByCode: { '5.7.511': 'delist@microsoft.com' },
    },
    yahoo: { name: 'Yahoo', removal: 'https://senders.yahooinc.com/contact' },
    apple: { name: 'iCloud', removal: 'icloudadmin@apple.com' },
    gmx: { name: 'GMX', removal: 'https://postmaster.gmx.net' },
    t_online: { name: 'T-Online', removal: 'https://postmaster.t-online.de' },
    orange: { name: 'Orange', removal: 'https://postmaster.orange.fr' },
    comcast: { name: 'Comcast', removal: 'https://spa.xfinity.com/report' },
    proofpoint: { name: 'Proofpoint', removal: 'https://ipcheck.proofpoint.com' },
    mimecast: { name: 'Mimecast', removal: 'https://www.mimecast.com/senderfeedback' },
  }),
)

export const otherProviders = 'other'

/** A later reporter may name a provider that is not in the list. */
export const providerName = (id: string): string =>
  providers.get(id)?.name ?? (id === otherProviders ? 'All others' : id)

export const removalFor = ({ removal, removalByCode = {} }: Provider, response: string): string =>
  Object.entries(removalByCode).find(([code]) => response.includes(code))?.[1] ?? removal
