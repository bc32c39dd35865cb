/** The dashboard's text and validation for channels and SMS gateways. */
import { expect, test } from 'vitest'
import type { TestMessage } from '../../../coordinator/web/api/resources.ts'
import { jsonObject } from '../../../coordinator/web/forms/typed.ts'
import { testMessageText } from '../../../coordinator/web/text/destinations.ts'
import { eventText } from '../../../coordinator/web/text/events.ts'
import { gatewayFieldText, gatewaysToTest } from '../../../coordinator/web/text/gateways.ts'

test.each([
  ['accepted', '200 ok', 'good', 'Accepted: 200 ok'],
  ['gone', '410', 'bad', 'The destination no longer exists: 410'],
  ['unknown', null, 'warn', 'Delivery is uncertain.'],
])('a test message that is %s shows the response', (outcome, response, tone, text) =>
  expect(testMessageText({ outcome, response } as TestMessage)).toEqual({ tone, text }),
)

test('the timeline names the channel, and why it failed', () => {
  const detail = { channel: 'teams', to: 'https://teams.example/***5f0c2a91be47', error: '404' }
  expect(eventText({ type: 'page_failed', detail })).toMatchObject({
    title: 'Notification not sent by Teams',
    text: 'To https://teams.example/***5f0c2a91be47: 404',
  })
})

test('a gateway field has its provider’s label, and an unknown one its own name', () => {
  expect(gatewayFieldText('twilio', 'account').label).toBe('Account SID')
  expect(gatewayFieldText('newer', 'route_id').label).toBe('Route id')
})

test('only a JSON object is parsed: a body may also be a template', () =>
  expect(['{"a": 1}', '{digits}', '[1]', '42', 'null'].map(jsonObject.read)).toEqual([
    { a: 1 },
    '{digits}',
    '[1]',
    '42',
    'null',
  ]))

test.each<[string, string[], string[], string[]]>([
  ['the one whose test was not answered', ['proven', 'unanswered'], [], ['1']],
  ['the one that has changed', ['proven', 'proven'], ['0'], ['0']],
  ['all, if none needs it more', ['proven', 'proven'], [], ['0', '1']],
])('Save and test tests %s', (_, statuses, changed, tested) => {
  const gateways = statuses.map((status, index) => ({ name: String(index), kind: 'http', status }))
  const printing = { name: 'console', kind: 'console', status: null }
  expect(gatewaysToTest([...gateways, printing], changed).map(({ name }) => name)).toEqual(tested)
})
