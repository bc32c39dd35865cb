/** From a registry's responses to warnings and the domain's page. */

import type { ServerResponse } from 'node:http'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { teamId } from '../../../../coordinator/core/access/team.ts'
import { findNextWaiting } from '../../../../coordinator/features/registrations/store/look-ups.ts'
import { startTeam } from '../../../support/alerting/team.ts'
import { type Json, startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { checkedDomain, mx } from '../../../support/samples/checked-domain.ts'
import { rdapServerOfTest, registryScene } from '../../../support/samples/registry-scene.ts'
import type { WatchedMonitor } from '../../../support/samples/watched-monitor.ts'
import { makeCertificate } from '../../../support/servers/certificate.ts'
import { domainObject, registrant } from '../../../support/servers/rdap-server.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())
beforeEach(async () => {
  await api.admin`delete from domain_monitors`
  await api.admin`delete from domains`
})

const name = 'customer.example'
const respond =
  (status: number, headers = {}, body = '') =>
  (response: ServerResponse) =>
    response.writeHead(status, headers).end(body)
const watch = (domain: string, beside?: WatchedMonitor) =>
  checkedDomain(api, {
    settings: { name: domain, target: { address: `scout@${domain}` } },
    ...(beside && { beside }),
  })

async function begin() {
  const scene = await registryScene(api)
  const domain = await watch(name)
  const { customerId, policyId } = domain.monitor
  await scene.set({ rdap_enabled: true })
  return {
    ...scene,
    ...domain,
    async answer(next: (typeof scene.registry.domains)[string]): Promise<Json> {
      scene.registry.domains[name] = next
      await scene.lookAgain()
      return (await domain.show()).registrations[0]
    },
    policy: (change: object) => api.operator('PATCH', `/v1/escalation-policies/${policyId}`, change),
    sent: async () =>
      (await api.admin`select facts from pages where customer_id = ${customerId} order by id`).map(
        ({ facts }) => facts.brief.forms[0].replace(/ on \d.*/, ''),
      ),
  }
}

test('nothing is asked until it is switched on, and then once for each registered domain', async () => {
  const { registry, set, work } = await registryScene(api)
  const all = [
    await watch(name),
    await watch(`lists.${name}`),
    await watch('xn--bcher-kva.example'),
    await watch('acme.test'),
  ]
  Object.assign(registry.domains, { [name]: { days: 200 }, 'xn--bcher-kva.example': {} })
  await work()
  expect(registry.asked).toEqual([])
  await set({ rdap_enabled: true })
  await work()
  await work()
  expect(registry.asked.toSorted()).toEqual(['/dns.json', name, 'xn--bcher-kva.example'])
  const good = {
    summary: [{ check: 'registration', status: 'good' }],
    registrations: [{ name, state: 'registered' }],
  }
  expect(await Promise.all(all.map(({ show }) => show()))).toMatchObject([
    good,
    good,
    {
      summary: [],
      registrations: [{ status: 'unknown', detail: expect.stringContaining('bücher.example') }],
    },
    { summary: [], registrations: [{ status: 'unknown', failure: 'no_service' }] },
  ])
  expect(JSON.stringify(await api.admin`select * from registrations`)).not.toContain(registrant)
})

test('two monitors send one warning, which outlasts failures and clears with Check now', async () => {
  const { id, monitor, registry, policy, answer, findings, sent, work } = await begin()
  await watch(`lists.${name}`, monitor)
  await policy({ warnings: 'all_channels' })
  await answer({ days: 10 })
  for (const list of ['domains?bad=true', 'domain-summaries?problem=true'])
    expect((await api.operator('GET', `/v1/${list}`)).body.data).toMatchObject([
      { status: 'bad' },
      { status: 'bad' },
    ])
  const huge = JSON.stringify({ ...domainObject(name, { days: 200 }), port43: 'x'.repeat(2 ** 20) })
  for (const [failure, response] of [
    ['not_found', respond(404)],
    ['http_error', respond(500)],
    ['invalid', respond(200, {}, '<html>')],
    ['invalid', respond(200, {}, huge)],
    ['bad_redirect', respond(302, { location: name })],
    ['unreachable', (response: ServerResponse) => response.destroy()],
    [null, {}],
  ] as const) {
    expect(await answer(response)).toMatchObject({ failure })
    expect(await findings()).toMatchObject([{ kind: 'domain_registration', urgency: 'normal' }])
  }
  registry.domains[name] = { days: 375 }
  await api.admin`update registrations set checked_at = now() - interval '1 minute'`
  await api.operator('POST', `/v1/domains/${id}/check`, {})
  await work()
  expect(await findings()).toEqual([])
  // The end has waited for the other monitor.
  await api.admin`update finding_reviews set due_at = now()`
  await monitor.reviewWarnings()
  expect(await sent()).toEqual([`domain ${name} expires`, `resolved. Was: domain ${name} expires`])
})

test('a default policy with only a phone gets one SMS, three days before the date', async () => {
  const { policy, answer, sent } = await begin()
  await policy({ warnings: 'free_channels', severe_warnings_by_sms: true })
  await answer({ days: 4 })
  expect(await sent()).toEqual([])
  for (const days of [2.9, -1, -3]) {
    await answer({ days })
    expect(await sent()).toEqual([`domain ${name} expires`])
  }
})

test('a hold sends an SMS, and switching off closes it', async () => {
  const { policy, answer, findings, sent, set, work, show } = await begin()
  await policy({ warnings: 'free_channels', severe_warnings_by_sms: true })
  await answer({ days: 10 })
  await answer({ days: -3, status: ['client hold'] })
  await set({ rdap_enabled: false })
  await work()
  const held = `domain ${name} is suspended by its registrar (client hold)`
  expect(await sent()).toEqual([held, `the check was disabled. Was: ${held}`])
  expect([await findings(), await show()]).toMatchObject([[], { registrations: [], summary: [] }])
  await set({ rdap_enabled: true })
  await work()
  expect(await findings()).toMatchObject([{ urgency: 'high' }])
})

test('the team hears once of a domain of three customers, and once that the check is off', async () => {
  const { registry, set, work } = await registryScene(api)
  const team = await startTeam(api)
  for (const customer of ['a', 'b', 'c']) await team.watch(`${customer}.shared`)
  registry.domains['shared.example'] = { days: 2 }
  for (const rdap_enabled of [true, false]) {
    await set({ rdap_enabled })
    await work()
  }
  const sent = await api.admin`select facts from pages where customer_id = ${teamId} order by id`
  expect(sent.map(({ facts }) => facts.brief.forms[0])).toEqual([
    expect.stringMatching(/^domain shared.example expires/),
    expect.stringMatching(/^the check was disabled/),
  ])
})

test("a year that the registry has added is no renewal until the registrar's date follows", async () => {
  const { answer } = await begin()
  const { base: registrar, domains, asked } = await rdapServerOfTest()
  await answer({ days: 200, registrar })
  expect(asked).toEqual([])
  const action = 'registrar expiration'
  for (const [response, state] of [
    [{ days: -3, action }, 'expired'],
    [respond(500), 'expired'],
    [{ days: 362, action }, 'registered'],
    [respond(429, { 'retry-after': '7200' }), 'registered'],
  ] as const) {
    domains[name] = response
    expect(await answer({ days: 362, registrar })).toMatchObject({ state })
  }
})

test("a registrar's rate limit delays the registry's answers by only 10 minutes", async () => {
  const { registry, work, findings } = await begin()
  const second = await watch('second.example')
  const { base: registrar, domains, asked } = await rdapServerOfTest()
  for (const one of [name, 'second.example']) {
    registry.domains[one] = { days: 5, registrar }
    domains[one] = respond(429)
  }
  await work()
  await api.admin`
    update registrations
    set step = jsonb_set(step, '{fallback,at_ms}', to_jsonb((step #> '{fallback,at_ms}')::float8 - 600000))`
  await work()
  expect(asked).toHaveLength(1)
  expect([...(await findings()), ...(await second.findings())]).toHaveLength(2)
})

test('HTTPS needs a trusted certificate, and does not redirect to HTTP', async () => {
  const { registry, answer } = await begin()
  const certificate = makeCertificate()
  const secure = await rdapServerOfTest('127.0.0.1', certificate)
  registry.services.splice(0, 1, [['example'], [registry.base, secure.base]])
  secure.domains[name] = { days: 200 }
  expect(await answer({})).toMatchObject({ detail: expect.stringContaining('certificate') })
  const authorities = getCACertificates()
  onTestFinished(() => setDefaultCACertificates(authorities))
  setDefaultCACertificates([certificate?.cert ?? ''])
  expect(await answer({})).toMatchObject({ status: 'good' })
  secure.domains[name] = respond(302, { location: `${registry.base}domain/${name}` })
  expect(await answer({})).toMatchObject({ failure: 'bad_redirect' })
})

test("an MX host's domain warns of a hold but not of a renewal, until the MX is replaced", async () => {
  const { registry, report, work, lookAgain, findings, show } = await begin()
  await work()
  registry.domains['hoster.example'] = { days: 3 }
  await report(['eu'], [], [mx('10 mx1.hoster.example', '20 mx2.hoster.example')])
  await work()
  expect((await show()).registrations[1]).toMatchObject({ is_own: false, state: 'expiring', status: 'good' })
  expect(await findings()).toEqual([])
  registry.domains['hoster.example'] = { status: ['server hold'] }
  await lookAgain()
  expect(await findings()).toMatchObject([{ urgency: 'normal' }])
  await report(['eu'], [], [mx(`10 mx.${name}`)])
  await lookAgain()
  expect([await findings(), await api.admin`select name from registrations`]).toMatchObject([[], [{ name }]])
})

test('redirects, referrals and the list of registries lead only to allowed addresses', async () => {
  const { answer, set } = await begin()
  const allowed = await rdapServerOfTest()
  const unlisted = await rdapServerOfTest('127.0.0.2')
  allowed.domains[name] = { days: 200 }
  const redirect = ({ base }: { base: string }) => answer(respond(301, { location: `${base}domain/${name}` }))
  expect(await redirect(allowed)).toMatchObject({ status: 'good' })
  expect(await redirect(unlisted)).toMatchObject({ status: 'unknown', failure: 'unreachable' })
  expect(await answer({ days: 5, registrar: unlisted.base })).toMatchObject({ state: 'expiring' })
  await expect(set({ rdap_bootstrap_url: unlisted.bootstrapUrl })).rejects.toThrow('rdap_bootstrap_url')
  expect(unlisted.asked).toEqual([])
})

test('a broken list of registries is unknown at first, and later leaves the last copy in use', async () => {
  const { registry, answer } = await begin()
  const services = registry.services.splice(0)
  expect(await answer({ days: 200 })).toMatchObject({ failure: 'no_bootstrap' })
  for (const published of [services, []]) {
    registry.services.splice(0, 1, ...published)
    await api.admin`update rdap_bootstrap set due_at = now() - interval '1 s'`
    expect(await answer({ days: 200 })).toMatchObject({ status: 'good' })
  }
})

test('a registry that hangs or limits the rate gets no other request, and delays no other', async () => {
  const { registry, schedule, ask, lookAgain } = await begin()
  const other = await rdapServerOfTest()
  registry.services.push([['test'], [other.base]])
  const hanging = Promise.withResolvers<ServerResponse>()
  registry.domains[name] = hanging.resolve
  await schedule()
  const first = ask()
  const response = await hanging.promise
  await watch('second.example')
  await watch('acme.test')
  await lookAgain()
  respond(429, { 'retry-after': '3600' })(response)
  await first
  await lookAgain()
  expect([registry.asked, other.asked]).toEqual([
    ['/dns.json', name],
    ['acme.test', 'acme.test'],
  ])
})

test("a customer's domain does not wait behind another's 10,000", async () => {
  const { registry, monitor, schedule, ask, skipGaps } = await begin()
  await api.admin`
    insert into domains (customer_id, name, due_at)
    select ${monitor.customerId}, n || '.example', now() from generate_series(1, 10000) n`
  // As autovacuum would. The foreign keys otherwise keep their plans for an empty table.
  await api.admin`analyze domains`
  await schedule()
  await ask()
  await watch('small.example')
  await schedule()
  await skipGaps()
  await ask()
  expect(registry.asked.slice(2)).toEqual(['small.example'])
})

test('domains with a problem go first, but cannot keep the others waiting for ever', async () => {
  const origin = 'https://busy.example'
  await api.admin`insert into rdap_servers (origin, free_at) values (${origin}, now() + interval '1 day')`
  await api.admin`
    insert into registrations (name, state, due_at, turn, step, origin) values
      ('held.test', 'held', now(), ${teamId}, '{}', ${origin}),
      ('fine.test', 'registered', now() - interval '1 hour', ${teamId}, '{}', ${origin})`
  expect(await findNextWaiting(api.admin, origin)).toMatchObject({ name: 'held.test' })
  await api.admin`update registrations set due_at = now() - interval '1 day' where name = 'fine.test'`
  expect(await findNextWaiting(api.admin, origin)).toMatchObject({ name: 'fine.test' })
})
