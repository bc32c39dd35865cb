/** What the readiness list says about an installation, and that it is green only if nothing is missing. */

import { describe, expect, it } from 'vitest'
import type { TrialGroup } from '../../../coordinator/core/fleet/trial-states.ts'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import type { ReadinessFacts } from '../../../coordinator/core/operations/readiness/facts.ts'
import type { ReadinessItem } from '../../../coordinator/core/operations/readiness/item.ts'
import { evaluateReadiness } from '../../../coordinator/core/operations/readiness/readiness.ts'
import { returnDomains } from '../../../coordinator/core/operations/readiness/return-domains.ts'
import { providerWords } from '../../support/browser/provider-words.ts'
import {
  bareFacts,
  gatewayEvidence,
  gatewayFailures,
  kannelTest,
  probeFact,
  readyFacts,
  tripTo,
} from '../../support/samples/readiness-samples.ts'

const itemOf = (facts: ReadinessFacts, id: string): ReadinessItem => {
  const item = evaluateReadiness(facts).items.find((one) => one.id === id)
  if (item === undefined) throw new Error(`there is no item ${id}`)
  return item
}
const statuses = (facts: ReadinessFacts) =>
  Object.fromEntries(
    evaluateReadiness(facts).items.flatMap(({ id, status }) => (status === 'ok' ? [] : [[id, status]])),
  )

const trial: TrialGroup = {
  probe_id: 'us',
  probe_name: 'us-1',
  return_address: 'rt@us.probe.example',
  state: 'no_reply',
  has_responder: true,
  count: 7,
  first: [{ id: readyFacts.probes[0]?.id ?? '', name: 'Acme' }],
}

