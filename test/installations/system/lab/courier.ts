/** Courier IMAP and POP3 with the settings of Debian's packages, for the site's users and their Maildirs. */
import { awaitPort, type Program, type Programs } from './processes.ts'
import type { Site } from './site.ts'

const userId = 905
const folder = '/usr/lib/courier/courier'
const imap = `${folder}/imaplogin /usr/bin/imapd Maildir`
const pop3 = `${folder}/courierpop3login ${folder}/courierpop3d Maildir`
/** As `init.d` would start them, but in the foreground. */
const listeners = [
  { port: 143, settings: 'imapd', server: imap },
  { port: 993, settings: 'imapd', server: `$COURIERTLS -server -tcpd -user=courier ${imap}` },
  { port: 110, settings: 'pop3d', server: pop3 },
  { port: 995, settings: 'pop3d', server: `$COURIERTLS -server -tcpd -user=courier ${pop3}` },
]

export class Runner {
  /** Verifies the passwords. */
  readonly authdaemon: Program
  readonly #site: Site
  readonly #listeners: Program[]

  constructor(programs: Programs, site: Site) {
    this.#site = site
    site.addUser('courier', userId)
    for (const folder of ['run/courier/authdaemon', 'var/lib/courier']) site.makeFolder(folder, userId)
    for (const name of ['imapd', 'pop3d']) site.writeCertificate(`etc/courier/${name}.pem`, userId)
    // Half of the servers run as root. If one of those made the file, the others could not do TLS.
    for (const name of ['imap', 'pop3']) site.write(`var/lib/courier/courierssl${name}cache`, '', userId)
    const prepare = (name: string, script: string) =>
      programs.prepare({
        name: `courier-${name}-${site.host.name}`,
        at: site.host,
        command: site.command('/bin/sh', '-c', `set -a; ${script}`),
      })
    const daemon = '/usr/lib/courier/courier-authlib/authdaemond'
    this.authdaemon = prepare('auth', `. /etc/courier/authdaemonrc; exec ${daemon}`)
    this.#listeners = listeners.map(({ port, settings, server }) => {
      const read = `. /etc/courier/${settings}; . /etc/courier/${settings}-ssl`
      const how = port > 900 ? 'IMAP_TLS=1 POP3_TLS=1' : 'IMAP_STARTTLS=YES POP3_STARTTLS=YES'
      const limits = '-maxprocs=$MAXDAEMONS -maxperip=$MAXPERIP'
      return prepare(String(port), `${read}; ${how}; exec couriertcpd ${limits} $TCPDOPTS ${port} ${server}`)
    })
  }

  async start(): Promise<void> {
    this.authdaemon.start()
    for (const listener of this.#listeners) listener.start()
    await Promise.all(listeners.map(({ port }) => awaitPort(this.#site.host, port)))
  }
}
