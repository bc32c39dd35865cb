/**
 * Submission, IMAP and POP3 on one mail host, with STARTTLS, and a separate address and name for each kind of
 * failure. Postfix and Dovecot are real, and the failures are caused by their settings or by the network.
 */
import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Dovecot } from './dovecot.ts'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import { awaitPort, mustRunInside } from './processes.ts'

/**
 * `cut`: unreachable from one region · `tarpit`: always greets late · `accounts`: healthy, but its mailboxes
 * are not · `neighbour`: always up, though its second certificate expires, and counts as another mail system.
 */
export const troubles = [
  'stopped',
  'hanging',
  'expired',
  'misnamed',
  'plain',
  'cut',
  'tarpit',
  'accounts',
  'neighbour',
] as const
export type Trouble = (typeof troubles)[number]
export const ports = { smtp: 587, imap: 143, pop3: 110 } as const
export type Service = keyof typeof ports
export const services = Object.keys(ports) as Service[]

/**
 * `locked`: the password is changed · `full`: the mailbox is full · `late`: logins are always delayed ·
 * `unsteady`: a case changes its password.
 */
const accounts = ['locked', 'full', 'late', 'unsteady'] as const
export type Account = (typeof accounts)[number]
export const password = 'ask-how-you-are'
export const changedPassword = 'ask-me-something-else'
/** The number and size of the messages in the full mailbox. */
const mails = 4
const mailBytes = 25_000

type Site = { address: string; hostname: string; certificateFile: string }
/** What is wrong with a site during its failure. */
type Fault = { rsaFile?: string; certificateFile?: string; withoutTls?: true; stopped?: true }

export class MailServices {
  readonly mailHost: MailHost
  readonly #lab: Lab
  readonly #directory: string
  /** Serves the sites without logins, and is reloaded to make them fail. */
  readonly #dovecot: Dovecot
  /** Serves `accounts`, and Postfix's logins. It is never reloaded, which would break logins under way. */
  readonly #accounts: Dovecot
  readonly #sites: Readonly<Record<Trouble, Site>>

  private constructor(lab: Lab, mailHost: MailHost, sites: readonly Site[]) {
    this.#lab = lab
    this.mailHost = mailHost
    this.#directory = join(lab.directory, 'accounts-dovecot')
    this.#dovecot = new Dovecot(lab.programs, mailHost, join(lab.directory, 'services-dovecot'))
    this.#accounts = new Dovecot(lab.programs, mailHost, this.#directory, 'accounts')
    this.#sites = Object.fromEntries(troubles.map((trouble, at) => [trouble, sites[at]])) as Record<
      Trouble,
      Site
    >
  }

