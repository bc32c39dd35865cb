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
  ['{\r\n  "a": 1,\r\n}', 'line 3, column 1: remove the comma before }'],
  ['[\n  1,\n]', 'line 3, column 1: remove the comma before ]'],
  ['{\n  "a": 1\n  "b": 2\n}', "line 3, column 3: expected ',' or '}' after property value"],
  ['{"a": hunter2}', 'line 1, column 7: unexpected character; text needs double quotes'],
  ['{"😀": ‘x’}', 'line 1, column 7: use plain double quotes (")'],
  ['{"a": "C:\\Mail"}', 'line 1, column 11: bad escaped character'],
  ['{"a": "hunter2,\n"b": 1}', 'line 1, column 16: bad control character in string literal'],
  ['{"a": 1 // one\n}', 'line 1, column 9: JSON has no comments'],
  ['{\u00a0"a": 1}', 'line 1, column 2: remove the no-break space or invisible character'],
  ['[{"a": []}', 'line 1, column 11: it ends too early'],
  ['{"a":', 'line 1, column 6: it ends too early'],
  ['{}}', 'line 1, column 3: unexpected non-whitespace character after JSON'],
])('%j is refused at %s', (text, error) => expect(jsonError(text)).toBe(error))

test('a stray character is found wherever it is, and nothing is quoted', () => {
  const sample = '[[],[1,-5,true,null],{"":[{},[2,3,4,5,6,7,8,9,10,11,12,13,14]]},false]'
  for (const at of [...sample].keys().filter((at) => sample[at - 1] !== '"'))
    expect(jsonError(`${sample.slice(0, at)}§hunter2${sample.slice(at)}`)).toMatch(
      new RegExp(`^line 1, column ${at + 1}: (?!.*(§|hunter))`),
    )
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
