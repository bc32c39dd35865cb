/**
 * Cyrus IMAP and POP3, which accept a password only over TLS and create a mailbox on the first message or
 * login.
 */
import { awaitPort, mustRunInside, type Program, type Programs } from './processes.ts'
import type { Site } from './site.ts'

const userId = 904

export class Cyrus {
  /** The socket on which it accepts mail by LMTP. */
  static readonly lmtpSocket = '/run/cyrus/lmtp'
  readonly #program: Program
  readonly #site: Site

  constructor(programs: Programs, site: Site) {
    this.#site = site
    site.addUser('cyrus', userId)
    for (const folder of ['var/lib/cyrus', 'var/spool/cyrus', 'run/cyrus']) site.makeFolder(folder, userId)
    site.write('etc/imapd.conf', settings(site))
    site.write('etc/cyrus.conf', services)
    site.writeCertificate('etc/cyrus.pem', userId)
    this.#program = programs.prepare({
      name: `cyrus-${site.host.name}`,
      at: site.host,
      command: site.command('/usr/sbin/cyrmaster'),
    })
  }

  async setPassword(user: string, password: string): Promise<void> {
    const { host, hostname } = this.#site
    const save = ['/usr/sbin/saslpasswd2', '-p', '-c', '-u', hostname, '-f', '/var/lib/cyrus/sasldb2', user]
    const asCyrus = ['setpriv', '--reuid=cyrus', '--regid=cyrus', '--clear-groups', '--']
    await mustRunInside(host, this.#site.command(...asCyrus, ...save), { input: password })
  }

  async start(): Promise<void> {
    this.#program.start()
    await awaitPort(this.#site.host, 143)
  }
}

const settings = ({ hostname }: Site) => `configdirectory: /var/lib/cyrus
partition-default: /var/spool/cyrus
defaultpartition: default
servername: ${hostname}
autocreate_quota: 0
autocreate_post: yes
lmtpsocket: ${Cyrus.lmtpSocket}
allowplaintext: no
sasl_mech_list: PLAIN
sasl_pwcheck_method: auxprop
sasl_auxprop_plugin: sasldb
sasl_sasldb_path: /var/lib/cyrus/sasldb2
tls_server_cert: /etc/cyrus.pem
tls_server_key: /etc/cyrus.pem
`

const services = `START {
  recover cmd="ctl_cyrusdb -r"
}
SERVICES {
  imap cmd="imapd" listen="143" proto="tcp4"
  imaps cmd="imapd -s" listen="993" proto="tcp4"
  pop3 cmd="pop3d" listen="110" proto="tcp4"
  pop3s cmd="pop3d -s" listen="995" proto="tcp4"
  lmtp cmd="lmtpd" listen="${Cyrus.lmtpSocket}"
}
EVENTS {
  checkpoint cmd="ctl_cyrusdb -c" period=30
}
`
