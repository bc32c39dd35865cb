/** The dashboard's wording. */
import { describe, expect, it } from 'vitest'
import { measured } from '../../../coordinator/core/text/numbers.ts'
import { asSentence, problemSentence, readProblem } from '../../../coordinator/web/api/problem.ts'
import type { Decision, Monitor, MonitorRoute } from '../../../coordinator/web/api/resources.ts'
import { keyFromHash, monitorHref, parseRoute } from '../../../coordinator/web/links.ts'
import { monitorFacts } from '../../../coordinator/web/text/configuration.ts'
import { eventText } from '../../../coordinator/web/text/events.ts'
import {
  probeSentence,
  statusSentence,
  tabTitle,
  whyUnconfirmed,
} from '../../../coordinator/web/text/headline.ts'
import {
  failingSentence,
  incidentAnnouncements,
  incidentSpan,
} from '../../../coordinator/web/text/incidents.ts'
import { routeMark, routeName, routeNote } from '../../../coordinator/web/text/mail-routes.ts'
import { plainFacts } from '../../../coordinator/web/text/plain-facts.ts'
import { statusReason } from '../../../coordinator/web/text/reasons.ts'
import { explanation } from '../../../coordinator/web/text/results.ts'
import { ago, clockOffset, howLong, measuredShort, moment } from '../../../coordinator/web/text/time.ts'
import { noAlertsMark, timeToAlertSentence } from '../../../coordinator/web/text/time-to-alert.ts'
import {
  evaluatedStatusMark,
  humanise,
  notificationWord,
  outcomeMark,
  verdictMark,
} from '../../../coordinator/web/text/verdicts.ts'
import {
  at,
  countsOf,
  lost,
  nightMs,
  sampleIncident,
  sampleMonitor,
  sampleProbe,
} from '../../support/browser/web-samples.ts'

/** Replaces the non-breaking spaces in times, which do not matter here. */
const plain = (text: string): string => text.replaceAll('\u00a0', ' ')

describe('times', () => {
  it.each([
    [0, '0.0 ms'],
    [7, '7 ms'],
    [840.4, '840 ms'],
    [999.6, '1.0 s'],
    [4210, '4.2 s'],
    [9960, '10 s'],
    [125_400, '2 min 5 s'],
    [Number.NaN, '–'],
    [null, '–'],
  ])('writes a measured %s ms as %s', (ms, text) => expect(measured(ms)).toBe(text))

  it.each([
    [4210, '4.2 s'],
    [97_400, '97 s'],
    [125_400, '2.1 min'],
    [7_200_000, '2.0 h'],
  ])('writes %s ms with one unit as %s', (ms, text) => expect(measuredShort(ms)).toBe(text))

  it.each([
    [0, 'just now'],
    [-3, 'just now'],
    [12, '12 s ago'],
    [59, '59 s ago'],
    [60, '1 min ago'],
    [3600, '1 h ago'],
    [47 * 3600, '47 h ago'],
    [49 * 3600, '2 d ago'],
    [-90, 'in 1 min'],
  ])('writes an age of %s s as %s', (secondsAgo, text) => expect(ago(at(secondsAgo), nightMs)).toBe(text))

  it('says never if there is no time', () => expect(ago(null, nightMs)).toBe('never'))
  it('names the day only if it is not today', () => {
    expect(plain(moment(at(60), nightMs))).toBe('03:25 UTC')
    expect(plain(moment(at(86_400), nightMs, true))).toBe('22 Nov 03:26:14 UTC')
    expect(plain(moment(at(365 * 86_400), nightMs))).toBe('23 Nov 2025 03:26 UTC')
  })
  it('leaves out seconds once they no longer matter', () => {
    expect(howLong(95_000)).toBe('1 min 35 s')
    expect(howLong(14 * 60_000 + 40_000)).toBe('14 min')
  })
  it.each([
    [2.4, '2 ms behind'],
    [-1840, '1.8 s ahead'],
    [0.2, '±0 ms'],
    [-0.7, '1 ms ahead'],
    [null, '–'],
  ])('writes a clock offset of %s ms as %s', (ms, text) => expect(clockOffset(ms)).toBe(text))
})