describe('the readiness list', () => {
  it('is green if nothing is missing', () => {
    expect(statuses(readyFacts)).toEqual({})
    expect(evaluateReadiness(readyFacts).status).toBe('ok')
  })

  const held = { address: 'https://push.example/***', due_at: readyFacts.now_ms + 1, problem: null }
  it.each<[string, Partial<ReadinessFacts['dead_host_alerts'][number]>[], string]>([
    ['warning', [], 'Nothing would report a failure of this host.'],
    ['ok', [{}], 'push.example alerts you within an hour'],
    ['ok', [{ problem: 'unreachable' }], 'within an hour'],
    ['ok', [{ address: 'https://old.example/***', problem: 'old_server' }, {}], 'push.example alerts you'],
    ['warning', [{ due_at: null }], 'has not confirmed'],
    ['warning', [{ due_at: readyFacts.now_ms, problem: 'unreachable' }], 'cannot be reached'],
    ['warning', [{ problem: 'old_server' }], 'older than ntfy 2.16'],
    ['warning', [{ address: 'http://localhost:2586/***' }], 'runs on this host'],
  ])('is %s without a heartbeat, and with the dead-host alerts %j', (status, alerts, finding) => {
    const dead_host_alerts = alerts.map((one) => ({ ...held, ...one }))
    const facts = { ...readyFacts, has_heartbeat: false, dead_host_alerts }
    expect(evaluateReadiness(facts).status).toBe(status)
    expect(itemOf(facts, 'heartbeat').finding).toContain(finding)
  })

  it('names everything that an empty installation lacks, each with its consequence and what to do', () => {
    expect(statuses(bareFacts)).toEqual({
      public_url: 'warning',
      independent_probes: 'failing',
      sms_gateways: 'failing',
      heartbeat: 'warning',
      operator_phone: 'failing',
      monitors: 'warning',
    })
    const { status, items } = evaluateReadiness(bareFacts)
    expect(status).toBe('failing')
    for (const { status, consequence, steps } of items.filter((item) => item.status !== 'ok'))
      expect([status, consequence, steps.length]).not.toEqual([status, null, 0])
  })

  it.each([
    ['http://203.0.113.5:8080', 'warning'],
    ['http://[2001:db8::5]', 'warning'],
    ['http://scout.example.net', 'warning'],
    ['http://localhost:8080', 'warning'],
    ['http://192.168.1.5:8080', 'ok'],
    ['http://scout.lan', 'ok'],
    ['http://scout.tail1234.ts.net:8080', 'ok'],
    ['https://203.0.113.5', 'ok'],
  ])('rates the public URL %s as %s', (public_url, status) => {
    expect(itemOf({ ...readyFacts, public_url }, 'public_url').status).toBe(status)
  })

  it('proposes no command that sends the key to a public URL without HTTPS', () => {
    const facts = { ...bareFacts, public_url: 'http://203.0.113.5:8081' }
    const commands = itemOf(facts, 'independent_probes')
      .steps.map(({ code }) => code)
      .join()
    expect(commands).toContain('curl -sS http://localhost:8081/v1/probes')
    expect(commands).not.toContain('203.0.113.5')
  })

  it('with console-only alerts is green in the demo, where the terminal is watched, but not otherwise', () => {
    const { gateways, sms_gateways, operator_tests, public_url } = bareFacts
    const printing = { ...readyFacts, gateways, sms_gateways, operator_tests, public_url }
    expect(statuses({ ...printing, isDemo: true })).toEqual({})
    expect(statuses(printing)).toEqual({
      public_url: 'warning',
      sms_gateways: 'failing',
      operator_phone: 'warning',
    })
  })

  const named = { id: 'm1', name: 'Head office', customer: 'Acme', policy_id: null }
  const phone = {
    id: 'c1',
    name: 'Alice',
    customer: 'Acme',
    address: '+61412345000',
    error: null,
    test: null,
  }
  it.each<[string, Partial<ReadinessFacts>, string, string, string]>([
    [
      'a slip in a name',
      { unread: [{ name: 'MAILSCOUT_SMS_GATEWAY', meant: 'MAILSCOUT_SMS_GATEWAYS' }] },
      'settings',
      'warning',
      'MAILSCOUT_SMS_GATEWAY (did you mean MAILSCOUT_SMS_GATEWAYS?) is set but not recognized.',
    ],
    [
      'two probes in one region',
      {
        probes: [
          probeFact('eu'),
          probeFact('eu', { id: 'p2', name: 'eu-2', return_domain: 'eu2.probe.example' }),
        ],
      },
      'independent_probes',
      'failing',
      '2 probes are connected but count as 1: eu-1 and eu-2 share the region eu.',
    ],
    [
      'two probes in one network, with one return domain',
      {
        probes: [
          probeFact('eu', { asn: 64500 }),
          probeFact('us', { asn: 64500, return_domain: 'eu.probe.example' }),
        ],
      },
      'independent_probes',
      'failing',
      '2 probes are connected but count as 1: eu-1 and us-1 share the network AS64500 and the return domain eu.probe.example.',
    ],
    [
      'two independent probes for a quorum of three',
      { monitors: { ...readyFacts.monitors, quorum_max: 3 }, probes: [probeFact('eu'), probeFact('us')] },
      'independent_probes',
      'failing',
      'Only 2 probes are connected: eu-1 and us-1.',
    ],
    [
      'one of two lost',
      { probes: [probeFact('eu'), probeFact('us', { state: 'lost' })] },
      'independent_probes',
      'failing',
      'Only one probe is connected: eu-1.',
    ],
    [
      'a reference that does not answer',
      { probes: [probeFact('eu', { selfChecks: [tripTo('timeout'), tripTo('timeout')] }), probeFact('us')] },
      'references',
      'failing',
      'scout@reference.example does not reply to eu-1 (message accepted, no reply), last reply 1 min ago.',
    ],
    [
      'a reference that was never asked',
      { probes: [probeFact('eu', { selfChecks: [] }), probeFact('us', { selfChecks: [] })] },
      'references',
      'warning',
      'scout@reference.example has not replied to eu-1 and us-1 yet.',
    ],
    [
      'a gateway that refuses',
      { sms_gateways: [gatewayEvidence({ failures: gatewayFailures() })] },
      'sms_gateways',
      'failing',
      'kannel did not accept a test SMS 1 h ago: kannel answered 403: no credit.',
    ],
    [
      'an alert that no gateway accepts',
      { sms_gateways: [gatewayEvidence({ failures: gatewayFailures({ affects_alerts: true }) })] },
      'sms_gateways',
      'failing',
      'kannel did not accept an alert 1 h ago: kannel answered 403: no credit.',
    ],
    [
      'a test SMS of which nobody has said anything',
      { operator_tests: [kannelTest(null)] },
      'operator_phone',
      'warning',
      'A test SMS was sent to +61412345678: has it arrived?',
    ],
    [
      'a test SMS that did not arrive',
      { operator_tests: [kannelTest(false)] },
      'operator_phone',
      'failing',
      'A test SMS to +61412345678 has not arrived.',
    ],
    [
      'a number that cannot exist',
      { operator_phone: { address: '+6141', error: 'is too short' } },
      'operator_phone',
      'failing',
      '+6141 is too short.',
    ],
    [
      'monitors without a policy',
      { monitors: { count: 9, quorum_max: 2, sending: 1, withoutAlerts: { count: 7, first: [named] } } },
      'monitors',
      'warning',
      'Without an escalation policy: Head office and 6 more.',
    ],
    [
      'a step that reaches nobody',
      { silent_steps: { count: 1, first: [{ id: 'p1', name: 'Wake', customer: 'Acme', step: 2 }] } },
      'policies',
      'failing',
      'No valid phone number or working destination in step 2 of “Wake” (Acme).',
    ],
    [
      'a contact that was never tested',
      { untested: { count: 1, first: [phone] } },
      'contacts',
      'warning',
      'No test SMS has arrived yet at +61412345000 (Alice, Acme).',
    ],
    [
      'a contact whose number is wrong',
      { untested: { count: 3, first: [{ ...phone, error: 'is too short' }, phone] } },
      'contacts',
      'failing',
      '+61412345000 of Alice is too short.',
    ],
    [
      'a clock that is off',
      { probes: [probeFact('eu', { clock_offset_ms: -4000 }), probeFact('us')] },
      'clocks',
      'warning',
      'eu-1: Its clock is 4 s ahead.',
    ],
    [
      'a clock that cuts its probe off',
      { probes: [probeFact('eu', { clock_offset_ms: -70_000, state: 'lost' }), probeFact('us')] },
      'clocks',
      'failing',
      'eu-1: Its clock is 1 min 10 s ahead.',
    ],
    [
      'an inbox that fails',
      {
        probes: [
          probeFact('eu', { impairments: ['inbox_failing'], inbox_detail: 'login refused' }),
          probeFact('us'),
        ],
      },
      'inboxes',
      'failing',
      'eu-1: It cannot receive mail: login refused.',
    ],
    [
      'responders that do not know a probe outside the named domains',
      {
        return_domains: ['eu.probe.example'],
        trials: [trial],
      },
      'return_domains',
      'warning',
      'Some responders do not reply to us-1.',
    ],
    [
      'a probe that a firewall keeps out',
      { trials: [{ ...trial, state: 'unreachable' }] },
      'new_locations',
      'warning',
      'Some monitors cannot be tested from us-1.',
    ],
    [
      'passwords whose key is lost',
      { password_error: 'Stored passwords with a missing key: 3. Add the key from your backup' },
      'passwords',
      'failing',
      'Stored passwords with a missing key: 3. Add the key from your backup.',
    ],
    [
      'more SMS than agreed',
      {
        sms_overages: [
          {
            customer_id: 'c1',
            name: 'Acme',
            service_level: 'standard',
            sms: 51,
            sms_per_day: 50,
            incident_id: null,
            code: null,
          },
        ],
      },
      'sms_per_day',
      'warning',
      'Over the daily SMS limit: Acme (51 in 24 h, limit 50).',
    ],
  ])('reports %s', (_what, changes, id, status, finding) => {
    expect(itemOf({ ...readyFacts, ...changes }, id)).toMatchObject({ status, finding })
  })

  it('has commands with the real address, the known ids and the setting names', () => {
    const codeOf = (facts: ReadinessFacts, id: string) =>
      itemOf(facts, id).steps.map(({ code }) => code ?? '')
    const facts = {
      ...bareFacts,
      public_url: 'https://scout.acme.example',
      newest: { ...bareFacts.newest, customer_id: 'c-17' },
    }
    const [create = ''] = codeOf(facts, 'independent_probes')
    expect(create).toContain('https://scout.acme.example/v1/probes')
    expect(codeOf(facts, 'monitors').join('\n')).toContain('"customer_id":"c-17"')
    expect(codeOf(facts, 'sms_gateways').join()).toContain('MAILSCOUT_SMS_GATEWAYS=')
    const responder =
      codeOf(
        { ...readyFacts, references: [], monitors: { ...readyFacts.monitors, quorum_max: 1 } },
        'references',
      ).find((code) => code.startsWith('{')) ?? ''
    expect(JSON.parse(responder)).toMatchObject({
      root_keys: [readyFacts.root_key],
      return_domains: ['eu.probe.example', 'us.probe.example'],
    })
  })
})

