import { expect, test } from 'vitest'
import { jsonError } from '../../../common/json.ts'
import { normalizeInput } from '../../../coordinator/api/normalize-input.ts'
import { parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { nodeOf } from '../../../coordinator/contract/expectation.ts'
import { NewMonitor } from '../../../coordinator/contract/monitors/monitors.ts'
import { parseResponderConfig } from '../../../responder/config.ts'
import { root } from '../../support/responder/mails.ts'

test.each([
  ['', 'line 1, column 1: it is empty'],
  ['{\r\n  "a": 1,\r\n}', 'line 2, column 9: remove the comma before }'],
  ['{\n  "a": 1\n  "b": 2\n}', 'line 3, column 3: expected a comma or }'],
  ['{"a": hunter2}', 'line 1, column 7: expected a value; text needs double quotes'],
  ['{"a": 10.0.0.1}', 'line 1, column 7: expected a value; text needs double quotes'],
  ['{"😀": ‘x’}', 'line 1, column 7: use plain quotes (") instead of ‘'],
  ['{a: 1}', 'line 1, column 2: expected a name in double quotes'],
  ['{"a" 1}', 'line 1, column 6: expected a colon'],
  ['{"a": "C:\\Mail"}', 'line 1, column 10: write a backslash twice (\\\\)'],
  ['{"a": "hunter2,\n"b": 1}', 'line 1, column 7: this string has no closing quote'],
  ['{"a": 1 // one\n}', 'line 1, column 9: JSON has no comments'],
  ['{\u00a0"a": 1}', 'line 1, column 2: remove the invisible character'],
  ['[{"a": []}', 'line 1, column 11: it ends before its closing ]'],
  ['```json\n{}\n```', 'line 1, column 1: remove the lines with ```'],
  ['{}}', 'line 1, column 3: remove what follows the end'],
])('%j is refused at %s', (text, error) => expect(jsonError(text)).toContain(error))

test('the parser agrees with JSON.parse on every single-character change', () => {
  const sample = '{"a": [1, -0.5e+3, true, null, {}, [], "\\u00e9\\n"], "b": {"c": "[,"}}'
  const isJson = (text: string) => {
    try {
      return JSON.parse(text) !== undefined
    } catch {
      return false
    }
  }
  const changed = [...sample].flatMap((_, at) =>
    ['', ...'{}[],:"\\0e.- \nx'].flatMap((char) =>
      [0, 1].map((removed) => sample.slice(0, at) + char + sample.slice(at + removed)),
    ),
  )
  expect(changed.filter((text) => isJson(text) !== (jsonError(text) === undefined))).toEqual([])
})

test('nesting has no limit', () => expect(jsonError('['.repeat(200_000))).toContain('column 200001'))

test('numbers and booleans may be strings, and strings that look like them stay strings', () => {
  const target = { port: ' 2525', verify_tls: 'False', auth: { user: '1234', password: 'true' } }
  expect(normalizeInput(nodeOf(NewMonitor), { name: '42', period_s: '300', target })).toEqual({
    name: '42',
    period_s: 300,
    target: { ...target, port: 2525, verify_tls: false },
  })
  const gateway = { kind: 'http', url: 'https://sms.example/{to}/{text}', body: { flash: 'true' } }
  expect(
    parseGateways(JSON.stringify([{ ...gateway, links: 'false', success: { status: ['202'] } }])),
  ).toMatchObject([{ ...gateway, links: false, success: { status: [202] } }])
  const submit = { host: 'mail.acme.example', port: '2525' }
  expect(
    parseResponderConfig(JSON.stringify({ root_keys: [root.x], return_domains: ['probe.example'], submit })),
  ).toMatchObject({ submission: { port: 2525 } })
})
