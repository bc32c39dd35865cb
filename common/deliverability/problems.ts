/** For each code of a check result: who rejects mail because of it, and what to change. */

/**
 * `severe`: large receivers or senders reject mail now. `warning`: some do, or will. `advice`: it is shown,
 * and never opens a warning.
 */
export type Severity = 'severe' | 'warning' | 'advice'
export type Problem = { severity: Severity; impact: string; fix: string }

const problem = <S extends Severity>(severity: S, impact: string, fix: string) => ({ severity, impact, fix })

const withoutSpf =
  'SPF cannot pass, so Gmail and Yahoo reject messages that have no valid DKIM signature, and Outlook.com ' +
  'rejects bulk mail.'
const withoutDkim =
  'Gmail, Yahoo and Outlook.com reject bulk mail without a valid DKIM signature, and forwarded mail ' +
  'fails DMARC.'
const withoutDmarc =
  'Gmail, Yahoo and Outlook.com reject bulk mail from a domain without DMARC, and others can forge its ' +
  'address.'
const repairZone = "Check the zone's name servers, its delegation and its DNSSEC signatures."
const withoutTlsReports = 'Nobody rejects mail for this, but senders cannot report TLS failures to you.'
const publishTlsRpt = 'Publish one TXT record at _smtp._tls, of the form "v=TLSRPTv1; rua=mailto:ADDRESS".'
const withoutPtr = 'Gmail (5.7.25) and many other receivers reject mail from such an address.'

