import { Value } from 'typebox/value'
import { expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { eventOf } from '../../../coordinator/channels/webhook/render.ts'
import { webhookEvents } from '../../../coordinator/contract/notifications/webhooks.ts'
import { describeAlert } from '../../../coordinator/core/notifications/message.ts'
import {
  endOfSummary,
  type MonitorWarningAlert,
  summaryDueMs,
  summaryOf,
} from '../../../coordinator/core/warnings/summary.ts'

test.each([
  ['waits until no more follow', null, 20, 25],
  ['but not for ever', null, 58, 60],
  ['leaves sooner with a severe warning', 20, 20, 21],
  ['which a stream of others cannot hold back', 20, 30, 25],
])('a summary %s', (_, severe, newest, due) => {
  const waiting = {
    oldest_ms: 0,
    oldest_severe_ms: severe && severe * minuteMs,
    newest_ms: newest * minuteMs,
  }
  expect(summaryDueMs(waiting)).toBe(due * minuteMs)
})

const idOf = (index: number) => `01a2091d-8c3a-7b52-8e07-00000000000${index}`
const about = (index: number, finding_kind: string): MonitorWarningAlert => ({
  type: 'warning',
  finding_id: idOf(index),
  finding_kind,
  monitor_id: idOf(index),
  monitor_name: `Mail ${index}`,
  urgency: 'high',
  text: 'It fails',
  since_ms: 0,
})
const summary = summaryOf(about(1, 'failing_since_edit'), [about(2, 'never_passed')], 60)

test.each([
  ['warning.opened', summary],
  ['warning.cleared', endOfSummary(summary)],
])('a webhook gets a summary as %s about its first warning', (type, alert) => {
  const message = describeAlert(alert, null)
  const event = eventOf({
    id: '',
    created_ms: 0,
    alert,
    message,
    customer: null,
    incident: null,
    link: null,
    escalated: false,
  })
  expect(event).toMatchObject({ type, data: { warning: { id: idOf(1) }, summary: { count: 60 } } })
  expect(event.data.title).toContain('Mail 1 and 59 more')
  expect(event.data.text).toContain('Mail 1 (Failing since an edit); Mail 2 (Never passed); 58 more')
  expect(webhookEvents.some((one) => one.type === type && Value.Check(one.schema, event))).toBe(true)
})