describe('the headline', () => {
  const say = (decisions: Decision[], incidents = [sampleIncident({ monitor_id: 'm0' })]) => {
    const monitors = decisions.map((decision, index) => sampleMonitor({ id: `m${index}`, decision }))
    const { text, rest, tone } = statusSentence(countsOf(monitors, incidents, nightMs), nightMs)
    return plain([text, rest, tone].filter((part) => part !== null).join(' | '))
  }

  it('says that a flapping monitor is down again, unless another is down', () => {
    const onAndOff = sampleIncident({ monitor_id: 'm0', flapping: true })
    expect(say(['down', 'up'], [onAndOff])).toBe(
      '1 monitor has been down again since 03:12 UTC (14 min) | The other is up | bad',
    )
    expect(say(['down', 'down'], [onAndOff, sampleIncident({ monitor_id: 'm1' })])).toContain(
      'Both monitors are down, the first since',
    )
  })

  it.each<[Decision[], string]>([
    [[], 'No monitors yet | idle'],
    [['up'], '1 monitor is up | good'],
    [['up', 'up', 'up'], 'All 3 monitors are up | good'],
    [['down'], '1 monitor has been down since 03:12 UTC (14 min) | bad'],
    [['down', 'up', 'up'], '1 monitor has been down since 03:12 UTC (14 min) | The other 2 are up | bad'],
    [['down', 'slow', 'up'], '1 monitor has been down since 03:12 UTC (14 min) | 1 slow, 1 up | bad'],
    [['suspected', 'up'], '1 monitor is suspected to be down; testing again now | The other is up | warn'],
    [['partial', 'up'], '1 monitor is reachable from some locations only | The other is up | warn'],
    [
      ['unconfirmed', 'up'],
      '1 monitor has been unconfirmed since 03:12 UTC (14 min) | The other is up | unsure',
    ],
    [
      ['unconfirmed', 'unconfirmed'],
      'Both monitors are unconfirmed, the first since 03:12 UTC (14 min) | unsure',
    ],
    [
      ['unconfirmed', 'unconfirmed', 'unconfirmed'],
      'All 3 monitors are unconfirmed, the first since 03:12 UTC (14 min) | unsure',
    ],
    [['pending', 'pending'], 'Both monitors are waiting for the first successful test | idle'],
  ])('for %j says: %s', (decisions, text) => expect(say(decisions)).toBe(text))

  it('gives the first of several outages', () => {
    const incidents = [
      sampleIncident({ monitor_id: 'm0', since_at: at(60) }),
      sampleIncident({ id: 'i2', monitor_id: 'm1', since_at: at(600) }),
    ]
    expect(say(['down', 'down', 'up'], incidents)).toContain(
      '2 monitors are down, the first since 03:16 UTC (10 min)',
    )
  })

  it('covers all monitors, not only the loaded ones', () => {
    const up = { standing: 'up' as const, monitors: 9999, since: null, flapping: 0 }
    const down = { standing: 'down' as const, monitors: 1, since: at(5 * 86_400), flapping: 0 }
    const text = ({ text, rest }: ReturnType<typeof statusSentence>) => plain(`${text} | ${rest}`)
    expect(text(statusSentence({ monitors: 10_000, standings: [down, up] }, nightMs))).toBe(
      '1 monitor has been down since 18 Nov 03:26 UTC (5 d) | The other 9,999 are up',
    )
    expect(statusSentence({ monitors: 9999, standings: [up] }, nightMs).text).toBe(
      'All 9,999 monitors are up',
    )
  })

  it('says why some cannot be evaluated, and whether all their tests fail', () => {
    const unconfirmed = (id: string, every_test_failed: boolean) =>
      sampleIncident({ id, kind: 'unconfirmed', every_test_failed })
    expect(whyUnconfirmed([])).toBe('each monitor’s page has the reason')
    expect(whyUnconfirmed([unconfirmed('1', false)])).toBe('too few healthy probes')
    expect(whyUnconfirmed([unconfirmed('1', true)])).toBe(
      'every test is failing, but there are too few healthy probes to confirm an outage',
    )
    expect(failingSentence(unconfirmed('1', true))).toContain('Every test is failing')
    expect(failingSentence(unconfirmed('1', false))).toBeNull()
    expect(failingSentence(sampleIncident())).toBeNull()
  })

  it('says when no probe is connected', () => {
    expect(probeSentence([])?.text).toBe('no probes yet')
    expect(probeSentence([sampleProbe({ state: 'lost' })])).toEqual({
      tone: 'bad',
      text: 'no probes connected',
    })
    expect(
      probeSentence([sampleProbe(), sampleProbe({ state: 'lost' }), sampleProbe({ state: 'retired' })])?.text,
    ).toBe('1 of 2 probes connected')
    expect(probeSentence(null)).toBeNull()
  })

  it('puts the status first in the tab title', () => {
    const title = (decision: Decision, isLive = true) =>
      tabTitle(countsOf([sampleMonitor({ decision })], [], nightMs), isLive)
    expect(title('down')).toBe('✕ 1 down · Mailscout')
    expect(title('unconfirmed')).toBe('? 1 uncertain · Mailscout')
    expect(title('up')).toBe('Mailscout')
    expect(title('up', false)).toBe('Not live · Mailscout')
    expect(title('down', false)).toBe('✕ 1 down, not live · Mailscout')
  })
})

