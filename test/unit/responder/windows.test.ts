/** The responder on Windows: paths, IMail command lines, and local time offsets. */
import { expect, test } from 'vitest'
import { defaultStateDir, responderConfigPath } from '../../../responder/config.ts'
import { readUtcOffset } from '../../../responder/files/arrival.ts'
import { readImailArguments } from '../../../responder/files/imail.ts'

const file = 'C:\\Program Files\\IMail\\spool\\a1.tmp'

test.each<[string[], object]>([
  [[file], { file }],
  [['mail.acme.example', file], { server: 'mail.acme.example', file }],
  [['10.0.0.1:2525', 'b@acme.example', file], { server: '10.0.0.1:2525', from: 'b@acme.example', file }],
  [['127.0.0.1', ...file.split(' ')], { server: '127.0.0.1', file }],
  [['127.0.0.1', `"${file}"`], { server: '127.0.0.1', file }],
  [['', '', file], { file }],
  [['\\\\nas\\spool\\a1.tmp'], { file: '\\\\nas\\spool\\a1.tmp' }],
  [['127.0.0.1', 'a1.tmp'], { server: '127.0.0.1', file: 'a1.tmp' }],
])('IMail passes %j', (text, read) => {
  expect(readImailArguments(text)).toEqual({ server: undefined, from: undefined, ...read })
})

test('configuration and state are in the standard Windows folders', () => {
  const environment = { ProgramData: 'D:\\Data' }
  expect(responderConfigPath(environment, 'win32')).toBe('D:\\Data\\Mailscout\\responder.json')
  expect(responderConfigPath({}, 'linux')).toBe('/etc/mailscout/responder.json')
  expect(defaultStateDir({}, 'win32')).toBe('C:\\ProgramData\\Mailscout\\state')
  expect(defaultStateDir(environment, 'linux')).toBeUndefined()
})

test.each([
  ['+01:00', '+01:00'],
  ['+1', '+01:00'],
  ['-0330', '-03:30'],
  ['UTC+5:45', '+05:45'],
  ['utc', '+00:00'],
  ['+15', undefined],
  ['60', undefined],
  ['', undefined],
])('the offset %j is %s', (written, offset) => {
  expect(readUtcOffset(written)).toBe(offset)
})
