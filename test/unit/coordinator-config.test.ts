import { describe, expect, test } from 'vitest'
import { readCoordinatorConfig } from '../../coordinator/config.ts'

const phone = (text: string) => readCoordinatorConfig({ MAILSCOUT_OPERATOR_PHONE: text }).operatorPhone
const references = (text: string) => readCoordinatorConfig({ MAILSCOUT_REFERENCES: text }).references

describe("the operator's phone", () => {
  test.each([' +61 412 345 678 ', '"+61412345678"', '0061 412 345 678', "'+61 (0)412 345 678'"])(
    '%s',
    (text) => {
      expect(phone(text)).toBe('+61412345678')
    },
  )

  test('does not prevent start-up if it is in the stored format', () => {
    for (const number of ['+610412345678', '+6141234567', '+9991234567']) expect(phone(number)).toBe(number)
  })

  test('is refused with a hint if it is not in that format', () => {
    expect(() => phone('0412 345 678')).toThrow(
      'MAILSCOUT_OPERATOR_PHONE must begin with + and the country code',
    )
  })
})

describe('reference mail systems', () => {
  test.each([
    ['scout@reference.example', [{ address: 'scout@reference.example' }]],
    ['"scout@Reference.example."', [{ address: 'scout@reference.example' }]],
    ['scout@zürich.example', [{ address: 'scout@xn--zrich-kva.example' }]],
    [
      'Scout <scout@a.example> ; scout@b.example,',
      [{ address: 'scout@a.example' }, { address: 'scout@b.example' }],
    ],
    [
      'scout@a.example = smtp://MX.a.example.:2525',
      [{ address: 'scout@a.example', host: 'mx.a.example', port: 2525 }],
    ],
    ['scout@a.example=[2001:db8::1]', [{ address: 'scout@a.example', host: '2001:db8::1', port: 25 }]],
  ])('%s', (text, expected) => {
    expect(references(text)).toEqual(expected)
  })

  test.each([
    ['reference.example', 'must be one mail address, like scout@acme.example'],
    ['scout@a.example=mx:99999', 'must be HOST:PORT, like mx.acme.example:25'],
  ])('%s is refused with its cause', (text, cause) => {
    expect(() => references(text)).toThrow(cause)
  })
})

test('quotes around other settings are stripped, except for the key and the data folder', () => {
  const key = `"${'k'.repeat(32)}"`
  const environment = {
    PORT: '"8081"',
    HOST: "'[::1]'",
    LOG_LEVEL: 'Info',
    MAILSCOUT_OPERATOR_KEY: key,
    DATA_DIR: '/srv/"data"',
  }
  expect(readCoordinatorConfig(environment)).toMatchObject({
    port: 8081,
    host: '::1',
    logLevel: 'info',
    operatorKey: key,
    dataDir: '/srv/"data"',
  })
  expect(() => readCoordinatorConfig({ HOST: '0.0.0.0:8080' })).toThrow(
    'HOST must be an address without a port',
  )
})

describe('return domains', () => {
  const domains = (text: string) => readCoordinatorConfig({ MAILSCOUT_RETURN_DOMAINS: text }).returnDomains

  test('are read as people write them', () => {
    expect(domains(' "Probe.example.", rt@eu.probes.example; probe.example')).toEqual([
      'probe.example',
      'eu.probes.example',
    ])
  })

  test('must contain a dot, because nobody owns a whole top-level domain', () => {
    expect(() => domains('example')).toThrow(
      'MAILSCOUT_RETURN_DOMAINS contains "example": expected domains like probe.example',
    )
  })
})

test('an invalid heartbeat URL is refused without being quoted', () => {
  const read = () => readCoordinatorConfig({ MAILSCOUT_HEARTBEAT_URL: 'ftp://localhost/s3cret' })
  expect(read).toThrow(/MAILSCOUT_HEARTBEAT_URL must be an http:\/\/ or https:\/\/ address$/)
})

test('more reference servers than probes accept are refused', () => {
  const list = (length: number) => Array.from({ length }, (_, n) => `scout@reference${n}.example`).join()
  expect(references(list(20))).toHaveLength(20)
  expect(() => references(list(21))).toThrow(
    'MAILSCOUT_REFERENCES lists 21 reference servers: keep at most 20',
  )
})
