/**
 * Exim, set up like Debian's but in one file. It accepts mail for the site's users, and only the LOGIN
 * mechanism.
 */
import { awaitPort, type Program, type Programs } from './processes.ts'
import type { Site } from './site.ts'

const userId = 901

/** Includes the libraries that none of the lab's packages installs. */
export const eximPackages = ['exim4-daemon-light', 'libgnutls-dane0', 'libidn12', 'libunbound8']

export class Exim {
  readonly #program: Program
  readonly #site: Site

  constructor(programs: Programs, site: Site) {
    this.#site = site
    site.addUser('Debian-exim', userId)
    site.makeFolder('var/spool/exim4', userId)
    site.write('etc/exim4/exim4.conf', configuration(site))
    site.write('etc/exim4/aliases', '')
    site.writeCertificate('etc/exim4/exim.pem', userId)
    this.#program = programs.prepare({
      name: `exim-${site.host.name}`,
      at: site.host,
      command: site.command('/usr/sbin/exim4', '-bdf', '-q10s'),
    })
  }

  async start(): Promise<void> {
    this.#program.start()
    await awaitPort(this.#site.host, 587)
  }
}

const configuration = ({ domain, hostname }: Site) => `primary_hostname = ${hostname}
domainlist local_domains = ${domain}
disable_ipv6 = true
daemon_smtp_ports = 25 : 465 : 587
tls_on_connect_ports = 465
tls_advertise_hosts = *
tls_certificate = /etc/exim4/exim.pem
host_lookup = *
log_file_path = /var/spool/exim4/%slog
keep_environment =
acl_smtp_mail = mail
acl_smtp_rcpt = rcpt

begin acl
mail:
  deny message = no HELO given before MAIL command
       condition = \${if def:sender_helo_name {no}{yes}}
  accept
rcpt:
  accept authenticated = *
  require verify = sender
  require message = relay not permitted
          domains = +local_domains
  require verify = recipient
  accept

begin routers
remote:
  driver = dnslookup
  domains = ! +local_domains
  transport = remote
  no_more
aliases:
  driver = redirect
  data = \${lookup{$local_part}lsearch{/etc/exim4/aliases}}
local:
  driver = accept
  check_local_user
  transport = maildir
  cannot_route_message = Unknown user

begin transports
remote:
  driver = smtp
maildir:
  driver = appendfile
  directory = $home/Maildir
  maildir_format

begin authenticators
login:
  driver = plaintext
  public_name = LOGIN
  server_prompts = Username:: : Password::
  server_condition = \${if crypteq{$auth2}{\${extract{1}{:}{\${lookup{$auth1}lsearch{/etc/passwd}}}}}}
  server_set_id = $auth1
  server_advertise_condition = \${if def:tls_in_cipher}
`