describe('the text of an incident', () => {
  it('spans from the first failing test to the end or to now', () => {
    expect(plain(incidentSpan(sampleIncident(), nightMs))).toBe('Down since 03:12 UTC (14 min)')
    expect(plain(incidentSpan(sampleIncident({ resolved_at: at(14) }), nightMs))).toBe(
      'Down from 03:12 UTC to 03:26 UTC (14 min)',
    )
  })
  it('ends a span when mail recovered, not when that was reported', () => {
    const outage = {
      earliest_start_at: at(854),
      latest_start_at: at(600),
      earliest_end_at: at(314),
      latest_end_at: at(254),
      started_at: at(854),
      ended_at: at(254),
      duration_s: 600,
      lost_s: 0,
      is_upper_bound: true,
    }
    const over = sampleIncident({ resolved_at: at(14), outage })
    expect(plain(incidentSpan(over, nightMs))).toBe('Down from 03:12 UTC to 03:22 UTC (at most 10 min)')
  })
  it('describes a flapping monitor as down again', () => {
    expect(plain(incidentSpan(sampleIncident({ flapping: true }), nightMs))).toBe(
      'Down again since 03:12 UTC (14 min)',
    )
  })
  it('announces an opening, an acknowledgement and the end, and nothing that is long over', () => {
    const open = sampleIncident()
    expect(incidentAnnouncements(undefined, open)).toEqual([
      'Incident K7QX, Head office mail: mail accepted, not back in 10 min.',
    ])
    expect(incidentAnnouncements(open, { ...open, acknowledged_at: at(5) })).toEqual([
      'Incident K7QX, Head office mail was acknowledged.',
    ])
    expect(incidentAnnouncements(open, { ...open, resolved_at: at(5), ending: 'resolved' })).toEqual([
      'Incident K7QX, Head office mail is resolved.',
    ])
    expect(incidentAnnouncements(undefined, { ...open, resolved_at: at(5) })).toEqual([])
  })
  it('describes its events, with the votes as verdicts', () => {
    const votes = [
      { probe_id: 'p1', region: 'eu', vote: 'missing', reason: 'no_test_yet', outcome: null, test_id: null },
    ]
    expect(
      eventText({ type: 'opened', detail: { kind: 'down', cause: { text: 'mail bounced' }, votes } }),
    ).toEqual({
      title: 'Incident opened',
      text: 'Mail bounced.',
      votes: [{ probe_id: 'p1', region: 'eu', verdict: 'no_data', outcome: null }],
    })
    const ways = { outbound_ms: { min: 1900, max: 2100 }, return_ms: { min: 897_000, max: 898_000 } }
    const late = {
      region: 'eu',
      rtt_ms: 900_000,
      stamp_at: '2026-11-23T03:02:02.000Z',
      place: 'return_leg',
      ...ways,
    }
    expect(eventText({ type: 'returned_late', detail: late })).toEqual({
      title: 'A reply arrived late at eu',
      text:
        'After 15 min; your server’s timestamp is 03:02:02\u00a0UTC. ' +
        'The reply was delayed. Delivery time: 1.9 to 2.1 s; return time: 14 min 57 s to 14 min 58 s.',
      votes: [],
    })
    expect(eventText({ type: 'paged', detail: { to: ['Robin', 'operator'], round: 0 } }).title).toBe(
      'Alerting Robin, the operator',
    )
  })
  it('shows an unknown event with its details', () => {
    expect(eventText({ type: 'fleet_held', detail: { wait_s: 30, probes: ['a', 'b'] } })).toEqual({
      title: 'Fleet held',
      text: 'wait 30 s · probes a, b',
      votes: [],
    })
    expect(eventText({ type: 'constructor', detail: {} }).title).toBe('Constructor')
  })
})

