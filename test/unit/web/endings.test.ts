/** An incident that was closed without a recovery never reads as resolved. */
import { describe, expect, it } from 'vitest'
import { closings, type Ending } from '../../../coordinator/core/notifications/alert.ts'
import { byOutage } from '../../../coordinator/web/state/incident-groups.ts'
import { eventText } from '../../../coordinator/web/text/events.ts'
import {
  endedMark,
  groupSpan,
  incidentAnnouncements,
  incidentSpan,
} from '../../../coordinator/web/text/incidents.ts'
import { notificationWord } from '../../../coordinator/web/text/verdicts.ts'
import { sampleIncident, sampleNotification } from '../../support/browser/web-samples.ts'

const nowMs = Date.parse('2026-11-23T04:00:00Z')
const open = sampleIncident({ since_at: '2026-11-23T03:12:00Z', server: '192.0.2.25' })
const ended = (ending: Ending) => ({ ...open, resolved_at: '2026-11-23T03:40:00Z', ending })

describe.each(Object.keys(closings) as Ending[])('after %s', (ending) => {
  const closed = ended(ending)

  it('is marked, announced and logged as closed', () => {
    expect(incidentAnnouncements(open, closed).join()).toMatch(/was closed: .* No recovery was seen\.$/)
    expect(eventText({ type: ending, detail: {} }).title).toMatch(/^Closed /)
    expect(endedMark(closed)).toMatchObject({ word: 'Closed', tone: 'idle', shape: 'dash' })
  })

  it('has no time at which the outage ended', () => {
    const span = /^Down from .*, closed at .* with no recovery seen/
    expect(incidentSpan(closed, nowMs)).toMatch(span)
    expect(groupSpan([closed, closed], nowMs, false)).toMatch(span)
  })

  it('shares no row with an incident that was resolved', () => {
    expect(byOutage([closed, ended('resolved'), closed], () => false).map((row) => row.length)).toEqual([
      2, 1,
    ])
  })
})

it('an incident that tests have ended is resolved', () => {
  expect(endedMark(ended('resolved'))).toMatchObject({ word: 'Resolved', tone: 'good' })
})

it.each([
  ['resolved', 'resolved', 'Resolved'],
  ['resolved', 'closed', 'Closed'],
  ['resolved', 'mixed', 'Resolved or closed'],
  ['unconfirmed_resolved', 'closed', 'Closed'],
] as const)('a notification of kind %s that says %s is called %s', (kind, ending, word) => {
  expect(notificationWord(sampleNotification({ kind, ending }))).toBe(word)
})
