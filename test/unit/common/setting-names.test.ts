/** A misspelt setting is reported at start-up, with the setting that was probably meant. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { prefixedSettings, unreadSettings, unreadText } from '../../../common/setting-names.ts'
import { readResponderConfig } from '../../../responder/config.ts'

const root = join(import.meta.dirname, '../../..')

describe('unknown variables', () => {
  it.each([
    ['MAILSCOUT_SMS_GATEWAY', 'MAILSCOUT_SMS_GATEWAYS'],
    ['mailscout_sms_gateways', 'MAILSCOUT_SMS_GATEWAYS'],
    ['MAILSCOUT_REFERENCE', 'MAILSCOUT_REFERENCES'],
    ['MAILSCOUT_PHONE', 'MAILSCOUT_OPERATOR_PHONE'],
    ['MAILSOUT_OPERATOR_PHONE', 'MAILSCOUT_OPERATOR_PHONE'],
    ['MAILSCOUT_PUBLIC_URL', 'PUBLIC_URL'],
    ['MAILSCOUT_PORT', 'PORT'],
    ['MAILSCOUT_COLOUR_OF_THE_SKY', null],
  ])('%s is probably a misspelling of %s', (name, meant) => {
    expect(unreadSettings({ [name]: 'x' })).toEqual([{ name, meant }])
  })

  it("exclude other parts' settings, system variables and those that a service manager sets", () => {
    const environment = {
      MAILSCOUT_INBOX: 'smtp://0.0.0.0:25',
      MAILSCOUT_KEY: 'msk_…',
      PATH: '/bin',
      PORT: '8080',
      MAILSCOUT_SERVICE_HOST: '10.0.0.1',
      MAILSCOUT_SERVICE_PORT_HTTP: '8080',
      MAILSCOUT_PORT: 'tcp://10.0.0.1:8080',
      MAILSCOUT_PORT_8080_TCP_ADDR: '10.0.0.1',
    }
    expect(unreadSettings(environment)).toEqual([])
  })

  it('are reported without their value, which may be a secret', () => {
    const [setting] = unreadSettings({ MAILSCOUT_OPERATOR_KEYS: 'hunter2' })
    expect(setting && unreadText(setting)).toBe(
      'MAILSCOUT_OPERATOR_KEYS is set but not recognized: did you mean MAILSCOUT_OPERATOR_KEY?',
    )
  })

  it('are named when the responder finds no configuration', () => {
    const read = () => readResponderConfig({ MAILSCOUT_RESPONDER_CONF: '/tmp/responder.json' })
    expect(read).toThrow(/\/etc\/mailscout\/responder\.json.*did you mean MAILSCOUT_RESPONDER_CONFIG/)
  })
})

it('every setting that the sources name is known', () => {
  const sources = ['common', 'coordinator', 'probe', 'responder'].flatMap((part) =>
    readdirSync(join(root, part), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.tsx?$/.test(file))
      .map((file) => readFileSync(join(root, part, file), 'utf8')),
  )
  const named = new Set(sources.flatMap((text) => text.match(/\bMAILSCOUT_[A-Z_]*[A-Z]\b/g) ?? []))
  // The example's key, and what the build writes into the responder.
  for (const other of ['MAILSCOUT_KEY', 'MAILSCOUT_URL', 'MAILSCOUT_VERSION']) named.delete(other)
  expect([...named].sort()).toEqual([...prefixedSettings].sort())
})