describe('notifications', () => {
  it.each([
    ['down', 'Down'],
    ['past', 'Past outage'],
    ['blind_resolved', 'Monitoring restored'],
    ['carrier_pigeon', 'Carrier pigeon'],
  ])('of the kind %s are called %s', (kind, word) =>
    expect(notificationWord({ kind, ending: null })).toBe(word),
  )
})

describe('unknown values from a newer coordinator', () => {
  it('are shown as they are', () => {
    expect(evaluatedStatusMark('asleep' as Decision).word).toBe('Asleep')
    expect(verdictMark('half_pass' as never).word).toBe('Half pass')
    expect(outcomeMark('greylisted' as never).shape).toBe('question')
    expect(statusReason('moon_phase')).toBe('Moon phase')
    expect(humanise('A sentence already.')).toBe('A sentence already.')
  })
})

describe('a monitor and its parts', () => {
  it("describes its configuration in its owner's terms", () => {
    const facts = new Map(
      monitorFacts(sampleMonitor(), 0).map(({ term, value, note }) => [term, [value, note]]),
    )
    expect(facts.get('Interval')).toEqual([
      'every 20 min from each of 3 locations',
      'staggered: one test every 6 min 40 s',
    ])
    expect(facts.get('Down')?.[0]).toBe('when tests fail from 2 locations')
    expect(
      monitorFacts(sampleMonitor({ vantages: 1, quorum: 1 }), 0).find(({ term }) => term === 'Down')?.value,
    ).toBe('when the re-test also fails')
  })
  it('states the maximum time to alert, and that it is longer while a location is unhealthy', () => {
    expect(timeToAlertSentence(sampleMonitor())).toBe(
      'Maximum time to alert: 27 min 40 s from the start of an outage.',
    )
    expect(timeToAlertSentence(sampleMonitor({ detection_bound_now_s: 2060 }))).toBe(
      'Maximum time to alert: currently 34 min 20 s from the start of an outage, ' +
        'because only 2 of 3 locations have a probe. With all locations healthy, it is 27 min 40 s.',
    )
    expect(timeToAlertSentence(sampleMonitor({ vantages: 2, detection_bound_now_s: 2060 }))).toContain(
      'because some locations are unhealthy. With all locations healthy, it is',
    )
    const late = (detection_bound_now_s: number) =>
      timeToAlertSentence(sampleMonitor({ detection_bound_now_s, evaluation_delay_s: 60 }))
    expect(late(1720)).toContain('because evaluation is behind. Normally it is 27 min 40 s.')
    expect(late(2120)).toContain('because evaluation is behind, and only 2 of 3 locations have a probe.')
  })
  it('states no time without a healthy quorum, before the first reply, or in maintenance', () => {
    const tooFew: Partial<Monitor> = { detection_bound_now_s: null, detection_bound_lacks: ['vantages'] }
    expect(timeToAlertSentence(sampleMonitor(tooFew))).toBe(
      'There is no maximum time to alert right now: fewer than the required 2 independent locations are ' +
        'working. Two failed tests at each remaining one are reported as MAYBE DOWN. Once all 3 locations ' +
        'are healthy, the maximum time to alert is 27 min 40 s.',
    )
    expect(timeToAlertSentence(sampleMonitor({ vantages: 1, quorum: 1, ...tooFew }))).toBe(
      'There is no maximum time to alert right now: the location is not working. A failed test or ' +
        'missing results are reported as unconfirmed. Once the location is healthy, the maximum time to alert ' +
        'is 27 min 40 s.',
    )
    expect(timeToAlertSentence(sampleMonitor({ vantages: 1, quorum: 1, verdicts: [], ...tooFew }))).toContain(
      'the location has no probe.',
    )
    expect(timeToAlertSentence(sampleMonitor({ decision: 'pending', detection_bound_now_s: null }))).toBe(
      'No alerts until the first test passes. After that, the maximum time to alert is 27 min 40 s ' +
        'from the start of an outage.',
    )
    expect(timeToAlertSentence(sampleMonitor({ maintenance: { id: 'w1', ends_at: at(-600) } }))).toBe(
      'Maximum time to alert: 27 min 40 s from the end of maintenance.',
    )
  })
  it('announces no SMS that nobody would get', () => {
    expect(timeToAlertSentence(sampleMonitor({ escalation_policy_id: null }))).toBe(
      'No alerts: no escalation policy. With one, the maximum time to alert is 27 min 40 s.',
    )
  })

  it.each([
    [['gateway'], 'No alerts: no SMS gateway is configured.'],
    [
      ['policy', 'gateway'],
      'No alerts: this monitor has no escalation policy, and no SMS gateway is configured.',
    ],
    [['contact', 'return'], 'No alerts: no contact in its escalation policy has a working destination.'],
    [['gateway_answer'], 'No alerts: SMS sending is currently failing.'],
  ] as const)('states no time if nobody would be notified: %s', (lacks, sentence) => {
    const monitor = sampleMonitor({ detection_bound_now_s: null, detection_bound_lacks: [...lacks] })
    expect(timeToAlertSentence(monitor)).toBe(sentence)
  })

  it('warns of a monitor for which nobody can be alerted', () => {
    expect(noAlertsMark(sampleMonitor())).toBeNull()
    expect(noAlertsMark(sampleMonitor({ escalation_policy_id: null }))?.word).toBe(
      'No alerts: no escalation policy',
    )
    const unreachable = sampleMonitor({ detection_bound_lacks: ['contact'] })
    expect(noAlertsMark(unreachable)?.word).toBe('No alerts: no working destination in the escalation policy')
  })

  it('states no time if the probes cannot check themselves', () => {
    const monitor = sampleMonitor({ detection_bound_now_s: null, detection_bound_lacks: ['proof'] })
    expect(timeToAlertSentence(monitor)).toContain(
      'There is no maximum time to alert right now: too few probes pass their self-check, because no ' +
        'other probe or reference server replies to them.',
    )
  })
  it('explains a result by the server response, and a late reply', () => {
    expect(explanation(lost({ detail: { server_words: '550 no such user', mx: 'mx1.example.com' } }))).toBe(
      '550 no such user (mx1.example.com)',
    )
    expect(explanation(lost({ sent_at: at(900), late_returned_at: at(60) }))).toBe(
      'The reply arrived late, after 14 min.',
    )
    expect(explanation(lost())).toBeNull()
  })
  it("gives the reason for a service's failure next to its server response", () => {
    const said = { server_words: 'NO Authentication failed.', mx: 'mail.example.com' }
    const quoted = 'The server answers "NO Authentication failed.".'
    expect(explanation(lost({ outcome: 'auth', detail: { ...said, reason: quoted } }))).toBe(
      'NO Authentication failed (mail.example.com)',
    )
    const reason = 'Refused at 13:05 UTC, and tried again at 14:05 UTC.'
    expect(explanation(lost({ outcome: 'auth', detail: { ...said, reason } }))).toBe(
      `NO Authentication failed (mail.example.com). ${reason}`,
    )
    const full = 'The mailbox is 98 % full, and 95 % are too much.'
    const greeted = { server_words: 'OK ready', mx: 'mail.example.com', reason: full }
    expect(explanation(lost({ outcome: 'over_limit', detail: greeted }))).toBe(full)
  })
  it('displays details of any shape', () => {
    expect(plainFacts({ gateway: 'kannel', rtt_ms: 3, ok: false, none: null, deep: { a: 1 } })).toEqual([
      'gateway kannel',
      'rtt 3 ms',
      'ok no',
      'deep a 1',
    ])
  })
})

