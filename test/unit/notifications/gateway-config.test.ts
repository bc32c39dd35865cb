import { describe, expect, test } from 'vitest'
import { SettingsReader } from '../../../common/config.ts'
import {
  createGateways,
  defaultGateways,
  parseGateways,
} from '../../../coordinator/channels/sms/gateways/config.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

const good = {
  kind: 'http',
  url: 'http://127.0.0.1:13013/cgi-bin/sendsms?username=u&password=p&to={to}&text={text}',
}
const errorsOf = (value: unknown): string => {
  try {
    parseGateways(typeof value === 'string' ? value : JSON.stringify(value))
  } catch (error) {
    return String(error)
  }
  return ''
}

describe('MAILSCOUT_SMS_GATEWAYS', () => {
  test('keeps the order, and names an unnamed gateway after its kind', () => {
    const gateways = parseGateways(JSON.stringify([{ ...good, name: 'kannel' }, { kind: 'console' }]))
    expect(gateways.map(({ name, kind }) => [name, kind])).toEqual([
      ['kannel', 'http'],
      ['console', 'console'],
    ])
    expect(
      createGateways(gateways, { runtime: new FakeRuntime(), write: () => {} }).map(({ name }) => name),
    ).toEqual(['kannel', 'console'])
  })

  test('accepts pasted values with spaces and capitals', () => {
    const [gateway] = parseGateways(
      '[{"kind":" Twilio","account":" AC1 ","secret":"s3cret\\n","sender":" +1 500 555 0006 "}]',
    )
    expect(gateway).toEqual({
      kind: 'twilio',
      name: 'twilio',
      account: 'AC1',
      secret: 's3cret',
      sender: '+1 500 555 0006',
    })
  })

  test('defaults to the console', () => {
    expect(defaultGateways).toEqual([{ kind: 'console', name: 'console' }])
  })

  const errors: [string, unknown, ...string[]][] = [
    ['no JSON', '[{"kind": secret}]', 'is not JSON'],
    ['no array', { kind: 'console' }, 'must be a JSON array of 1 to 10'],
    ['an empty array', [], 'must be a JSON array of 1 to 10'],
    [
      'an unknown kind',
      [{ kind: 'pigeon' }],
      '[0].kind must be one of kannel, smstools, twilio,',
      ', not "pigeon"',
    ],
    ['a kind of the object prototype', [{ kind: 'toString' }], '[0].kind must be one of kannel'],
    ['no kind', [{}, null, 7], '[0].kind must be', '[1].kind must be', '[2].kind must be'],
    ['a misspelt field', [{ ...good, methd: 'GET' }], '[0] has unknown fields: methd'],
    ['a wrong method', [{ ...good, method: 'DELETE' }], '[0].method'],
    [
      'a name that cannot stand in a metric',
      [{ ...good, name: 'Über Gateway' }],
      '[0].name must be 1 to 32 lowercase letters',
    ],
    ['the same name twice', [good, good], '[1].name must differ from the name of [0]'],
    ['another protocol', [{ ...good, url: 'ftp://host/{to}{text}' }], '[0].url must be an http://'],
    [
      'a placeholder in the host',
      [{ ...good, url: 'http://{to}.example/?text={text}' }],
      '[0].url must be an http://',
    ],
    [
      'an unknown placeholder',
      [{ ...good, url: 'http://host/?to={phone}&text={text}' }],
      'unknown placeholder {phone}',
      'must contain {to} or {digits}',
    ],
    [
      'a provider without its secret',
      [{ kind: 'twilio', account: 'AC1' }],
      '[0] must have required properties secret',
    ],
    [
      'a setting of another kind',
      [{ kind: 'clickatell', account: 'a', secret: 'k' }],
      '[0] has unknown fields: account',
    ],
    [
      'a key that cannot stand in a header',
      [{ kind: 'clickatell', secret: 'a\nb' }],
      '[0].secret must be ASCII without spaces',
    ],
    [
      'a base address with a query',
      [{ kind: 'vonage', account: 'a', secret: 's', url: 'http://host/?a=1' }],
      '[0].url must be',
    ],
    ['a message that is not in it', [{ kind: 'http', url: 'http://host/?to={to}' }], 'must contain {text}'],
    [
      'free text in a header',
      [{ ...good, headers: { 'x-text': '{text}' } }],
      '[0].headers.x-text must not contain {text}',
    ],
    [
      'a line end in a header',
      [{ ...good, headers: { 'x-a': 'a\r\nb: c' } }],
      '[0].headers.x-a must be printable ASCII',
    ],
    [
      'a body with GET',
      [{ ...good, method: 'GET', body: { a: '{to}' } }],
      '[0].body needs the method POST or PUT',
    ],
    ['a text body of unknown type', [{ ...good, body: 'x' }], 'must give the content-type of .body'],
    [
      'a broken pattern',
      [{ ...good, success: { body: '(' }, provider_id: '[' }],
      '.success.body is not',
      '.provider_id is not',
    ],
  ]
  test.each(errors)('%s is refused, with the position of the error', (_, value, ...text) => {
    const told = errorsOf(value)
    for (const word of text) expect(told).toContain(word)
  })

  test('reports all errors at once, and quotes no value with a password', () => {
    const told = errorsOf([
      { kind: 'http', url: 'http://host/?password=hunter2', metod: 1 },
      {
        kind: 'http',
        url: 'http://host/?password=hunter2&to={to}',
        headers: { authorization: 'Bearer hunter2\n' },
      },
      { kind: 'pigeon' },
    ])
    expect(told).toMatch(/\[0\].*\[1\].*\[2\]/)
    expect(told).not.toContain('hunter2')
    expect(errorsOf('[{"password": hunter2}]')).not.toContain('hunter2')
  })

  test('works with the settings reader, which names the variable', () => {
    const reader = new SettingsReader({ MAILSCOUT_SMS_GATEWAYS: '[{"kind":"pigeon"}]' })
    expect(reader.parsed('MAILSCOUT_SMS_GATEWAYS', defaultGateways, parseGateways)).toBe(defaultGateways)
    expect(() => reader.finish()).toThrow(
      /MAILSCOUT_SMS_GATEWAYS has 1 error\(s\): \[0\]\.kind must be one of .*, http, console, not "pigeon"/,
    )
  })
})
