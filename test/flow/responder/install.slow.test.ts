/** install.sh for one address, on each kind of mail server. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import {
  addUser,
  beServer,
  bundle,
  command,
  configFile,
  deliver,
  done,
  everything,
  eximLine,
  folder,
  forwardFile,
  install,
  installed,
  letter,
  path,
  pipeLine,
  read,
  run,
  script,
  scriptPath,
  server,
  settings,
  tool,
  tools,
  useFakeServer,
  write,
} from '../../support/responder/fake-server.ts'
import { makeTestMail, makeToken, probe, root, target } from '../../support/responder/mails.ts'
import { frontProxy, proxyAnswers } from '../../support/servers/front-proxy.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

useFakeServer()

describe('after the installation', () => {
  test.each(
    firstInGate(2, [
      ['postfix', pipeLine, () => undefined],
      ['exim', eximLine, () => beServer('exim4')],
      ['opensmtpd', pipeLine, () => beServer('smtpctl')],
      ['sendmail', pipeLine, () => beServer('sendmail.sendmail')],
    ]),
  )('%s answers a genuine message and ignores others, without output', (system, line, prepare) => {
    prepare()
    expect(installed()).toContain(`mail server: ${system}\n`)
    expect(read(forwardFile)).toBe(`${line}\n`)
    expect(deliver(letter)).toEqual(done)
    expect(existsSync(join(server, 'answer'))).toBe(false)
    expect(deliver(makeTestMail())).toEqual(done)
    const answer = readReturnedMail(read('answer'), { rootKeysX: [root.x], probeX: probe.x })
    expect(answer.kind).toBe('returned')
  })

  test('existing settings are kept and extended', () => {
    installed()
    expect(JSON.parse(read(configFile))).toEqual({
      root_keys: [root.x],
      return_domains: ['probe.example'],
      addresses: ['old@customer.example', target],
      state_dir: join(server, 'var/lib/mailscout-responder'),
      sendmail: join(tools, 'answers'),
    })
  })

  variant('settings without addresses still apply to all addresses', () => {
    write(configFile, '{"addresses": []}')
    installed()
    expect(JSON.parse(read(configFile)).addresses).toEqual([])
  })

  variant('settings that Windows has saved are extended too', () => {
    writeFileSync(join(server, configFile), '\ufeff{\r\n"addresses": [\r\n"a@[192.0.2.1]"\r\n]}', 'utf16le')
    installed()
    expect(JSON.parse(read(configFile)).addresses).toEqual(['a@[192.0.2.1]', target])
  })

  variant.each([
    ['procmail', 'home/scout/.procmailrc'],
    ['maildrop', 'home/scout/.mailfilter'],
  ])("our rules for %s appear once, before the user's, until they are uninstalled", (system, file) => {
    addUser()
    write(file, 'MINE=1\n')
    installed('--system', system)
    installed('--system', system, '--keep-copies')
    expect(read(file)).toMatch(/^# Mailscout: begin\n[^#]+# Mailscout: end\nMINE=1\n$/)
    script('--uninstall')
    expect(read(file)).toBe('MINE=1\n')
  })

  variant('a second run changes nothing', () => {
    installed()
    const before = everything()
    const text = installed()
    expect(everything()).toEqual(before)
    expect(text).not.toMatch(/^(write|make|link|run)/m)
  })

  test('uninstalling leaves what was there before', () => {
    rmSync(join(server, 'etc/mailscout'), { recursive: true })
    addUser()
    write(forwardFile, '\\scout, bob@customer.example\n')
    write('etc/smrsh/other', '')
    const before = everything()
    installed()
    expect(everything()).not.toEqual(before)
    const { status, stderr } = script('--uninstall')
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
    expect(everything()).toEqual(before)
    expect(script('--uninstall').status).toBe(0)
  })
})

describe('it waits for the first test message', () => {
  /** Makes a message arrive instead of waiting. */
  const meanwhile = (mail: string) => {
    writeFileSync(join(folder, 'mail'), mail)
    tool('sleep', `'${command}' <'${join(folder, 'mail')}'`)
  }

  test('and says that it was answered', () => {
    meanwhile(makeTestMail())
    expect(installed('--wait', '3')).toMatch(/a test message arrived and the reply was sent/)
  })

  test.each(
    firstInGate(1, [
      [204, /asked Mailscout for a test/],
      [429, /could not ask Mailscout for a test.*HTTP 429.*Test now/],
    ]),
  )('after it has asked for one, and got HTTP %i', async (status, said) => {
    const asked: string[] = []
    await using coordinator = createServer((request, response) => {
      if (request.method !== 'POST') return void response.end(readFileSync(bundle))
      asked.push(`${request.url}`)
      response.writeHead(status).end()
    }).listen(0, '127.0.0.1')
    await once(coordinator, 'listening')
    meanwhile(makeTestMail())
    const from = `http://127.0.0.1:${(coordinator.address() as AddressInfo).port}/responder`
    const options = ['--from', from, ...settings, '--wait', '3', '--request-test', 'id.token']
    const env = { PATH: path, MAILSCOUT_PREFIX: server }
    const run = (...more: string[]) =>
      promisify(execFile)('/bin/sh', [scriptPath, ...options, ...more], { env })
    await run('--dry-run')
    expect((await run()).stdout).toMatch(said)
    expect(asked).toEqual(['/responder/tests/id.token'])
  })

  variant('and says why it was not', () => {
    meanwhile(makeTestMail(makeToken({ rcpt: 'A'.repeat(43) })))
    expect(install('--wait', '3')).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/got no reply: .*"other_recipient"/),
    })
  })

  variant('and says where to look if none comes', () => {
    meanwhile(letter)
    expect(install('--wait', '2')).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/no test message arrived\. Check the mail server's log/),
    })
  })
})