  /** All start healthy, but the tarpit delays each greeting by `holdMs`, and the late account each login. */
  static async start(lab: Lab, holdMs: number): Promise<MailServices> {
    const mailHost = await lab.addCustomer('services')
    const sites = troubles.map((name, at): Site => {
      const hostname = name === 'neighbour' ? 'mail.neighbour.test' : `${name}.${mailHost.domain}`
      const address = lab.network.addAddress(mailHost.host, 10 + at)
      return { hostname, address, certificateFile: lab.authority.issue(hostname) }
    })
    const addressOf = ({ hostname, address }: Site) =>
      hostname.startsWith('tarpit') ? mailHost.host.otherAddress : address
    await lab.dns.add(
      ...sites.map((site) => ({
        domain: site.hostname,
        exchanger: site.hostname,
        host: { address: addressOf(site) },
      })),
    )
    const started = new MailServices(lab, mailHost, sites)
    for (const user of accounts) {
      mailHost.addUser(user)
      started.#accounts.setPassword(user, password)
    }
    writeFileSync(
      started.#afterLogin,
      `#!/bin/sh\n[ "$USER" = late ] && sleep ${holdMs / 1000}\nexec "$@"\n`,
      {
        mode: 0o755,
      },
    )
    await started.#accounts.configure(
      loginSettings(started.#afterLogin) + listeners([started.#sites.accounts]),
    )
    await started.#accounts.start()
    const socket = join(started.#directory, 'run/auth-for-postfix')
    const login = ['smtpd_sasl_type=dovecot', `smtpd_sasl_path=${socket}`, 'smtpd_sasl_auth_enable=yes']
    await mustRunInside(mailHost.host, ['postconf', ...login])
    await started.#configure({})
    await started.#dovecot.start()
    await Promise.all(services.map((service) => started.#startTarpit(ports[service], holdMs)))
    return started
  }

  hostname(trouble: Trouble): string {
    return this.#sites[trouble].hostname
  }

  /** Starts every failure. */
  async fall(): Promise<void> {
    const { authority, network } = this.#lab
    const { expired, hanging, cut, neighbour } = this.#sites
    for (const service of services) network.faults.dropLonger(60, hanging, ports[service])
    network.faults.cut(this.#lab.host('eu'), cut)
    this.#accounts.setPassword('locked', changedPassword)
    this.mailHost.refuse('452 4.2.2 Mailbox full', 'full')
    for (let i = 0; i < mails; i++)
      this.mailHost.writeFor(
        'full',
        `Maildir/new/${i}.mail`,
        `Subject: ${i}\n\n${'x'.repeat(mailBytes)}\n`,
        0o600,
      )
    await this.#configure({
      stopped: { stopped: true },
      expired: { certificateFile: authority.issue(expired.hostname, { days: -1 }) },
      misnamed: { certificateFile: this.mailHost.certificateFile },
      neighbour: { rsaFile: authority.issue(neighbour.hostname, { days: -1, isRsa: true }) },
      plain: { withoutTls: true },
    })
  }

  setPassword(user: Account, text: string): void {
    this.#accounts.setPassword(user, text)
  }

  /** Ends every failure. The changed password stays. */
  async recover(): Promise<void> {
    this.#lab.network.faults.heal()
    this.mailHost.accept('full')
    for (const folder of ['new', 'cur']) {
      const path = join(this.mailHost.home('full'), 'Maildir', folder)
      for (const file of readdirSync(path)) rmSync(join(path, file))
    }
    await this.#configure({})
  }

  async #configure(faults: Partial<Record<Trouble, Fault>>): Promise<void> {
    const sites = troubles.map((trouble) => ({ ...this.#sites[trouble], ...faults[trouble] }))
    const withoutLogins = sites.filter(({ address }) => address !== this.#sites.accounts.address)
    await Promise.all([this.#configurePostfix(sites), this.#dovecot.configure(listeners(withoutLogins))])
  }

  /** The program that Dovecot runs between a login and its response. */
  get #afterLogin(): string {
    return join(this.#directory, 'after-login.sh')
  }

  async #configurePostfix(sites: readonly (Site & Fault)[]): Promise<void> {
    const { host } = this.mailHost
    for (const { address, certificateFile, rsaFile, withoutTls, stopped } of sites) {
      const name = `${address}:${ports.smtp}`
      const level = withoutTls ? 'none' : 'may'
      const files = [certificateFile, rsaFile ?? []].flat().join(',')
      const options = `-o smtpd_tls_chain_files=${files} -o smtpd_tls_security_level=${level}`
      const change = stopped
        ? ['-MX', `${name}/inet`]
        : ['-M', `${name}/inet=${name} inet n - n - - smtpd ${options}`]
      await mustRunInside(host, ['postconf', ...change])
    }
    await mustRunInside(host, ['postfix', 'reload'])
  }

  /** Starts a delaying relay between the tarpit's address and the real servers. */
  async #startTarpit(port: number, holdMs: number): Promise<void> {
    const { host } = this.mailHost
    const script = join(import.meta.dirname, 'inside/relay.ts')
    const ends = [`${host.otherAddress}:${port}`, `${this.#sites.tarpit.address}:${port}`]
    const command = [process.execPath, script, ...ends, String(holdMs)]
    await this.#lab.programs.start({ name: `tarpit-${port}`, at: host, command }).awaitLog(/relaying to/)
    await awaitPort(host, port)
  }
}

function listeners(sites: readonly (Site & Fault)[]): string {
  const listening = sites.filter(({ stopped }) => !stopped).map(({ address }) => address)
  // One process for many connections, because many monitors connect at once.
  const listener = (service: 'imap' | 'pop3') => `service ${service}-login {
  service_count = 0
  inet_listener ${service} {
    address = ${listening.join(' ')}
    port = ${ports[service]}
  }
  inet_listener ${service}s {
    port = 0
  }
}
`
  const site = ({ address, certificateFile, rsaFile, withoutTls }: Site & Fault) => `local ${address} {
  ssl = ${withoutTls ? 'no' : 'yes'}
  ssl_cert = <${certificateFile}
  ssl_key = <${certificateFile}
${rsaFile ? `  ssl_alt_cert = <${rsaFile}\n  ssl_alt_key = <${rsaFile}` : ''}
}
`
  return `protocols = imap pop3
# A reload lets open sessions end.
shutdown_clients = no
${listener('imap')}${listener('pop3')}${sites.map(site).join('')}`
}

const loginSettings = (afterLogin: string): string => `mail_plugins = quota
protocol imap {
  mail_plugins = quota imap_quota
}
plugin {
  quota = count:Mailbox
  quota_vsizes = yes
  quota_rule = *:bytes=${mails * mailBytes}
}
service after-login {
  executable = script-login ${afterLogin}
  unix_listener after-login {
  }
}
service imap {
  executable = imap after-login
}
service pop3 {
  executable = pop3 after-login
}
service auth {
  unix_listener auth-for-postfix {
    mode = 0666
  }
}
`
