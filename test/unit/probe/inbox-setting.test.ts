/** The options that MAILSCOUT_INBOX accepts besides the address. */
import { describe, expect, it } from 'vitest'
import { errorMessage } from '../../../common/errors.ts'
import { parseInbox } from '../../../probe/inbox/setting.ts'

const exchange = 'imaps://rt%40probe.example@outlook.office365.com/INBOX'
const gmail = 'imaps://rt%40probe.example@imap.gmail.com'

describe("the probe's own inbox", () => {
  it.each([
    [
      'has a certificate and its key',
      'certificate=/etc/ssl/rt.pem&key=/etc/ssl/rt%20key.pem',
      '/etc/ssl/rt key.pem',
    ],
    ['has both in one file', 'certificate=/etc/ssl/rt.pem', '/etc/ssl/rt.pem'],
  ])('%s', (_, options, key) => {
    expect(parseInbox(`smtp://0.0.0.0:25?${options}`)).toMatchObject({
      tls: { certificate: '/etc/ssl/rt.pem', key },
    })
  })
})

describe('a return mailbox', () => {
  it.each([
    ['junk=Spam%20here', 'Spam here'],
    ['junk=off', false],
  ])('may name its spam folder: %s', (option, junk) => {
    expect(parseInbox(`imaps://u:p@mail.example/INBOX?${option}`)).toMatchObject({ password: 'p', junk })
  })

  it.each([
    [
      "at Exchange Online, in the application's own name",
      `${exchange}?tenant=probe.example&client_id=app&client_secret=a+b~c`,
      {
        tokenUrl: 'https://login.microsoftonline.com/probe.example/oauth2/v2.0/token',
        id: 'app',
        secret: 'a+b~c',
        scope: 'https://outlook.office365.com/.default',
      },
    ],
    [
      'at Exchange Online, in the name of a user',
      `${exchange}?tenant=common&client_id=app&refresh_token=0.AX`,
      {
        tokenUrl: 'https://login.microsoftonline.com/common/oauth2/v2.0/token',
        id: 'app',
        refreshToken: '0.AX',
        scope: 'https://outlook.office.com/IMAP.AccessAsUser.All offline_access',
      },
    ],
    [
      'at Gmail',
      `${gmail}?client_id=app&client_secret=s&refresh_token=1%2F%2F0g`,
      { tokenUrl: 'https://oauth2.googleapis.com/token', id: 'app', secret: 's', refreshToken: '1//0g' },
    ],
    [
      'at any other provider',
      'imaps://u@mail.example?token_url=https://id.mail.example/token&client_id=app&client_secret=s&scope=imap',
      { tokenUrl: 'https://id.mail.example/token', id: 'app', secret: 's', scope: 'imap' },
    ],
  ])('accepts access tokens %s', (_, text, oauth) => {
    const inbox = parseInbox(text)
    expect(inbox).toMatchObject({ kind: 'imap', tls: 'implicit', oauth })
    expect(inbox).not.toHaveProperty('password')
  })
})

describe('an invalid inbox', () => {
  it.each([
    ['smtp://0.0.0.0?key=/hunter2', /key= without certificate=/],
    ['smtp://0.0.0.0?cert=/hunter2', /may have these options, each with a value: certificate=, key=$/],
    ['imaps://u:hunter2@mail.example?junk=', /each with a value: junk=, client_id=/],
    ['imaps://u@mail.example/INBOX', /user and password are missing/],
    [`${exchange}?client_secret=hunter2`, /no client_id=/],
    [`${exchange}?client_id=app`, /needs client_secret= or refresh_token=/],
    [`${exchange}?client_id=app&client_secret=hunter2`, /needs a tenant= for Exchange Online/],
    [`${gmail}?client_id=app&client_secret=hunter2`, /needs refresh_token=: Google/],
    ['imaps://u:hunter2@mail.example?client_id=app&client_secret=s', /a user and no password/],
    [`${exchange}?client_id=app&client_secret=hunter2&token_url=http://id.example`, /an https:\/\/ address/],
    [
      `${exchange}?client_id=app&client_secret=s&token_url=https://u:hunter2@id.example`,
      /an https:\/\/ address, without user and password/,
    ],
    [`${exchange}?client_secret=hunter2%`, /invalid percent-encoding/],
  ])('is refused with the reason, without quoting its secrets: %s', (text, why) => {
    const error = (() => {
      try {
        return JSON.stringify(parseInbox(text))
      } catch (error) {
        return errorMessage(error)
      }
    })()
    expect(error).toMatch(why)
    expect(error).not.toContain('hunter2')
  })
})