export const problems = {
  partly_ignored: problem(
    'advice',
    'The record works, but may do less than intended.',
    'Correct or remove that part.',
  ),
  lookup_failing: problem(
    'warning',
    'While this lasts, other mail servers cannot use the record, and may defer mail.',
    repairZone,
  ),
  handshake_failing: problem(
    'severe',
    'While this lasts, senders that follow DANE or MTA-STS do not deliver to that host.',
    "Check the host's certificate files, and that it offers TLS 1.2 or later.",
  ),

  dnssec_missing: problem('advice', 'Nobody rejects mail for this, but DANE needs it.', 'Sign the zone.'),
  dnssec_broken: problem(
    'severe',
    'Every server with a validating resolver cannot deliver to this domain, and rejects or defers its mail.',
    'Sign the zone again, or correct the DS record at the registrar.',
  ),

  mx_missing: problem(
    'severe',
    "Senders fall back to the domain's own address, or bounce the mail if it has none.",
    'Publish an MX record for each mail server.',
  ),
  mx_null: problem(
    'severe',
    'All senders bounce mail to this domain, and many receivers reject mail from it.',
    'Replace the null MX with records for the mail servers.',
  ),
  mx_unresolvable: problem(
    'warning',
    'No sender can deliver to that host.',
    'Give the host an A or AAAA record, or remove it from the MX records.',
  ),
  mx_all_unresolvable: problem(
    'severe',
    'No sender can deliver to this domain, and many receivers reject mail from it.',
    'Give the hosts an A or AAAA record, or correct their names in the MX records.',
  ),
  mx_lookup_failing: problem('severe', 'While this lasts, no sender can deliver to this domain.', repairZone),

  spf_missing: problem(
    'severe',
    withoutSpf,
    'Publish one TXT record that starts with v=spf1 and lists every server that sends for the domain.',
  ),
  spf_duplicate: problem('severe', withoutSpf, 'Merge the records into one.'),
  spf_invalid: problem('severe', withoutSpf, 'Correct or remove that term.'),
  spf_too_many_lookups: problem(
    'severe',
    `For a sender that is listed past the limit, ${withoutSpf}`,
    'Remove includes that are no longer used, or replace a and mx with ip4 and ip6.',
  ),
  spf_void_lookups: problem(
    'severe',
    `For a sender that is listed after these terms, ${withoutSpf}`,
    'Remove the terms whose names no longer exist.',
  ),
  spf_broken_term: problem(
    'severe',
    `For a sender that is not listed before that term, ${withoutSpf}`,
    'Remove that term, or have the record that it leads to corrected.',
  ),
  spf_allows_all: problem(
    'warning',
    'Anybody can send as this domain, and spam filters distrust such a record.',
    'End the record with ~all or -all.',
  ),
  spf_fails: problem(
    'severe',
    'Receivers that enforce SPF reject mail from this address. Gmail and Yahoo do unless DKIM passes.',
    'Add the address to the SPF record, or send through a server that is listed in it.',
  ),

  dkim_unsigned: problem('warning', withoutDkim, 'Switch on DKIM signing on the mail server.'),
  dkim_key_missing: problem(
    'severe',
    withoutDkim,
    'Publish the public key of this selector, or sign with a selector that is published.',
  ),
  dkim_bad_signature: problem(
    'severe',
    withoutDkim,
    "Publish the server's signing key. If it is published, something rewrites headers after signing.",
  ),
  dkim_body_changed: problem(
    'severe',
    withoutDkim,
    'Sign after the last step that changes messages, such as a footer, a disclaimer or a virus scanner.',
  ),
  dkim_weak: problem(
    'warning',
    'Gmail and others ignore signatures with SHA-1 or with a key of fewer than 1024 bits.',
    'Sign with rsa-sha256 and a key of 2048 bits.',
  ),
  // After a rotation the old key may be removed at any time. Only a message shows that a key is still needed.
  dkim_key_unusable: problem(
    'advice',
    'Messages that are still signed with this selector fail DKIM.',
    'Publish the key again if the selector is still in use.',
  ),

  dmarc_missing: problem(
    'warning',
    withoutDmarc,
    'Publish a TXT record at _dmarc, starting with "v=DMARC1; p=none".',
  ),
  dmarc_invalid: problem('warning', withoutDmarc, 'Publish exactly one valid record at _dmarc.'),
  dmarc_fails: problem(
    'warning',
    'Gmail, Yahoo and Outlook.com reject bulk mail that fails DMARC.',
    'Sign with a DKIM key of the From domain, or use an envelope sender in that domain.',
  ),
  dmarc_fails_enforced: problem(
    'severe',
    'Every receiver that follows the policy rejects this mail or files it as spam.',
    'Sign with a DKIM key of the From domain, or use an envelope sender in that domain.',
  ),

  mta_sts_missing: problem(
    'advice',
    'Nobody rejects mail for this, but senders may deliver to the domain without verified TLS.',
    'Publish an MTA-STS policy, first with "mode: testing".',
  ),
  mta_sts_invalid: problem(
    'warning',
    'Senders keep the policy that they have cached until it expires, and then apply none.',
    'Serve a valid policy over HTTPS without a redirect, and publish one TXT record at _mta-sts.',
  ),
  mta_sts_unreachable: problem(
    'warning',
    'If this lasts, the policy that senders have cached expires, and they then apply none.',
    'Serve the policy on port 443, with a publicly trusted certificate and its intermediates.',
  ),
  mta_sts_mx_missing: problem(
    'severe',
    'Gmail, Microsoft and other senders that follow MTA-STS do not deliver to that host.',
    'Add the host to the policy, then change the id in the _mta-sts record.',
  ),
  mta_sts_tls: problem(
    'severe',
    'Gmail, Microsoft and other senders that follow MTA-STS do not deliver to that host.',
    "Offer STARTTLS with a publicly trusted certificate for the host's name.",
  ),
  mta_sts_testing_fails: problem(
    'advice',
    'Nobody rejects mail while the mode is testing, but senders will once it is enforce.',
    'Correct this before you enforce the policy.',
  ),

  tls_rpt_missing: problem('advice', withoutTlsReports, publishTlsRpt),
  tls_rpt_invalid: problem('advice', withoutTlsReports, publishTlsRpt),

  dane_missing: problem(
    'advice',
    'Nobody rejects mail for this.',
    'To use DANE, sign the zone of the MX hosts and publish TLSA records for them.',
  ),
  dane_mismatch: problem(
    'severe',
    'Microsoft and other senders that check DANE do not deliver to that host.',
    'Publish a TLSA record for the present certificate. Next time, publish it before you change the key.',
  ),
  dane_certificate: problem(
    'severe',
    'Microsoft and other senders that check DANE do not deliver to that host.',
    "Install a current certificate for the host's name.",
  ),
  dane_no_tls: problem(
    'severe',
    'Microsoft and other senders that check DANE do not deliver to that host.',
    'Offer STARTTLS on that host, or remove its TLSA records.',
  ),
  dane_bogus: problem(
    'severe',
    'Microsoft and other senders that check DANE do not deliver to that host.',
    'Sign the zone again. The answer needs a valid signature even if there is no TLSA record.',
  ),
  dane_lookup_failing: problem(
    'severe',
    'While this lasts, Microsoft and other senders that check DANE do not deliver to that host.',
    'Make the name servers, and any firewall in front of them, answer TLSA queries, even with "no record".',
  ),
  dane_unusable: problem(
    'advice',
    'Nobody rejects mail for this, but senders do not verify the certificate.',
    'Publish a record of the form "3 1 1", with the SHA-256 hash of the public key.',
  ),

  listed: problem(
    'severe',
    'Receivers that use this list reject mail from the address.',
    "Stop the cause, such as a hacked account, then ask for removal on the list's website.",
  ),
  listed_shared: problem(
    'advice',
    "Receivers that use this list may reject some messages. The provider's customers share the address.",
    'Only the provider can have it removed.',
  ),
  blocklist_unusable: problem(
    'advice',
    'A listing on this list would go unnoticed.',
    "Check the list's terms of use, its key and the probes' DNS resolver.",
  ),

  reverse_dns_missing: problem(
    'severe',
    withoutPtr,
    "Ask the owner of the address for a PTR record with the server's name.",
  ),
  reverse_dns_mismatch: problem(
    'severe',
    withoutPtr,
    'Make the name in the PTR record resolve to the same address.',
  ),
  tls_missing: problem(
    'warning',
    'Gmail requires TLS from all senders.',
    'Switch on STARTTLS for outgoing mail, in Postfix with "smtp_tls_security_level = may".',
  ),
  null_sender: problem(
    'advice',
    'Normal mail of the domain may be treated differently, so this says nothing about it.',
    "Enter a mailbox for bounces in the responder's installation steps (--envelope-from), and rerun them.",
  ),
} satisfies Record<string, Problem>

export type ProblemCode = keyof typeof problems

/** Undefined for unknown codes, such as those of a newer version. */
export const problemOf = (code: string | undefined): Problem | undefined =>
  code !== undefined && Object.hasOwn(problems, code) ? problems[code as ProblemCode] : undefined

/** The check could not tell, for a reason that other mail servers would run into as well. */
export const countsIfLasting = ({ status, code }: { status: string; code?: string | undefined }): boolean =>
  status === 'unknown' && (problemOf(code)?.severity ?? 'advice') !== 'advice'
