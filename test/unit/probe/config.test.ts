import { describe, expect, it } from 'vitest'
import { errorMessage } from '../../../common/errors.ts'
import { noProxies } from '../../../common/http/proxies.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { Installation } from '../../support/probe/installation.ts'

const sound = {
  MAILSCOUT_COORDINATORS: 'wss://a.example/probe, ws://127.0.0.1:8080',
  MAILSCOUT_RETURN_ADDRESS: 'rt@eu.probe.example',
  MAILSCOUT_INBOX: 'smtp://0.0.0.0:2525',
}
const read = (changes: Record<string, string | undefined> = {}) => readProbeConfig({ ...sound, ...changes })
const errorOf = (environment: Record<string, string | undefined>): string => {
  try {
    readProbeConfig(environment)
  } catch (error) {
    return errorMessage(error)
  }
  throw new Error('The configuration passed')
}

describe("the probe's configuration", () => {
  it('has a default for most settings', () => {
    expect(read()).toEqual({
      coordinators: ['wss://a.example/probe', 'ws://127.0.0.1:8080/probe'],
      enrolmentToken: undefined,
      proxies: noProxies,
      mailSource: 'host',
      returnAddress: 'rt@eu.probe.example',
      inbox: { kind: 'smtp', host: '0.0.0.0', port: 2525 },
      dnsServers: [],
      ntpServers: undefined,
      allowTargets: [],
      proxyVariables: {},
      dataDir: './data',
      logLevel: 'info',
      status: undefined,
    })
  })

  const withoutMail = { MAILSCOUT_RETURN_ADDRESS: undefined, MAILSCOUT_INBOX: undefined }

  it('needs no return address for service checks, but does for a relay', () => {
    expect(read(withoutMail)).toMatchObject({ returnAddress: undefined, inbox: undefined })
    expect(errorOf({ ...sound, ...withoutMail, MAILSCOUT_RELAY: 'smtps://a:b@relay.example' })).toMatch(
      /MAILSCOUT_RETURN_ADDRESS .*MAILSCOUT_INBOX /s,
    )
  })

  it("uses the mailbox's user name as the return address, if it is an address", () => {
    const config = read({ ...withoutMail, MAILSCOUT_INBOX: 'imaps://ann@mail.example:pw@imap.mail.example' })
    expect(config.returnAddress).toBe('ann@mail.example')
  })

  it.each([
    ['smtps://ann@mail.example:p@ss w@Relay.Example./', 465, 'implicit', 'ann@mail.example', 'p@ss w'],
    [' SMTP://ann%40mail.example:a%2Fb+c@relay.example ', 587, 'starttls', 'ann@mail.example', 'a/b+c'],
    ['smtp://ann:pw@relay.example:2525', 2525, 'starttls', 'ann', 'pw'],
  ])('reads the relay %s', (MAILSCOUT_RELAY, port, tls, user, password) => {
    const login = { user, password }
    const relay = { host: 'relay.example', port, tls, login, dnsServers: [], perHour: 60 }
    expect(read({ MAILSCOUT_RELAY }).relay).toEqual(relay)
  })

  it.each([
    ['smtps://ann:12/hunter2@relay.example', 'percent-encoded'],
    ['smtps://ann:hunter2?x@relay.example', 'percent-encoded'],
    ['smtps://ann:hunter2@relay.example?ca_file=/nowhere', 'not a certificate file'],
    ['smtps://ann:hunter2#@relay.example', 'percent-encoded'],
    ['imaps://ann:hunter2@relay.example', 'must be smtps://'],
    ['smtps://hunter2@relay.example', 'the user or the password is missing'],
    ['smtps://ann:hunter2@relay.example?tls=none', 'must have implicit as its tls='],
    ['smtp://ann:hunter2@relay.example?tls=off', 'must have starttls or none as its tls='],
    ['smtp://ann:hunter2@relay.example?verify_tls=no', 'must have true or false as its verify_tls='],
    ['smtps://ann:hunter2@relay.example:587', 'must start with smtp:// for port 587'],
  ])('refuses the relay %s without repeating the password', (MAILSCOUT_RELAY, cause) => {
    const error = errorOf({ ...sound, MAILSCOUT_RELAY })
    expect(error).toContain(cause)
    expect(error).not.toContain('hunter2')
  })

  it('reports all errors at once', () => {
    const error = errorOf({
      MAILSCOUT_INBOX: 'http://x',
      MAILSCOUT_DNS: 'dns.example',
      LOG_LEVEL: 'loud',
      PORT: '0',
    })
    for (const name of ['COORDINATORS', 'RETURN_ADDRESS', 'INBOX', 'DNS'])
      expect(error).toContain(`MAILSCOUT_${name} `)
    expect(error).toContain('LOG_LEVEL must be one of')
    expect(error).toContain('PORT must be a whole number')
  })

  it.each([
    ['smtp://127.0.0.1', { kind: 'smtp', host: '127.0.0.1', port: 25 }],
    ['smtp://[::]:2525', { kind: 'smtp', host: '::', port: 2525 }],
    [
      'imaps://rt%40probe.example:p%2Fw%20d@mail.example/Scout%20Mail',
      {
        host: 'mail.example',
        port: 993,
        tls: 'implicit',
        user: 'rt@probe.example',
        password: 'p/w d',
        mailbox: 'Scout Mail',
      },
    ],
    ['imap://u:p@mail.example:1143', { host: 'mail.example', port: 1143, tls: 'starttls', mailbox: 'INBOX' }],
  ])('reads the inbox %s', (text, expected) => {
    expect(read({ MAILSCOUT_INBOX: text }).inbox).toMatchObject(expected)
  })

  it('quotes no password or token in an error', () => {
    const error = errorOf({
      ...sound,
      MAILSCOUT_INBOX: 'pop3://u:hunter2@host',
      MAILSCOUT_ENROLMENT_TOKEN: 'mse1.secret',
    })
    expect(error).not.toContain('hunter2')
    expect(error).not.toContain('mse1.secret')
  })

  it('accepts a well-formed enrolment token', () => {
    const { enrolmentToken } = new Installation()
    expect(read({ MAILSCOUT_ENROLMENT_TOKEN: enrolmentToken }).enrolmentToken).toBe(enrolmentToken)
  })

  it('accepts time servers with or without a port, or no clock check at all', () => {
    expect(read({ MAILSCOUT_DNS: '10.0.0.1 10.0.0.2:5353,fd00::1,[fd00::2]:5353' }).dnsServers).toEqual([
      '10.0.0.1',
      '10.0.0.2:5353',
      'fd00::1',
      '[fd00::2]:5353',
    ])
    expect(read({ MAILSCOUT_NTP: 'off' }).ntpServers).toEqual([])
    expect(read({ MAILSCOUT_NTP: 'time.example,10.0.0.1:1123' }).ntpServers).toEqual([
      { host: 'time.example', port: 123 },
      { host: '10.0.0.1', port: 1123 },
    ])
  })

  it('accepts networks and single addresses as allowed targets, but nothing partly valid', () => {
    expect(read({ MAILSCOUT_ALLOW_TARGETS: '10.1.0.0/16,127.0.0.1,fd00::/8' }).allowTargets).toEqual([
      '10.1.0.0/16',
      '127.0.0.1',
      'fd00::/8',
    ])
    for (const text of ['10.0.0.0/33', '10.0.0.0/', 'lan', '10.0.0.0/8/8', '10.0.0.0/x']) {
      expect(errorOf({ ...sound, MAILSCOUT_ALLOW_TARGETS: text })).toContain(
        'MAILSCOUT_ALLOW_TARGETS must be networks',
      )
    }
  })

  it.each([
    [
      'MAILSCOUT_COORDINATORS',
      '"wss://Mailscout.example./probe"',
      { coordinators: ['wss://mailscout.example/probe'] },
    ],
    ['MAILSCOUT_RETURN_ADDRESS', ' "rt@EU.probe.example." ', { returnAddress: 'rt@eu.probe.example' }],
    ['MAILSCOUT_INBOX', "'imaps://u:p@mail.example./INBOX'", { inbox: { host: 'mail.example' } }],
    ['MAILSCOUT_NTP', 'Time.example.', { ntpServers: [{ host: 'time.example', port: 123 }] }],
    ['MAILSCOUT_NTP', 'OFF', { ntpServers: [] }],
  ])('accepts %s as people write it: %s', (name, text, expected) => {
    expect(read({ [name]: text })).toMatchObject(expected)
  })

  it('keeps the capitals of a return address, with which the probe may have enrolled', () => {
    expect(read({ MAILSCOUT_RETURN_ADDRESS: 'RT@EU.Probe.example' }).returnAddress).toBe(
      'RT@EU.Probe.example',
    )
  })

  it('serves its state only if a port is given', () => {
    expect(read({ PORT: '9100', HOST: '127.0.0.1' }).status).toEqual({ host: '127.0.0.1', port: 9100 })
  })
})
