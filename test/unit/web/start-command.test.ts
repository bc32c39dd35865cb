import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { writeEnrolmentToken } from '../../../common/wire/enrolment-token.ts'
import {
  type ReturnMethod,
  startCommand,
  type Typed,
} from '../../../coordinator/web/setup/probes/start-command.ts'
import { readProbeConfig } from '../../../probe/config.ts'

const token = writeEnrolmentToken(new Uint8Array(32), 'k'.repeat(43))
const blank = { domain: '', address: '', user: '', password: '', smtp: '', imap: '', networks: '' }
const start = (way: ReturnMethod, typed: Partial<Typed>) =>
  startCommand('https://scout.example', token, way, { ...blank, ...typed })

/** What a probe reads when a shell runs the command. */
function configOf(way: ReturnMethod, typed: Partial<Typed>) {
  const script = start(way, typed).command?.replace(/mailscout probe$/, '/usr/bin/env') ?? ''
  const lines = execFileSync('/bin/sh', ['-c', script], { env: {}, encoding: 'utf8' })
  return readProbeConfig(
    Object.fromEntries([...lines.matchAll(/^(\w+)=(.*)$/gm)].map((line) => line.slice(1))),
  )
}

test('any password reaches the probe as it was typed', () => {
  const password = ` p@ss:w/ö#r?d%20'"$HOME!*(~)\\ `
  const account = {
    address: 'scout+eu@Bücher.example',
    smtp: 'smtp.p.example:587',
    imap: 'imaps://imap.p.example',
  }
  const user = 'scout+eu@xn--bcher-kva.example'
  expect(configOf('relay', { ...account, password })).toMatchObject({
    coordinators: ['wss://scout.example/probe'],
    returnAddress: user,
    relay: { host: 'smtp.p.example', port: 587, tls: 'starttls', login: { user, password } },
    inbox: { host: 'imap.p.example', port: 993, secure: true, user, password },
  })
})

test('the command can give the probe its own inbox, or none', () => {
  expect(
    configOf('inbox', { domain: ' EU.probe.example. ', networks: '10.0.0.0/8, fd00::/8' }),
  ).toMatchObject({
    returnAddress: 'rt@eu.probe.example',
    inbox: { kind: 'smtp', port: 25 },
    allowTargets: { length: 2 },
  })
  expect(configOf('none', { domain: 'eu.probe.example' }).returnAddress).toBeUndefined()
})

test.each<[ReturnMethod, Partial<Typed>]>([
  ['inbox', { domain: 'eu.probe.example;x' }],
  ['none', { networks: 'office' }],
  ['relay', { address: "o'brien@p.example" }],
  ['relay', { smtp: 'ann:secret@smtp.p.example' }],
])('%s with %o gives an error and no command', (way, typed) => {
  const { command, errors } = start(way, typed)
  expect([command, Object.keys(errors)]).toEqual([undefined, Object.keys(typed)])
})