describe('sentences', () => {
  it.each([
    ['no connection to mx1.example.com', 'No connection to mx1.example.com.'],
    ['mx1.example.com over IPv6 has not taken mail', 'mx1.example.com over IPv6 has not taken mail.'],
    ['mail refused: 550 5.1.1 who?', 'Mail refused: 550 5.1.1 who?'],
  ])('of "%s": %s', (text, sentence) => expect(asSentence(text)).toBe(sentence))
})

describe('problems', () => {
  it.each([
    [
      {
        status: 400,
        body: { detail: 'name must not be empty', errors: [{ field: 'name', message: 'must not be empty' }] },
      },
      'Name must not be empty.',
    ],
    [
      { status: 400, body: { detail: 'Bad request', errors: [{ field: 'name', message: 'is too long' }] } },
      'Bad request. Name: is too long.',
    ],
    [
      { status: 403, body: null },
      'The proxy in front of Mailscout did not pass on the request. Reload the page to sign in there again.',
    ],
    [
      { status: 0, body: null },
      'Cannot reach Mailscout. Check your connection; this page retries automatically.',
    ],
    [{ status: 502, body: '<html>' }, 'Mailscout responded with HTTP status 502.'],
  ])('of %j become: %s', ({ status, body }, sentence) =>
    expect(problemSentence(readProblem(status, body))).toBe(sentence),
  )
})

