/** Who is blamed when a real Postfix bounces a forward: its smart host refuses it, or our mailbox does. */
import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import { addForwardMailbox, type ForwardMailbox } from '../lab/forward-mailbox.ts'
import type { MailHost } from '../lab/mail-host.ts'
import type { Mailscout } from '../lab/mailscout.ts'
import { mustRunInside } from '../lab/processes.ts'
import type { Watched } from '../lab/watched.ts'

const lab = useLab()
const withinMs = 150_000
const names = ['unrelayed', 'blocked', 'listed', 'nameless'] as const
type Name = (typeof names)[number]

async function configure({ host }: MailHost, setting: string): Promise<void> {
  await mustRunInside(host, ['postconf', setting])
  await mustRunInside(host, ['postfix', 'reload'])
}

describe('a bounced forward', { concurrency: true }, () => {
  const servers = new Map<Name, MailHost>()
  const monitors = new Map<Name, Watched>()
  const serverOf = (name: Name) => servers.get(name) ?? assert.fail(name)
  const monitorOf = (name: Name) => monitors.get(name) ?? assert.fail(name)
  let mailscout: Mailscout
  let mailbox: ForwardMailbox

  function refuse(at: MailHost, responses: [Name, string][]): Promise<void> {
    const rules = responses.map(([name, response]) => `{${serverOf(name).host.address} = ${response}}`)
    return configure(at, `smtpd_client_restrictions=check_client_access inline:{${rules.join()}}`)
  }

  before(async () => {
    mailbox = await addForwardMailbox(lab)
    const smartHost = await lab.addCustomer('smart')
    for (const name of names) servers.set(name, await lab.addCustomer(name))
    mailscout = await useMailscout()
    await mailbox.setUp(mailscout.api)
    for (const [name, server] of servers) {
      const watched = await mailscout.watchForward(name, server.addUser('scout', '"|exit 75"'))
      server.setForward('scout', (await watched.monitor()).forward_address ?? '')
      monitors.set(name, watched)
    }
    await Promise.all(names.map((name) => monitorOf(name).awaitUp(withinMs)))

    await refuse(smartHost, [['blocked', '550 5.7.708 Access denied, traffic not accepted from this IP']])
    await refuse(mailbox.server, [
      ['listed', '554 5.7.1 Service unavailable; blocked using zen.spamhaus.org'],
      ['nameless', '550 5.7.25 cannot find your reverse hostname'],
    ])
    // Only for the forwards, so that the bounces still reach the probes.
    const route = `transport_maps=inline:{${mailbox.server.domain}=smtp:[${smartHost.hostname}]}`
    for (const name of ['unrelayed', 'blocked'] as const) await configure(serverOf(name), route)
  })

  for (const [name, expected] of [
    ['unrelayed', /^DOWN .*outgoing mail bounced, relaying denied/],
    ['blocked', /^DOWN .*outgoing mail bounced: "550 5\.7\.708/],
  ] as const)
    test(`is an outgoing outage if the smart host refuses it: ${name}`, async (t) => {
      const [{ text = '' } = {}] = await monitorOf(name).awaitSms(1, withinMs)
      t.diagnostic(text)
      assert.match(text, expected)
    })

  for (const [name, response] of [
    ['listed', /spamhaus/],
    ['nameless', /reverse hostname/],
  ] as const)
    test(`is a severe warning, and no outage, if our mailbox rejects the server: ${name}`, async (t) => {
      const watched = monitorOf(name)
      const [{ text = '' } = {}] = await watched.awaitSms(1, withinMs)
      t.diagnostic(text)
      assert.match(text, /^WARNING .*sending server is rejected/)
      const path = `/v1/findings?state=open&kind=forward_refused&monitor_id=${watched.id}`
      const [warning] = await mailscout.api.list<{ text: string }>(path)
      assert.match(warning?.text ?? '', response)
      assert.ok((await watched.incidents()).every(({ kind }) => kind !== 'down'))
      assert.equal(await mailbox.problem(mailscout.api), null)
    })
})
