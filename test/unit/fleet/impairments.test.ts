/** Who is blamed when probes cannot reach each other. */

import { expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import type { PeerCheck, PeerMx } from '../../../common/wire/peers.ts'
import type { Health } from '../../../common/wire/results.ts'
import { findImpairments } from '../../../coordinator/core/fleet/find-impairments.ts'
import { type ProbeCondition, settle } from '../../../coordinator/core/fleet/impairments.ts'

const nowMs = 100 * dayMs

type More = Partial<ProbeCondition & NonNullable<Health['traffic']>> & { check?: PeerCheck }

/** What it sees of its peers has been so for a minute. */
function probe(id: string, peers: Record<string, PeerMx>, more: More = {}): ProbeCondition {
  const { mail_ago_s = null, port_25_ago_s = null, check = 'unanswered', health, ...rest } = more
  return {
    id,
    impairments: [],
    is_connected: true,
    connected_ms: nowMs - dayMs,
    health_ms: nowMs,
    clock_rejected: false,
    runs_twice: false,
    no_reply_ms: 0,
    refused_ms: 0,
    unconnected: [],
    contradicted: 0,
    health: {
      inbox_source: { kind: 'listener' },
      traffic: { mail_ago_s, port_25_ago_s },
      peer_checks: {
        port_25: Object.values(peers).includes('answered') ? 'passed' : check,
        inbox: null,
        peers: Object.entries(peers).map(([probe_id, mx]) => ({ probe_id, mx, for_s: 60 })),
      },
      ...health,
    },
    ...rest,
  }
}

const a = (more?: More) => probe('a', { b: 'silent' }, more)
const b = (more?: More) => probe('b', { a: 'answered' }, more)
const c = probe('c', { b: 'answered' }, { port_25_ago_s: 5 })
const workingA = a({ port_25_ago_s: 5 })
const server = (host: number) => ({
  domain: `${host}.example`,
  address: `192.0.2.${host}`,
  started_ms: nowMs,
})
const cutOff: More = { check: 'stopped', unconnected: [server(1)] }
const cutOffFromTwo: More = { ...cutOff, unconnected: [server(1), server(2)] }
const ownMailbox: More = {
  mail_ago_s: 5,
  health: { inbox_source: { kind: 'mailbox', host: 'imap.provider.test' } },
}
const atProvider = b(ownMailbox)
const noDomain = { return_domain_missing_s: 60 }

/** Each finds the MX of all others silent. */
const allSilent = (ids: string[], more: More): ProbeCondition[] =>
  ids.map((id) =>
    probe(
      id,
      Object.fromEntries(ids.filter((other) => other !== id).map((other) => [other, 'silent'])),
      more,
    ),
  )
/** Servers answer, but their replies do not arrive. */
const missesReplies: More = { port_25_ago_s: 5, mail_ago_s: 600, no_reply_ms: nowMs }
const unreachable = (ids: string[]) => ids.map((id) => `${id} inbox_unreachable`)

test.each<[string, ProbeCondition[], string[]]>([
  ['a silent peer alone', [a({ check: 'stopped' }), b()], []],
  [
    "customers' failures alone",
    [probe('a', {}, { unconnected: [server(1), server(2)], no_reply_ms: nowMs })],
    [],
  ],
  ['a silent peer that another reaches', [a(), b(), c], ['a port_25_blocked']],
  ['the same while other servers answer', [workingA, b(), c], []],
  ['a peer that has just started', [a(), b({ connected_ms: nowMs - 10_000 }), c], []],
  [
    'a known block after all have reconnected',
    [a({ impairments: ['port_25_blocked'] }), b({ connected_ms: nowMs }), c],
    ['a port_25_blocked'],
  ],
  ['a peer that is offline', [a(cutOff), b({ is_connected: false })], []],
  [
    'a peer that fell silent and still gets mail',
    [a({ check: 'stopped' }), b({ mail_ago_s: 5 })],
    ['a port_25_blocked'],
  ],
  ['a cut at all probes', allSilent(['a', 'b'], cutOffFromTwo), ['a port_25_blocked', 'b port_25_blocked']],
  ['one silent peer and one silent server', [a(cutOff), b()], []],
  [
    'the same if the server passes elsewhere',
    [a({ ...cutOff, contradicted: 1 }), b()],
    ['a port_25_blocked'],
  ],
  ['one silent peer and two silent servers', [a(cutOffFromTwo), b()], ['a port_25_blocked']],
  ['the same if they are silent for a working port too', [a(cutOffFromTwo), b(cutOffFromTwo)], []],
  ['all inboxes and one server at once', allSilent(['a', 'b', 'c'], cutOff), []],
  [
    'a silent peer that another reached only before',
    [a({ check: 'stopped' }), b(), probe('c', { b: 'answered' }, { port_25_ago_s: 200 })],
    [],
  ],
  ["a peer's provider and one server, which may be the same", [a(cutOff), atProvider], []],
  ['the same while its mailbox is down too', [a(cutOff), b({ health: { inbox_source: null } })], []],
  [
    'the same if that server passes elsewhere',
    [a({ ...cutOff, contradicted: 1 }), atProvider],
    ['a port_25_blocked'],
  ],
  ["a peer's provider and two servers", [a(cutOffFromTwo), atProvider], ['a port_25_blocked']],
  ['an MX that a working port cannot reach', [workingA, b()], ['b inbox_unreachable']],
  ['the same while mail arrives', [workingA, b({ mail_ago_s: 5, no_reply_ms: nowMs })], []],
  ['the same while no mail is missed', [workingA, b({ mail_ago_s: 3600 })], []],
  [
    'the same once mail is missed',
    [workingA, b({ mail_ago_s: 3600, no_reply_ms: nowMs })],
    ['b inbox_unreachable'],
  ],
  ['the same for a released probe', [workingA, { ...b(), health: {} }, probe('c', { a: 'answered' })], []],
  ...[
    ['a', 'b'],
    ['a', 'b', 'c'],
  ].flatMap((ids): [string, ProbeCondition[], string[]][] => [
    [`${ids.length} inboxes that stop together`, allSilent(ids, missesReplies), unreachable(ids)],
    [
      'the same once the servers stop too',
      allSilent(ids, { ...missesReplies, ...cutOffFromTwo }),
      unreachable(ids),
    ],
    [
      'the same once their last answer is a day old',
      allSilent(ids, { ...cutOffFromTwo, port_25_ago_s: 90_000, impairments: ['inbox_unreachable'] }),
      unreachable(ids),
    ],
    [
      'the same once mail arrives',
      allSilent(ids, { ...missesReplies, mail_ago_s: 5, impairments: ['inbox_unreachable'] }),
      [],
    ],
  ]),
  ['a listener that cannot reach its own address', [probe('a', { a: 'silent' }, missesReplies)], []],
  [
    'a listener that only it can reach',
    [workingA, probe('b', { b: 'answered' }, missesReplies)],
    ['b inbox_unreachable'],
  ],
  ["a sole probe's provider and one server", [probe('a', { a: 'silent' }, { ...cutOff, ...ownMailbox })], []],
  [
    "a sole probe's provider and two servers",
    [probe('a', { a: 'silent' }, { ...cutOffFromTwo, ...ownMailbox })],
    ['a port_25_blocked'],
  ],
  ['a fleet without MX records', [probe('a', { b: 'not_found' }), probe('b', { a: 'not_found' })], []],
  ['a sole probe without DNS records', [probe('a', {}, { health: noDomain })], ['a return_domain_missing']],
  ['the same with split DNS', [probe('a', {}, { health: noDomain, mail_ago_s: 5 })], []],
  [
    'the same once a server rejects it',
    [probe('a', {}, { health: noDomain, mail_ago_s: 600, refused_ms: nowMs })],
    ['a return_domain_missing'],
  ],
  ['a copy that takes the mail', [workingA, b({ runs_twice: true })], ['b runs_twice']],
])('%s', (_, fleet, expected) => {
  const found = [...findImpairments(fleet)].flatMap(([id, codes]) => codes.map((code) => `${id} ${code}`))
  expect(found).toEqual(expected)
})

test('a mailbox that is still connecting moves no monitors', () => {
  const { seen, impairments } = settle(['inbox_failing'], {}, nowMs)
  expect(impairments).toEqual([])
  expect(settle(['inbox_failing'], seen, nowMs + 40_000).impairments).toEqual(['inbox_failing'])
  expect(settle([], seen, nowMs + 40_000)).toEqual({ seen: {}, impairments: [] })
})
