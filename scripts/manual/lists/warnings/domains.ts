/** The warnings of a monitor that are about its domain. */
import type { WarningKind } from '../../../../coordinator/core/warnings/kinds.ts'
import type { HelpWithAdvice } from './help.ts'
import type { aboutMonitors } from './monitors.ts'

type AboutDomain = Exclude<WarningKind<'monitor'>, keyof typeof aboutMonitors>

export const aboutDomains: Record<AboutDomain, HelpWithAdvice> = {
  domain_registration: {
    severeIf: 'your own domain is on hold, has expired or has at most 3 days left',
    means: `The domain [expires](../testing/deliverability.md#domain-expiry) within 14 days or is on hold, or
      the domain of an MX host has expired or is on hold.`,
    todo: 'Renew the domain, or ask its registrar.',
  },
  dnssec: {
    severeIf: 'validation fails',
    means: "Resolvers that check DNSSEC cannot use the domain's records.",
    todo: 'Sign the zone again, or correct the DS record at the registrar.',
  },
  mx: {
    severeIf: 'senders can find no mail server',
    means: 'The MX records are missing or wrong, or name hosts without an address.',
    todo: 'Correct the MX and address records.',
  },
  spf: {
    severeIf: 'the record is missing or unusable, or your mail fails SPF',
    means: 'The SPF record is faulty, or does not cover the server that sends your mail.',
    todo: 'Publish one valid record that lists all your senders, and needs at most 10 DNS lookups.',
  },
  dkim: {
    severeIf: 'the key is missing, or signatures do not verify',
    means: 'Your DKIM key or the signature on your mail is faulty.',
    todo: 'Publish the key that the server signs with, and sign after any filter that changes messages.',
  },
  dmarc: {
    severeIf: 'your mail fails a policy that is enforced',
    means: `The DMARC record is faulty, or your mail fails DMARC. Failing mail opens no warning here while SPF
      or DKIM has one.`,
    todo: 'Correct the record, or make SPF or DKIM pass for the domain in your From address.',
  },
  mta_sts: {
    severeIf: 'an enforced policy omits an MX host, or the host fails its TLS requirements',
    means: 'The MTA-STS policy cannot be used, or does not fit your MX hosts.',
    todo: "Correct the policy, or the host's certificate.",
  },
  dane: {
    severeIf: 'senders that check DANE cannot deliver to a host',
    means: "The TLSA records cannot be used, or do not fit the host's certificate.",
    todo: 'Publish TLSA records for the certificate that the host presents.',
  },
  blocklisted: {
    severeIf: 'the address is listed. A listing of a shared address opens no warning',
    means: `An address that the server sends from is on a
      [blocklist](../testing/deliverability.md#blocklists).`,
    todo: "Stop what caused the listing. Then ask for removal on the list's website.",
  },
  reverse_dns: {
    severeIf: 'the name is missing, or does not lead back to the address',
    means: 'An address that the server sends from has no matching reverse DNS.',
    todo: "Ask the address's provider for a PTR record, and give that name the same address.",
  },
  outgoing_tls: {
    severeIf: null,
    means: 'The server sends mail unencrypted.',
    todo: 'Switch on STARTTLS for outgoing mail.',
  },
  sender_failing: {
    means: `DMARC reports show that most mail of one of your own senders, or of one of its DKIM keys, has
      failed within the last week. All of this must be true: the sender passed at least 5 messages
      within 70 days, it now passes at most half as many as usual, and at least 5 messages have failed. On
      one day, the failures must also reach half of its usual volume, such as 50 of 100 messages a day.
      The warning clears when most of a day's mail passes. Neither forged mail nor a new server that has
      never passed opens it.`,
    todo: "Repair the sender's SPF or DKIM, as the warning says.",
  },
  tls_failing: {
    means: `TLS reports of the last week show that 5 % of the sessions failed on two reported days in a row,
      and at least 5 in all. The warning clears after two days below that.`,
    todo: 'Check the certificate, and the MTA-STS or DANE records.',
  },
  reports_stopped: {
    means: `DMARC or TLS reports came on 7 days, and then none came for 4 days, or for twice their longest
      pause. The next report clears the warning.`,
    todo: 'Check the `rua` address in the record, and the DMARC mailbox.',
  },
}
