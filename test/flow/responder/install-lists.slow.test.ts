/** install.sh with several addresses, and what it proves before it reports success. */

import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { recipientHash } from '../../../common/mail/token.ts'
import { shProgramPath } from '../../../coordinator/api/monitors/responder-files.ts'
import {
  addUser,
  bundle,
  command,
  configFile,
  deliver,
  done,
  everything,
  folder,
  forwardFile,
  install,
  installed,
  read,
  script,
  server,
  settings,
  tool,
  useFakeServer,
  write,
} from '../../support/responder/fake-server.ts'
import { makeKeys, makeTestMail, makeToken, root, target } from '../../support/responder/mails.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

useFakeServer()

const config = () => JSON.parse(read(configFile))
const mailTo = (address: string) => makeTestMail(makeToken({ rcpt: recipientHash(address) }), address)
const isAnswered = (address: string) => {
  write('answer', '')
  expect(deliver(mailTo(address))).toEqual(done)
  return read('answer') !== ''
}
const many = (count: number) => Array.from({ length: count }, (_, at) => `scout@customer-${at}.example`)
const listFile = (content: string | Buffer) => {
  writeFileSync(join(folder, 'list'), content)
  return ['--addresses-from', join(folder, 'list')]
}
/** It takes any number of addresses in one .forward, and has no tool that could be asked for a route. */
const onOpenSmtpd = ['--system', 'opensmtpd']
const forms = [
  ['Node.js', bundle],
  ['sh', shProgramPath],
]

describe('several addresses', () => {
  test('are all answered, and removed one by one', () => {
    installed(...onOpenSmtpd, '--address', 'scout@second.example', '--address', 'probe@third.example')
    expect([target, 'scout@second.example'].map(isAnswered)).toEqual([true, true])
    expect(script('--uninstall', '--address', 'Scout@Second.example').status).toBe(0)
    expect([target, 'scout@second.example'].map(isAnswered)).toEqual([true, false])
    script('--uninstall', '--address', 'probe@third.example')
    expect(existsSync(join(server, 'home/probe/.forward'))).toBe(false)
    expect(isAnswered(target)).toBe(true)
  })

  variant('an address that was never installed removes nothing', () => {
    installed()
    const before = everything()
    expect(script('--uninstall', '--address', 'typo@customer.example').stdout).toContain(
      'not installed for typo@',
    )
    expect(script('--uninstall', ...listFile('\n')).stderr).toContain('is empty')
    expect(script('--uninstall', '--address', '').stderr).toContain('is empty')
    expect(everything()).toEqual(before)
  })

  variant('the last one takes the responder along, because an empty list would mean any address', () => {
    installed()
    script('--uninstall', '--address', `${target},old@customer.example`)
    expect([command, join(server, configFile), join(server, forwardFile)].filter(existsSync)).toEqual([])
  })

  variant.each(forms)('20,000 come from a file and raise the reply limit, for %s', (_, program) => {
    installed(...onOpenSmtpd, '--program', program, ...listFile(many(20_000).join('\n')))
    expect(['scout@customer-19999.example', 'scout@customer-20000.example'].map(isAnswered)).toEqual([
      true,
      false,
    ])
    expect(config().replies_per_hour).toBe(60 * 20_002)
  })

  test.each<[string, string | Buffer]>(
    firstInGate(1, [
      ['Windows', Buffer.from('\ufeffa@one.example\r\nb@two.example\r\n', 'utf16le')],
      ['a UTF-8 mark and no last line break', '\ufeffa@one.example\nb@two.example'],
      ['an old Mac', 'a@one.example\rb@two.example\r'],
      ['a spreadsheet', '"A@One.example";"b@two.example";\n'],
      ['a name between two addresses', 'a@one.example\tBob <b@two.example>\n'],
      ['an address book', 'Ann Lee <a@one.example>, mailto:b@two.example\n'],
      ['comments, blanks and repeats', '# ours\n\n  a@one.example \n\tb@two.example.\na@one.example\n'],
    ]),
  )('a file may come with %s', (_, content) => {
    installed(...onOpenSmtpd, ...listFile(content))
    expect(config().addresses).toEqual(['old@customer.example', 'a@one.example', 'b@two.example', target])
  })
})