test('the program is downloaded from the coordinator', async () => {
  const coordinator = createServer((request, response) => {
    response.statusCode = request.url === '/responder/mailscout-responder.cjs' ? 200 : 404
    response.end(readFileSync(bundle))
  }).listen(0, '127.0.0.1')
  await once(coordinator, 'listening')
  const from = `http://127.0.0.1:${(coordinator.address() as AddressInfo).port}`
  const env = { PATH: path, MAILSCOUT_PREFIX: server }
  const download = (url: string) =>
    promisify(execFile)('/bin/sh', [scriptPath, '--from', url, ...settings], { env })
  await expect(download(`${from}/nowhere`)).rejects.toThrow('/nowhere/mailscout-responder.cjs cannot be')
  await download(`${from}/responder/`)
  coordinator.close()
  expect(read('usr/local/lib/mailscout/mailscout-responder.cjs')).toBe(readFileSync(bundle, 'utf8'))
})

variant.each(proxyAnswers)(
  "a proxy's HTTP %i is named instead of a wrong checksum",
  async (status, named) => {
    const from = ['--from', `http://${await frontProxy(status)}`, '--sha256', '0'.repeat(64)]
    const env = { PATH: path, MAILSCOUT_PREFIX: server }
    const running = promisify(execFile)('/bin/sh', [scriptPath, ...from, ...settings], { env })
    await expect(running).rejects.toMatchObject({ stderr: expect.stringMatching(named) })
  },
)

describe('a mailbox that is in use', () => {
  // Postfix stops at a line that defers, so ours comes before any mailbox that would get a duplicate.
  const comment = '# mine\n\nal@b.example,\n'
  test.each(
    firstInGate(2, [
      ['without .forward keeps its mail', undefined, `${pipeLine}\n\\scout\n`],
      ['keeps its other addresses', `bob@b.example\n${comment}`, `${pipeLine}\nbob@b.example\n${comment}`],
      ['gets the pipe of the older guide mended', `\\scout, "|${command}"\n`, `${pipeLine}\n\\scout\n`],
      [
        'gets a pipe between others mended',
        `a@b.example, "|${command}", \\scout\n`,
        `${pipeLine}\na@b.example, \\scout\n`,
      ],
      ['gets the plain pipe of the older guide mended', `|${command}\n`, `${pipeLine}\n`],
      [
        'keeps a responder of its own making',
        '"|env A=b mailscout-responder"\n',
        '"|env A=b mailscout-responder"\n',
      ],
    ]),
  )('%s', (_, before, after) => {
    addUser()
    if (before !== undefined) write(forwardFile, before)
    installed()
    expect(read(forwardFile)).toBe(after)
    installed()
    expect(read(forwardFile)).toBe(after)
  })

  variant('and whose address is an alias keeps its existing recipients', () => {
    write('etc/aliases', '# scout: nobody\npostmaster: root\nScout: bob,\n\tal\n')
    installed()
    expect(read('etc/aliases')).toBe('# scout: nobody\npostmaster: root\nScout: mailscout, bob,\n\tal\n')
    expect(read('newaliases')).toBe('renewed\n')
    expect(deliver(makeTestMail(), 'home/mailscout/.forward')).toEqual(done)
    expect(installed()).not.toMatch(/newaliases/)
    script('--uninstall')
    expect(read('etc/aliases')).toBe('# scout: nobody\npostmaster: root\nScout: bob,\n\tal\n')
  })
})