describe('dashboard URLs', () => {
  it.each([
    ['', { collection: '' }],
    ['#/', { collection: '' }],
    ['#/monitors/a%2Fb', { collection: 'monitors', id: 'a/b' }],
    ['#/incidents/i1', { collection: 'incidents', id: 'i1' }],
    ['#key=a', { collection: '' }],
    ['#/?search=a%26b+c', { collection: '', params: { search: 'a&b c' } }],
    ['#/monitors/%E0%A4%A', { collection: 'monitors', id: '%E0%A4%A' }],
  ])('reads %s', (hash, route) => expect(parseRoute(hash)).toMatchObject(route))
  it('parses a link that it generated', () =>
    expect(parseRoute(monitorHref('a/b'))).toMatchObject({ collection: 'monitors', id: 'a/b' }))
  it('takes a key from the fragment only', () => {
    expect(keyFromHash('#key=ms_abc%2B1')).toBe('ms_abc+1')
    expect(keyFromHash('#key=')).toBeUndefined()
    expect(keyFromHash('#/monitors/key=1')).toBeUndefined()
  })
})

describe('the text for the routes to a target', () => {
  const route = {
    mx: 'mx2.example.com',
    family: 'ipv6' as const,
    failing_since: null,
    tested_at: at(60),
    passed_at: at(3660),
  }
  const refused = {
    failing_since: at(7200),
    outcome: 'refused' as const,
    words: '550 5.7.1 Relay access denied',
  }
  it.each<
    [Pick<MonitorRoute, 'standing' | 'outcome' | 'words'> & Partial<MonitorRoute>, word: string, note: string]
  >([
    [{ standing: 'ok', outcome: 'ok', words: null }, 'up', 'last passed 1 h ago'],
    [
      { standing: 'failing', ...refused },
      'failing',
      'since 01:26 UTC: rejected (550 5.7.1 Relay access denied)',
    ],
    [{ standing: 'failing', ...refused, words: null }, 'failing', 'since 01:26 UTC: rejected'],
    [{ standing: 'unknown', outcome: null, words: null }, 'unknown', 'last tested 1 min ago'],
  ])('%o: %s, %s', (changes, word, note) => {
    const shown = { ...route, ...changes }
    expect([routeMark(shown.standing).word, routeName(shown), plain(routeNote(shown, nightMs))]).toEqual([
      word,
      'mx2.example.com over IPv6',
      note,
    ])
  })
})