it('the gateway examples are settings that the coordinator accepts', async () => {
  const { parseGateways } = await import('../../../coordinator/channels/sms/gateways/config.ts')
  const examples = itemOf(bareFacts, 'sms_gateways').steps.flatMap(
    ({ code }) => /='(.*)'$/.exec(code ?? '')?.[1] ?? [],
  )
  expect(examples.map((example) => parseGateways(example).length)).toEqual([1])
})

it('says when the reference servers cannot prove that TLS works', () => {
  const probes = [probeFact('eu', { selfChecks: [{ ...tripTo('ok'), reached: ['ehlo'] }] })]
  expect(
    evaluateReadiness({ ...readyFacts, probes }).items.find(({ id }) => id === 'references'),
  ).toMatchObject({
    status: 'ok',
    suggestion: true,
    finding: expect.stringContaining("Self-checks cannot show that a probe's TLS works."),
    steps: [{ text: 'Give a reference server a certificate that clients trust.' }],
  })
})

describe('for a lone administrator', () => {
  const probe = probeFact('local', { id: builtInProbeId })
  const lone: ReadinessFacts = {
    ...bareFacts,
    has_one_customer: true,
    built_in: { state: 'running', problem: null },
    probes: [probe],
  }
  const own = { id: 'm1', name: 'Mail', customer: 'Own mail', policy_id: null }
  const monitors = { count: 2, quorum_max: 1, sending: 1, withoutAlerts: { count: 1, first: [own] } }
  const { gateways, operator_phone } = readyFacts
  const untested = { count: 1, first: [{ ...own, address: '+61412345678', error: null, test: null }] }

  it.each<[string, Partial<ReadinessFacts>]>([
    ['nothing set up', {}],
    ['many domains and nobody to alert', { monitors, watched_domains: 20 }],
    ['a probe that is starting', { probes: [{ ...probe, state: 'pending', clock_offset_ms: 9e6 }] }],
    ['a gateway but no phone', { monitors, gateways }],
    ['untested phones', { monitors, gateways, operator_phone, untested }],
    ['wrong settings', { unread: [{ name: 'PROT', meant: 'PORT' }], password_error: 'No key' }],
    [
      'many SMS',
      {
        sms_overages: [
          {
            ...own,
            customer_id: 'c',
            service_level: 'own',
            sms: 9,
            sms_per_day: 1,
            incident_id: null,
            code: null,
          },
        ],
      },
    ],
  ])("with %s, the list has no provider's words and asks for no more hosts", (_, changes) => {
    const { items } = evaluateReadiness({ ...lone, ...changes })
    const text = JSON.stringify(items.map((one) => [one.title, one.finding, one.consequence, one.steps]))
    expect(text).not.toMatch(providerWords)
    expect(text).not.toMatch(/location|reference server|add a probe/i)
  })
})

it('naming a domain for future probes does not make the present ones a problem', () => {
  expect(returnDomains({ ...readyFacts, return_domains: ['future.example'] }).status).toBe('ok')
})

it('offers to name the domain of future probes, also to an operator who uses only the API', () => {
  expect(JSON.stringify(returnDomains({ ...readyFacts, return_domains: [] }))).toContain('PATCH /v1/settings')
})

it('gives no advice that needs a checkout', () => {
  const monitors = { ...readyFacts.monitors, quorum_max: 1 }
  const withoutReference = { ...readyFacts, monitors, references: [] }
  const advice = JSON.stringify([bareFacts, withoutReference].map((facts) => evaluateReadiness(facts).items))
  expect(advice.match(/npm (run \w+|start)/g)).toBeNull()
  expect(advice).toContain('install_command')
  expect(advice).toContain('sink --listen')
})