describe('when Node is gone or broken', () => {
  const spoilNode = (text: string) => {
    const launcher = read('usr/local/bin/mailscout-responder')
    tool('broken', text)
    writeFileSync(
      command,
      launcher.replace(/^node=.*$/m, `node='${join(tools, text === '' ? 'none' : 'broken')}'`),
    )
  }
  test.each(
    firstInGate(1, [
      ['gone', ''],
      ['broken', 'echo "cannot load libnode.so" >&2; exit 127'],
      ['killed for a system call', 'kill -SYS $$'],
    ]),
  )('%s: the sh version answers', (_, text) => {
    installed()
    spoilNode(text)
    expect(deliver(letter)).toEqual(done)
    expect(deliver(makeTestMail())).toEqual(done)
    expect(readReturnedMail(read('answer'), { rootKeysX: [root.x], probeX: probe.x }).kind).toBe('returned')
  })

  test('the message waits, with both reasons, if the sh version cannot answer either', () => {
    write(configFile, '{"submit": "mx"}')
    expect(installed()).toMatch(/sh version cannot take over.*no setting submit/)
    spoilNode('kill -SYS $$')
    expect(deliver(makeTestMail())).toMatchObject({
      status: 75,
      stderr: expect.stringMatching(/^4\.3\.0 .*does not run.*no setting submit/),
    })
    expect(deliver('Subject: about Mailscout\n\nHello!\n')).toEqual(done)
  })

  variant('a crash after the reply causes no second one', () => {
    installed()
    spoilNode('node "$@"; kill -SYS $$')
    deliver(makeTestMail())
    expect(read('var/lib/mailscout-responder/responder.log').match(/"answered"/g)).toHaveLength(1)
  })

  variant('out of time: a genuine message is deferred, and others are not', () => {
    installed()
    spoilNode('kill -9 $$')
    expect(deliver(makeTestMail())).toEqual({
      status: 75,
      stdout: '',
      stderr: expect.stringMatching(/^4\.3\.0 mailscout-responder: \S+ does not run/),
    })
    expect(deliver(letter)).toEqual(done)
    expect(read('var/lib/mailscout-responder/pipe.log')).toMatch(/status \d+: /)
  })

  variant('a crash after the message was read defers it', () => {
    installed()
    spoilNode('cat >/dev/null; exit 1')
    expect(deliver(letter).status).toBe(75)
  })

  variant('Exim gets status 75 and no output, even if everything is missing', () => {
    beServer('exim4')
    installed()
    rmSync(command)
    expect(deliver(makeTestMail())).toEqual({ ...done, status: 75 })
  })

  variant("the program's error reaches Postfix, whatever warnings Node prints first", () => {
    installed()
    write(configFile, '{')
    expect(deliver(makeTestMail())).toMatchObject({
      status: 75,
      stderr: expect.stringMatching(/^4\.3\.0 mailscout-responder: .*not JSON/),
    })
  })
})

describe('nothing is changed', () => {
  test('by a dry run, which says what it would do', () => {
    const before = everything()
    const text = installed('--dry-run')
    expect(everything()).toEqual(before)
    expect(text).toContain('would create the user scout\n')
    expect(text).toContain(`would write ${command}\n`)
    expect(text).toContain(pipeLine)
    installed()
    const full = everything()
    expect(script('--uninstall', '--dry-run').stdout).toContain(`would remove ${command}\n`)
    expect(everything()).toEqual(full)
  })

  test.each<[string, string[], () => void, RegExp]>([
    [
      'a local program is not of this release',
      ['--program', scriptPath],
      () => undefined,
      /not the expected program/,
    ],
    ['the program is another', ['--sha256', 'ab'], () => undefined, /its SHA-256 is \w{64}, not ab/],
    ['the settings are no JSON', [], () => write(configFile, '{'), /is it JSON/],
    ['the mail server is unknown', ['--system', 'qmail'], () => undefined, /unknown system qmail/],
    ['the address is none', ['--address', 'scout'], () => undefined, /not a mail address: scout/],
    [
      'the address could mislead a shell',
      ['--address', '$(id)@b.example'],
      () => undefined,
      /cannot belong to a regular user/,
    ],
    ['an option is misspelt', ['--adress', 'x'], () => undefined, /unknown option --adress/],
    [
      'Postfix runs no pipes',
      [],
      () => tool('postconf', 'echo alias'),
      /allow_mail_to_commands=alias,forward/,
    ],
    ['only root can run Node', [], () => tool('su', '[ $3 != nobody ]'), /only root can run .*node/],
    ['the time to wait is none', ['--wait', 'long'], () => undefined, /--wait takes seconds: long/],
    [
      'Node is too old',
      ['--node', join(tools, 'old')],
      () => tool('old', 'echo 16'),
      /is Node.js 16, but 18/,
    ],
  ])('if %s', (_, options, prepare, text) => {
    prepare()
    const before = everything()
    const { status, stderr } = install(...options)
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringMatching(text) })
    expect(everything()).toEqual(before)
  })
})

