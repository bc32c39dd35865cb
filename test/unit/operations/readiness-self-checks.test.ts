/** Readiness asks for a reference server only where one would change what is reported. */
import { expect, test } from 'vitest'
import type { ProbeFact } from '../../../coordinator/core/fleet/probe-fact.ts'
import type { MonitorGroup } from '../../../coordinator/core/fleet/quorum-loss.ts'
import { references } from '../../../coordinator/core/operations/readiness/references.ts'
import { probeFact, readyFacts } from '../../support/samples/readiness-samples.ts'

type Probe = Partial<ProbeFact>
const passed = { port_25: 'passed', inbox: 'passed' } as const
const own: Probe = { peer_checks: { ...passed, peers: [] } }
const unanswered: Probe = { peer_checks: { ...passed, inbox: 'unanswered', peers: [] } }
const serviceOnly: Probe = { return_domain: null, peer_checks: { port_25: null, inbox: null, peers: [] } }
const relay: Probe = {
  abilities: { relay: 'smtp.example', relay_problem: null, port_25: 'unknown' },
  peer_checks: { port_25: 'unanswered', inbox: null, peers: [] },
  selfChecks: [],
}
const fleetOf = (probes: Probe[]) => probes.map((probe, index) => probeFact('abc'.charAt(index), probe))

const two = { vantages: 3, quorum: 2, monitors: 4, timeout_s: 600 }
const roundTrips: MonitorGroup = { ...two, kind: 'roundtrip', target: { address: 'scout@acme.example' } }
const smtp: MonitorGroup = {
  ...two,
  kind: 'smtp',
  target: { host: 'mx.acme.example', port: 25, tls: 'none' },
}
const imap: MonitorGroup = {
  ...two,
  kind: 'imap',
  target: { host: 'acme.example', port: 993, tls: 'implicit' },
}

function withoutReference(plan: MonitorGroup, probes: Probe[], watched_domains = 1) {
  const facts = {
    ...readyFacts,
    references: [],
    probes: fleetOf(probes),
    quorum_groups: [plan],
    watched_domains,
  }
  return references(facts)
}

test.each<[string, MonitorGroup, Probe[]]>([
  ['three own inboxes', roundTrips, [own, own, own]],
  ['two relays without port 25', roundTrips, [relay, relay]],
  ['a quorum that does not need the third probe', roundTrips, [own, own, unanswered]],
  ['IMAP checks by probes without a return address', imap, [serviceOnly, serviceOnly]],
  ['one probe, which no reference server could make a quorum', roundTrips, [unanswered]],
])('none is needed for %s', (_what, plan, probes) => {
  expect(withoutReference(plan, probes)).toMatchObject({ status: 'ok', suggestion: false })
})

test.each<[string, MonitorGroup, Probe[], RegExp]>([
  ['probes that get no reply', roundTrips, [own, unanswered], /messages from b-1.*MX record.*REFERENCES/],
  ['SMTP checks without any MX', smtp, [serviceOnly, serviceOnly], /a return address(?!.*REFERENCES)/],
])('it says what helps %s', (_what, plan, probes, advice) => {
  const item = withoutReference(plan, probes)
  expect([item.status, item.consequence]).toEqual([
    'failing',
    'An outage may stay unconfirmed for 4 monitors.',
  ])
  expect(JSON.stringify(item)).toMatch(advice)
})

test('with many domains, their tests stand in for the peers', () => {
  expect(withoutReference(roundTrips, [unanswered, unanswered], 10).status).toBe('warning')
})

test.each([[[relay, relay]], [[own, relay, relay]]])(
  'a working reference server need not reply to probes with a relay (%#)',
  (probes) => {
    expect(references({ ...readyFacts, probes: fleetOf(probes) }).status).toBe('ok')
  },
)
