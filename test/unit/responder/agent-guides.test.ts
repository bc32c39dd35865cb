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
