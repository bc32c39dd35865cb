/**
 * OpenSMTPD, which delivers mail for the site's users to an IMAP server over LMTP. Debian 12's build offers
 * STARTTLS but fails every handshake with OpenSSL 3, so it cannot accept logins.
 */
import { awaitPort, type Program, type Programs } from './processes.ts'
import type { Site } from './site.ts'

export class OpenSmtpd {
  readonly #program: Program
  readonly #site: Site

  constructor(programs: Programs, site: Site, lmtpSocket: string) {
    this.#site = site
    site.addUser('opensmtpd', 902)
    site.addUser('opensmtpq', 903)
    site.makeFolder('var/lib/opensmtpd/empty', 0)
    site.write('etc/smtpd.conf', configuration(site, lmtpSocket))
    site.writeCertificate('etc/smtpd.pem', 0)
    this.#program = programs.prepare({
      name: `opensmtpd-${site.host.name}`,
      at: site.host,
      command: site.command('/usr/sbin/smtpd', '-d'),
    })
  }

  async start(): Promise<void> {
    this.#program.start()
    await awaitPort(this.#site.host, 587)
  }
}

const configuration = (
  { domain, hostname }: Site,
  lmtpSocket: string,
) => `pki ${hostname} cert "/etc/smtpd.pem"
pki ${hostname} key "/etc/smtpd.pem"
listen on eth0 port 25 hostname ${hostname} tls pki ${hostname}
listen on eth0 port 587 hostname ${hostname}
action "deliver" lmtp "${lmtpSocket}" rcpt-to
match from any for domain "${domain}" action "deliver"
`
