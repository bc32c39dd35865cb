/** One mail system for each way to forward a test address. */
import { readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import type { Rule } from '../../../support/servers/forwarding-rule.ts'
import { Exim, eximPackages } from './exim.ts'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import { awaitPort, mustRunInside } from './processes.ts'
import { Site } from './site.ts'
import { unpack } from './unpack.ts'

/** `forwardTo(undefined)` removes the forward. */
export type Forwarder = { address: string; forwardTo(to: string | undefined): void | Promise<void> }

export async function startForwarders(lab: Lab) {
  const unpacked = join(lab.directory, 'unpacked')
  unpack([...eximPackages, 'postsrsd'], unpacked)
  const hosted = await lab.addCustomer('hosted')
  const source = readFileSync(
    join(import.meta.dirname, '../../../support/servers/forwarding-rule.ts'),
    'utf8',
  )
  const program = join(lab.directory, 'forwarding-rule.mjs')
  writeFileSync(program, stripTypeScriptTypes(source))
  const byRule = (action: Rule['action']) => standIn(hosted, `${lab.userNode} ${program}`, action)
  return {
    alias: await aliasWithSrs(lab, unpacked),
    sieve: sieve(lab, await lab.addCustomer('sieve')),
    exim: await exim(lab, unpacked),
    redirect: byRule('redirect'),
    forward: byRule('forward'),
    attach: byRule('attach'),
    gmail: byRule('gmail'),
  }
}

async function aliasWithSrs(lab: Lab, unpacked: string): Promise<Forwarder & { server: MailHost }> {
  const server = await lab.addCustomer('srs')
  const { host, domain } = server
  const secret = join(lab.directory, 'srs.secret')
  writeFileSync(secret, 'a secret of this lab alone\n')
  const command = [
    join(unpacked, 'usr/sbin/postsrsd'),
    '-4',
    `-d${domain}`,
    `-s${secret}`,
    '-f10001',
    '-r10002',
  ]
  lab.programs.start({ name: 'postsrsd', at: host, command })
  await awaitPort(host, 10_001)
  const address = `scout@${domain}`
  return {
    address,
    server,
    async forwardTo(to) {
      await mustRunInside(host, [
        'postconf',
        `virtual_alias_maps=${to === undefined ? '' : `inline:{${address}=${to}}`}`,
        'sender_canonical_maps=tcp:127.0.0.1:10001',
        'sender_canonical_classes=envelope_sender',
        'recipient_canonical_maps=tcp:127.0.0.1:10002',
      ])
      await mustRunInside(host, ['postfix', 'reload'])
    },
  }
}

function sieve(lab: Lab, server: MailHost): Forwarder {
  const address = server.addUser('scout')
  const settings = join(lab.directory, 'sieve.conf')
  writeFileSync(
    settings,
    `mail_location = maildir:~/Maildir
mail_plugins = sieve
postmaster_address = postmaster@${server.domain}
log_path = /dev/null
ssl = no
stats_writer_socket_path =
`,
  )
  server.setForward('scout', `"|/usr/lib/dovecot/dovecot-lda -c ${settings} -f $SENDER -a ${address}"`)
  return {
    address,
    forwardTo: (to) =>
      void server.writeFor('scout', '.dovecot.sieve', to ? `redirect "${to}";` : 'keep;', 0o644),
  }
}

async function exim(lab: Lab, packages: string): Promise<Forwarder> {
  const [domain, hostname] = ['exim.test', 'mail.exim.test']
  const host = lab.network.addHost({ name: 'exim' })
  const certificateFile = lab.authority.issue(hostname)
  const site = new Site({
    host,
    domain,
    hostname,
    certificateFile,
    directory: join(lab.directory, 'exim'),
    packages,
  })
  await lab.dns.add({ domain, exchanger: hostname, host })
  await new Exim(lab.programs, site).start()
  return {
    address: `scout@${domain}`,
    forwardTo: (to) => site.write('etc/exim4/aliases', to ? `scout: ${to}\n` : ''),
  }
}

function standIn(server: MailHost, command: string, action: Rule['action']) {
  const address = server.addUser(action)
  return {
    address,
    server,
    forwardTo(to: string | undefined, more: Partial<Rule> = { isConfirmed: true }): void {
      const file = server.writeFor(
        action,
        'rule.json',
        JSON.stringify({ action, mailbox: address, to, ...more }),
        0o644,
      )
      server.setForward(action, to && `"|${command} ${file}"`)
    },
  }
}
