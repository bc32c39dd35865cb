/** The targets that people give to `mailscout check`. */
import { expect, test } from 'vitest'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { verifiesSmtp } from '../../../probe/checks/smtp/check.ts'
import { parseTarget, type ServiceTarget, urlOf } from '../../../probe/cli/target.ts'

const serviceTarget = (text: string) => parseTarget(text) as ServiceTarget

test.each([
  ['smtp://MX.Acme.Example.', 'smtp://mx.acme.example:25'],
  ['SMTPS://mx.example/', 'smtps://mx.example:465'],
  ['smtp://mx.example:587', 'submission://mx.example:587'],
  ['submission://mx.example:25', 'submission://mx.example:25'],
  ['imap://mx.example:143?TLS=None', 'imap://mx.example:143?tls=none'],
  ['imap://mx.example?tls=ssl', 'imaps://mx.example:993'],
  ['imaps://mx.example:143', 'imaps://mx.example:143'],
  ['pop3://[::1]:1110', 'pop3://[::1]:1110'],
  ['pop3s://Zürich.example', 'pop3s://xn--zrich-kva.example:995'],
  [' mx.example:993 ', 'imaps://mx.example:993'],
  ['smtp://?address=ann@Acme.example', 'smtp://?address=ann@acme.example'],
  ['[::1]:25', 'smtp://[::1]:25'],
])('%s is %s', (typed, url) => {
  expect(urlOf(serviceTarget(typed).service)).toBe(url)
  expect(serviceTarget(url)).toEqual(serviceTarget(typed))
})

test.each([
  ['Acme.Example.', 'acme.example'],
  ['zürich.example', 'xn--zrich-kva.example'],
  ['Ann <Ann@Acme.example>', 'Ann@acme.example'],
  ['mailto:ann@acme.example', 'ann@acme.example'],
])('%s is discovered as %s', (typed, subject) => {
  expect(parseTarget(typed)).toEqual({ subject })
})

test('a login needs a trusted certificate on port 25 too', () => {
  const verifies = (text: string) => verifiesSmtp(serviceTarget(text).service.target as TargetOf<'smtp'>)
  expect(verifies('smtp://mx.example?tls=starttls')).toBe(false)
  expect(verifies('smtp://ann@mx.example?tls=starttls')).toBe(true)
})

test('a user may contain an @, and an address a +', () => {
  expect(serviceTarget('imaps://ann@acme.example@mx.example:993/Sent%20Items?messages.warn=5')).toMatchObject(
    {
      user: 'ann@acme.example',
      service: { target: { host: 'mx.example', folder: 'Sent Items', messages: { warn: 5 } } },
    },
  )
  expect(serviceTarget('smtp://mx.example:25?address=a+b@acme.example')).toMatchObject({
    user: undefined,
    service: { target: { host: 'mx.example', address: 'a+b@acme.example' } },
  })
})

test.each([
  ['https://acme.example', 'Unknown scheme https://'],
  ['mx.example:2525', 'Port 2525 is not a standard mail port'],
  ['::1', 'as in smtp://[::1]'],
  ['two words', 'must be a domain'],
  ['imap://mx.example:99999', 'from 1 to 65535'],
  ['imap://mx.example:995', 'is for pop3s://'],
  ['imap://', 'must be a host name'],
  ['imaps://mx.example?tls=none', 'use imap://'],
  ['imap://mx.example?tls=required', 'tls must be one of implicit, starttls, none,'],
  ['pop3://mx.example?folder=x', 'Unknown option "folder"'],
  ['imap://mx.example?messages.fail=9', 'needs a login'],
  ['acme.example?tls=none', 'Options need a service'],
  ['imap://ann@mx.example?tls=none', 'could expose the password'],
  ['smtp://ann@mx.example', 'could expose the password'],
  ['smtps://ann@?address=ann@acme.example', 'no password is sent to a discovered MX'],
  ['pop3s://ann%0d%0aDELE@mx.example', 'control character'],
])('%s is refused: %s', (typed, message) => {
  expect(() => parseTarget(typed)).toThrow(message)
})

test.each([
  'imaps://ann:hunter2@mx.example',
  'imaps://ann:hunter2/?x@mx.example',
  'imaps://ann%3Ahunter2@mx.example',
  'ann:hunter2@acme.example',
  'imaps://ann@mx.example?password=hunter2',
])('the password in %s is refused without being quoted', (typed) => {
  expect(() => parseTarget(typed)).toThrow(/^(?!.*hunter).*MAILSCOUT_CHECK_PASSWORD/)
})
