import { expect, test } from 'vitest'
import { standaloneMessage } from '../../../coordinator/channels/kinds.ts'
import { eventsOf } from '../../../coordinator/channels/pagerduty/render.ts'
import { massOutageHoldMs } from '../../../coordinator/core/alerting/mass-outage-hold.ts'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'

const eventOf = (id: string, alert: Alert) => eventsOf(standaloneMessage(id, alert, 0, null)).at(-1)

test('FLEET OVER resolves the PagerDuty alert of its own FLEET', () => {
  const counts = { code: 'K7QX', failing: 40, watched: 100 }
  const [first, later] = [0, 1].map(
    (since_ms) => eventOf('a', { type: 'fleet', ...counts, until_ms: since_ms + massOutageHoldMs }) as Event,
  )
  expect(eventOf('b', { type: 'fleet_over', ...counts, since_ms: 0 })).toEqual({
    event_action: 'resolve',
    dedup_key: first?.dedup_key,
  })
  expect(later?.dedup_key).not.toBe(first?.dedup_key)
})

type Event = { dedup_key: string }