test('sendmail gets a user with a shell, and the program where smrsh looks', () => {
  beServer('sendmail.sendmail')
  mkdirSync(join(server, 'etc/mail/smrsh'), { recursive: true })
  symlinkSync(command, join(server, 'etc/mail/smrsh/mailscout-responder'))
  installed()
  expect(read('etc/passwd')).toMatch(/^scout:.*:\/bin\/sh$/m)
  // A symlink would bounce mail as soon as it dangles.
  rmSync(command)
  rmSync(join(server, 'usr/local/lib/mailscout'), { recursive: true })
  const inFolder = join(server, 'etc/mail/smrsh/mailscout-responder')
  expect(run(inFolder, [], makeTestMail()).status).toBe(75)
  expect(run(inFolder, [], letter)).toEqual(done)
  addUser('/usr/sbin/nologin')
  expect(install()).toMatchObject({ status: 1, stderr: expect.stringContaining('usermod -s /bin/sh scout') })
})

test("the user who runs the pipe can read the files, whatever root's umask", () => {
  run('/bin/sh', ['-c', `umask 077; sh ${scriptPath} "$@"`, 'sh', '--program', bundle, ...settings], '', {
    MAILSCOUT_PREFIX: server,
  })
  const mode = (name: string) => (statSync(join(server, name)).mode & 0o777).toString(8)
  expect(mode('usr/local/bin/mailscout-responder')).toBe('755')
  expect(mode('usr/local/lib/mailscout')).toBe('755')
  expect(mode(configFile)).toBe('644')
  expect(mode(forwardFile)).toBe('644')
})

describe('on other systems', () => {
  test('FreeBSD gets its own su, which takes no shell', () => {
    addUser('/usr/sbin/nologin')
    tool('uname', 'echo FreeBSD')
    tool('su', '[ "$1 $3 $#" = "-m -c 4" ] && exec /bin/sh -c "$4"')
    installed()
    expect(read(forwardFile)).toContain(pipeLine)
    expect(script('--uninstall').status).toBe(0)
    expect(existsSync(join(server, forwardFile))).toBe(false)
  })

  test('Dovecot 2.4 gets settings in its own syntax, and the script verifies that it reads them', () => {
    const settingsFile = 'etc/dovecot/conf.d/99-mailscout.conf'
    const doveconf = (more: string) => tool('doveconf', `[ "$1" != -n ] || { echo '  sieve = yes'; ${more} }`)
    tool('dovecot', 'echo "2.4.1 (7d8c0e5759)"')
    tool('doveadm', 'echo 1000')
    tool('sievec', '')
    doveconf('')
    expect(install('--system', 'sieve').stderr).toContain('Dovecot does not read')
    doveconf(`cat ${join(server, settingsFile)} 2>/dev/null;`)
    installed('--system', 'sieve')
    expect(read(settingsFile)).toContain('sieve_script mailscout {\n  type = before')
    expect(read(settingsFile)).not.toContain('plugin {')
  })
})

variant('--envelope-from sets the sender of replies, and replaces an earlier one', () => {
  installed('--envelope-from', 'first@customer.example')
  installed('--envelope-from', 'Bounces@customer.example')
  expect(JSON.parse(read(configFile)).envelope_from).toBe('bounces@customer.example')
  expect(deliver(makeTestMail())).toEqual(done)
  expect(install('--envelope-from', target).stderr).toContain('must not be the test address')
})