describe('nothing is changed', () => {
  const refused = (options: string[], text: RegExp) => {
    const before = everything()
    expect(install(...options)).toMatchObject({ status: 1, stderr: expect.stringMatching(text) })
    expect(everything()).toEqual(before)
  }

  test.each(firstInGate(1, forms))('if the responder for %s rejects the new settings', (_, program) => {
    installed('--program', program)
    refused(['--program', program, '--root-keys', 'short'], /would reject its new settings: .*43 characters/s)
    refused(
      [...onOpenSmtpd, '--program', program, ...listFile(many(50_000).join('\n'))],
      /50000.*it has 50002/,
    )
  })

  test.each(
    firstInGate(1, [
      ['a domain', 'a@one.example\ntwo.example\n', /not a mail address: two.example/],
      ['another letter at its start', 'über@one.example\n', /not ASCII/s],
      ['other letters', 'scout@zürich.example\n', /zürich.*xn-- form/s],
    ]),
  )('if a file has %s', (_, content, text) => refused(listFile(content), text))

  variant('if a released responder would cut the list', () => {
    const old = join(folder, 'old.sh')
    writeFileSync(old, '[ "$1" = --version ] && echo mailscout-responder sh || exit 75')
    const unchecked = ['--program', old, '--sha256', '']
    refused([...onOpenSmtpd, ...unchecked, ...listFile(many(50).join('\n'))], /too old/)
    expect(installed(...unchecked)).toContain('too old to check its settings')
  })

  variant('if an option has nothing to apply to, or the settings are broken', () => {
    installed()
    const before = everything()
    expect(script('--drop-tests').stderr).toContain('applies to addresses')
    expect(script('--service').stderr).toContain('needs an address')
    expect(everything()).toEqual(before)
    write(configFile, '{')
    expect(script('--uninstall', '--address', target).stderr).toContain('is it JSON?')
    expect(existsSync(command)).toBe(true)
  })

  test('if the mail server has no way to answer a local part', () =>
    refused([...onOpenSmtpd, '--local-part', 'scout'], /needs Postfix or Exim/))

  variant('if the last step fails, with a new user or an existing .forward', () => {
    tool('sendmail', 'echo "$2... User unknown"')
    refused(['--system', 'sendmail'], /does not deliver scout@customer.example/)
    addUser()
    write(forwardFile, '# mine\nbob@b.example\n\n')
    refused(['--system', 'sendmail'], /does not deliver/)
  })

  test('if the run is interrupted', () => {
    write('etc/aliases', 'scout: bob\n')
    tool('newaliases', `[ -e ${folder}/killed ] || { touch ${folder}/killed; kill $PPID; }`)
    refused([], /^$/)
  })
})

describe('a mailbox that keeps test messages', () => {
  variant('is named, unless copies were asked for or there is no mailbox', () => {
    expect(installed()).not.toContain('also gets')
    script('--uninstall', '--keep-data')
    addUser()
    expect(installed()).toMatch(/also gets each test message.*\n {2}scout@customer.example\n.*--drop-tests/)
    expect(installed('--keep-copies')).not.toContain('also gets')
  })

  test('is not cut off where test messages cannot be told from other mail', () => {
    addUser()
    expect(install(...onOpenSmtpd, '--drop-tests').stderr).toContain('cannot keep test messages out')
    expect(existsSync(join(server, forwardFile))).toBe(false)
  })
})

test.each(firstInGate(1, forms))(
  'a reply for another address does not end the wait, with %s',
  (_, program) => {
    const arrives = (address: string) => {
      writeFileSync(join(folder, 'mail'), mailTo(address))
      tool('sleep', `'${command}' <'${join(folder, 'mail')}'`)
      return install('--program', program, '--wait', '2')
    }
    expect(arrives('old@customer.example')).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(`answered no test of:\n  ${target}\n`),
    })
    expect(arrives(target)).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`sent, for ${target}`),
    })
  },
)

variant.each(['50', '1e6'])('a reply limit of %s stays', (limit) => {
  write(configFile, `{"addresses": ["old@customer.example"], "replies_per_hour": ${limit}}`)
  installed(...onOpenSmtpd, ...listFile(many(limit === '50' ? 2 : 1000).join('\n')))
  expect(config().replies_per_hour).toBe(Number(limit))
})

test('an address that the server does not host is not reported as installed', () => {
  const text = script('--program', bundle, ...settings.with(1, 'scout@elsewhere.example')).stdout
  expect(text).toMatch(/does not host elsewhere.example.*will not be answered yet/s)
})

variant('root keys are added, or replaced with no other option', () => {
  const [second, third] = [makeKeys().x, makeKeys().x]
  installed('--root-keys', second)
  expect(config().root_keys).toEqual([root.x, second])
  const before = config()
  expect(script('--root-keys', third, '--replace-root-keys').status).toBe(0)
  expect(config()).toEqual({ ...before, root_keys: [third] })
  expect(isAnswered(target)).toBe(false)
})
