/** 1,000 domains of 20 customers, each forwarded to the one mailbox and tested from three locations. */
import assert from 'node:assert/strict'
import type { Incident, Monitor } from './api.ts'
import { useLab, useMailscout } from './current.ts'
import { addForwardMailbox } from './forward-mailbox.ts'
import { operatorPhone } from './mailscout.ts'
import { mustRunInside } from './processes.ts'
import { until } from './until.ts'

export const monitorCount = 1000
const customerCount = 20
/** Twice as often as Quick tests from three locations, with its other defaults. */
export const periodS = 600

export async function startManyForwards() {
  const lab = useLab()
  const mailbox = await addForwardMailbox(lab)
  const server = await lab.addCustomer('hosting')
  const domains = Array.from(
    { length: monitorCount },
    (_, at) => `domain${at}.customer${at % customerCount}.test`,
  )
  await lab.dns.add(...domains.map((domain) => ({ domain, exchanger: server.hostname, host: server.host })))
  const { api } = await useMailscout()
  await mailbox.setUp(api)

  const requests = Array.from({ length: customerCount }, (_, number) => ({
    external_id: `customer${number}`,
    name: `Customer ${number}`,
    service_level: 'lab',
    contacts: [
      {
        external_id: 'admin',
        name: 'Admin',
        methods: [{ kind: 'sms', address: `+614000200${10 + number}` }],
      },
    ],
  }))
  const onboard = (number: number, own: readonly string[]) =>
    api.post<{ monitors: { id: string; forward_address: string }[] }>('/v1/customers/onboard', {
      ...requests[number],
      monitors: own.map((domain) => ({
        external_id: domain,
        name: domain,
        kind: 'forward',
        target: { address: `scout@${domain}` },
        follow_up: true,
        period_s: periodS,
      })),
    })
  const aliases = []
  for (const number of requests.keys()) {
    const { monitors } = await onboard(number, [domains[number] ?? ''])
    aliases.push(`{/^scout@.*\\.customer${number}\\.test$$/ ${monitors[0]?.forward_address}}`)
  }
  // The lab's policy script and TLS would take more CPU than Mailscout.
  await mustRunInside(server.host, [
    'postconf',
    'smtpd_recipient_restrictions=',
    'smtpd_tls_security_level=none',
    'smtp_tls_security_level=none',
  ])
  await mustRunInside(server.host, [
    'postconf',
    'virtual_alias_domains=regexp:{{/\\.customer[0-9]+\\.test$$/ yes}}',
    `virtual_alias_maps=regexp:{${aliases.join(',')}}`,
    // Postfix's defaults.
    ...['queue_run_delay=300s', 'minimal_backoff_time=300s', 'maximal_backoff_time=4000s'],
  ])
  await mustRunInside(server.host, ['postfix', 'reload'])
  for (const number of requests.keys()) {
    const own = domains.filter((_, at) => at % customerCount === number)
    const { monitors } = await onboard(number, own)
    // The first one was tested before its alias existed.
    await api.post(`/v1/monitors/${monitors[0]?.id}/test`, {})
    // Each is tested at once, and 3,000 messages together would overload this machine.
    const isUp = async () =>
      Number(
        await lab.database.query("select count(*) from monitor_states where decision = 'up'", 'mailscout'),
      ) >=
      number * own.length
    await until('the customer before this one to be up', isUp, { withinMs: 600_000, everyMs: 2000 })
  }

  const monitors = () => api.all<Monitor>('/v1/monitors')
  const awaitUp = () =>
    until(
      'all monitors to be up',
      async () => (await monitors()).filter(({ decision }) => decision === 'up').length === monitorCount,
      { withinMs: 15 * 60_000, everyMs: 15_000 },
    )
  await awaitUp()
  const textsTo = (phone: string) => lab.sms.received(phone).map(({ text }) => text)
  const toCustomers = () =>
    requests.flatMap(({ contacts }) => textsTo(contacts[0]?.methods[0]?.address ?? ''))
  return {
    api,
    mailbox,
    server,
    awaitUp,
    toOperator: () => textsTo(operatorPhone),
    toCustomers,
    /** The number of stored results with each outcome. */
    async outcomes(): Promise<Record<string, number>> {
      const rows = await lab.database.query('select outcome, count(*) from results group by 1', 'mailscout')
      return Object.fromEntries(
        rows
          .trim()
          .split('\n')
          .map((row) => row.split('|'))
          .map(([outcome, count]) => [outcome, Number(count)]),
      )
    },
    async assertNoDown(): Promise<void> {
      const downs = (await api.all<Incident>('/v1/incidents')).filter(({ kind }) => kind === 'down')
      assert.deepEqual(
        [downs.map(({ cause }) => cause.text), toCustomers().filter((text) => /DOWN/.test(text))],
        [[], []],
      )
    },
  }
}
