/**
 * Mail servers other than Postfix and Dovecot, on two hosts:
 *
 *   exim.test        Exim, which delivers into the Maildirs of Courier
 *   opensmtpd.test   OpenSMTPD, which delivers over LMTP to Cyrus
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { Runner } from './courier.ts'
import { Cyrus } from './cyrus.ts'
import { Exim, eximPackages } from './exim.ts'
import type { Lab } from './lab.ts'
import { OpenSmtpd } from './open-smtpd.ts'
import { Site } from './site.ts'
import { unpack } from './unpack.ts'

/** Includes the libraries that none of the lab's packages installs. */
const packages = [
  ...eximPackages,
  ...['opensmtpd', 'libevent-2.1-7'],
  ...['cyrus-common', 'cyrus-imapd', 'cyrus-pop3d', 'libical3', 'libpcre3', 'libsqlite3-0', 'libxapian30'],
  ...['sasl2-bin', 'libsasl2-modules'],
  ...['courier-base', 'courier-imap', 'courier-pop', 'libcourier-unicode4'],
  ...['gamin', 'libgamin0', 'libglib2.0-0'],
  ...['courier-authdaemon', 'courier-authlib', 'libltdl7'],
]

/** `imap` and `pop3` get test messages, which are read with that protocol. */
const users = ['scout', 'imap', 'pop3'] as const
const firstUserId = 47_001
/** With characters that IMAP has to quote. */
export const password = 'ask"how\\you-are'

export type Domain = 'exim.test' | 'opensmtpd.test'
export const hostnameOf = (domain: Domain): string => `mail.${domain}`

export class OtherServers {
  readonly runner: Runner

  private constructor(runner: Runner) {
    this.runner = runner
  }

  static async start(lab: Lab): Promise<OtherServers> {
    const unpacked = join(lab.directory, 'unpacked')
    unpack(packages, unpacked)
    const hash = execFileSync('openssl', ['passwd', '-6', '-stdin'], {
      input: password,
      encoding: 'utf8',
    }).trim()
    const makeSite = (domain: Domain): Site => {
      const name = domain.replace('.test', '')
      lab.network.addHost({ name })
      const site = new Site({
        host: lab.host(name),
        domain,
        hostname: hostnameOf(domain),
        certificateFile: lab.authority.issue(hostnameOf(domain)),
        directory: join(lab.directory, name),
        packages: unpacked,
      })
      for (const [at, user] of users.entries()) {
        site.addUser(user, firstUserId + at, hash)
        for (const folder of ['', '/cur', '/new', '/tmp'])
          site.makeFolder(`home/${user}/Maildir${folder}`, firstUserId + at)
      }
      return site
    }
    const first = makeSite('exim.test')
    const second = makeSite('opensmtpd.test')
    await lab.dns.add(
      ...[first, second].map(({ domain, hostname, host }) => ({ domain, exchanger: hostname, host })),
    )
    const cyrus = new Cyrus(lab.programs, second)
    for (const user of users) await cyrus.setPassword(user, password)
    const runner = new Runner(lab.programs, first)
    await Promise.all([
      new Exim(lab.programs, first).start(),
      runner.start(),
      cyrus.start(),
      new OpenSmtpd(lab.programs, second, Cyrus.lmtpSocket).start(),
    ])
    return new OtherServers(runner)
  }
}
