import { expect, test } from 'vitest'
import { readGuideChecksums } from '../../../coordinator/api/monitors/responder-files.ts'
import { responderGuide } from '../../../coordinator/api/monitors/responder-guide.ts'
import { readAccounts } from '../../../responder/agent/accounts.ts'

const address = 'scout@acme.example'
const input = {
  address,
  config: { root_keys: [], return_domains: [], addresses: [address] },
  publicUrl: 'https://mailscout.example',
  checksums: await readGuideChecksums('/nonexistent/mailscout-responder.cjs'),
}

test.each(['mailcow', 'mailu', 'docker-mailserver'] as const)('the agent reads the file for %s', (system) => {
  const { content = '' } = responderGuide(system, input).files.find(({ mode }) => mode === '0600') ?? {}
  expect(readAccounts(JSON.parse(content.replaceAll('""', '"mail.acme.example"')))).toMatchObject([
    { address, imap: { port: 993, tls: 'implicit' }, smtp: { port: 465, tls: 'implicit' } },
  ])
})

test('on Windows the folder is locked down before it gets the secret, and a task starts the agent', () => {
  const { install, steps } = responderGuide('microsoft365', { ...input, platform: 'windows' })
  expect(install).toBeNull()
  expect(steps.join('\n')).toMatch(/icacls C:\\ProgramData\\Mailscout .*agent\.json.*schtasks .* agent"/s)
})

const stepsOf = (...args: Parameters<typeof responderGuide>) => responderGuide(...args).steps.join('\n')

test('the folder of the program is locked down before IMail runs it', () => {
  expect(stepsOf('imail', input)).toMatch(/icacls C:\\Mailscout .*"program" alias/s)
})

test.each([
  ['mail.scout@acme.example', true],
  ['mail-scout_1@acme.example', false],
])('IMail may refuse an alias for %s: %s', (address, isOdd) => {
  expect(stepsOf('imail', { ...input, address }).includes('only letters, digits')).toBe(isOdd)
})

test('Exchange 2003 downloads nothing itself, because it lacks TLS 1.2', () => {
  expect(stepsOf('exchange-event-sink', input)).toMatch(/On that computer.*Save .*Copy both \.vbs files/s)
})

test('Exchange gets its certificate before IMAP starts, and its limit on port 587 is named', () => {
  expect(stepsOf('exchange', input)).toMatch(
    /-X509CertificateName.*-TlsCertificateName.*Restart-Service.*five messages a minute.*-MessageRateLimit/s,
  )
})
