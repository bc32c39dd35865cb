/**
 * Real DMARC aggregate reports about a customer's domain, from the mail that causes them to the mailbox.
 *
 *   mail.acme.test ─────┐
 *                       ├─► provider.test ── report ──► reports.test
 *   out1.invoicer.test ─┘   Postfix, Rspamd             Postfix, Dovecot
 *
 * The customer's own server passes by SPF and DKIM. The invoicing service has its own envelope domain, so it
 * passes by DKIM only.
 */
import { existsSync, readdirSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { Dovecot } from '../dovecot.ts'
import type { Lab } from '../lab.ts'
import { until } from '../until.ts'
import { dayMs, Rspamd } from './rspamd.ts'
import { Sender } from './sender.ts'

const messagesPerDay = 20

export async function startReporting(lab: Lab) {
  const customer = await lab.addCustomer('acme')
  const { domain } = customer
  const ownServer = new Sender({
    host: customer.host,
    hostname: customer.hostname,
    envelopeDomain: domain,
    fromDomain: domain,
    selector: 'own',
  })
  const service = await addService(lab, domain)
  const provider = await lab.addCustomer('provider')
  const recipient = provider.addUser('client')
  const rspamd = new Rspamd(lab.programs, provider, join(lab.directory, 'rspamd'))
  const { mailbox, inbox } = await startMailbox(lab)
  await lab.dns.setTexts({ ...ownServer.records, ...service.records, ...rspamd.records })
  await rspamd.start()
  // Fixed now, so that the days stay distinct in a run that passes midnight.
  const todayMs = Math.floor(Date.now() / dayMs) * dayMs

  /** Publishes the DMARC record, and the consent of the address's domain (RFC 7489, section 7.1). */
  async function askForReports(
    address: string,
    policy: 'none' | 'quarantine' | 'reject' = 'none',
  ): Promise<void> {
    await lab.dns.setTexts({
      [`_dmarc.${domain}`]: `v=DMARC1; p=${policy}; rua=mailto:${address}`,
      [`${domain}._report._dmarc.${address.split('@')[1]}`]: 'v=DMARC1',
    })
  }

  /**
   * Both senders send, and the provider reports their mail as that of a whole UTC day: 1 is yesterday.
   * The report's arrival is dated to the end of that day, because a reporter's history is measured by it.
   */
  async function reportDay(daysAgo: number): Promise<void> {
    const beginMs = todayMs - daysAgo * dayMs
    const before = inbox()
    rspamd.setDay(beginMs)
    await Promise.all(
      [ownServer, service].map((sender) => sender.send(messagesPerDay, recipient, provider.hostname)),
    )
    await rspamd.report(beginMs)
    const arrived = () => inbox().find((file) => !before.includes(file))
    await until('the report to reach the mailbox', () => arrived() !== undefined, { withinMs: 30_000 })
    const arrival = new Date(beginMs + dayMs)
    utimesSync(arrived() ?? '', arrival, arrival)
  }

  return { customer, service, mailbox, askForReports, reportDay }
}

async function addService(lab: Lab, fromDomain: string): Promise<Sender> {
  const host = lab.network.addHost({ name: 'invoicer' })
  const [envelopeDomain, hostname] = ['invoicer.test', 'out1.invoicer.test']
  await lab.dns.add({ domain: envelopeDomain, exchanger: hostname, host })
  return new Sender({ host, hostname, envelopeDomain, fromDomain, selector: 'invoicer' })
}

/** The mailbox also receives mail for reports+ANYTHING@reports.test. */
async function startMailbox(lab: Lab) {
  const [user, password] = ['reports', 'read-my-reports']
  const mailHost = await lab.addCustomer('reports')
  const address = mailHost.addUser(user)
  const dovecot = new Dovecot(lab.programs, mailHost, join(lab.directory, 'dovecot-reports'))
  dovecot.setPassword(user, password)
  await dovecot.start()
  const unseen = join(mailHost.home(user), 'Maildir/new')
  const authorityFile = lab.authority.certificateFile
  return {
    mailbox: { address, host: mailHost.hostname, port: 993, user, password, authorityFile },
    /** The files of the messages that no client has seen. */
    inbox: (): string[] => (existsSync(unseen) ? readdirSync(unseen).map((name) => join(unseen, name)) : []),
  }
}
