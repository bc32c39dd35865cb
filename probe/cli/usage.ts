/** The help of `mailscout check`, and the error for a call that cannot be run. */

/** Its message must never quote anything that could be a password. */
export class UsageError extends Error {}

export const passwordAdvice =
  'A password on the command line is visible to other users. Set MAILSCOUT_CHECK_PASSWORD, or leave it out ' +
  'to be prompted.'

export const help = `mailscout check TARGET [OPTIONS]: checks a mail domain or one service, once

Targets:

  example.com, me@example.com    checks the domain's mail servers, without a login, and its DNS records
  SCHEME://[USER@]HOST[:PORT]    one service: smtp, smtps, submission, imap, imaps, pop3 or pop3s
  HOST:PORT                      one service on a standard port

A service takes a monitor's target options in the query, as in 'imap://host:143?tls=none':

  tls                            implicit, starttls or none; for SMTP also opportunistic or required
  verify_tls                     false accepts any certificate, and allows a login without TLS
  ca                             a PEM file with a private CA to trust besides the public ones
  legacy_tls                     true also accepts TLS 1.0 and 1.1, and short keys
  address                        SMTP: a recipient that the server must accept; no mail is sent
  folder                         IMAP: the folder to open (default: INBOX)
  messages.warn, messages.fail   IMAP, POP3: thresholds; for IMAP also oldest_s.… and quota_percent.…

Options:

  --json                         prints the report as JSON
  --timeout SECONDS              CRITICAL if a service takes longer (default: 10)
  --slow SECONDS                 WARNING if a service takes longer (default: 2)
  --from ADDRESS                 the envelope sender (default: mailscout@ this host)
  --helo NAME                    the name for EHLO (default: this host's full name, or else its address)
  --one-certificate              does not connect again to look for a second certificate (RSA or ECDSA)

Options for a domain. The first three may be repeated:

  --dkim SELECTOR                also checks this DKIM key
  --ip ADDRESS                   an address that sends the domain's mail, to look up in the blocklists
  --blocklist ZONE[=CODES]       a blocklist to ask, if its terms of use allow it (default: none)
  --services-only                leaves out SPF, DMARC and the other deliverability checks

Settings (environment variables):

  MAILSCOUT_CHECK_PASSWORD       the password of USER (default: prompt)
  MAILSCOUT_DNS                  IP addresses of name servers (default: the system's)

Exit status: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN or a usage error`
