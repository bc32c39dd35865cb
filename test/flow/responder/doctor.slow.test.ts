/** `explain` and `doctor` of the bundle, as an administrator runs them on the mail host. */
import { spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import {
  chmodSync,
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { freePort } from '../../../demo/free-port.ts'
import { buildResponder } from '../../../scripts/build-responder.ts'
import { makeTestMail, makeToken, returnAddress, root, target } from '../../support/responder/mails.ts'
import { acceptingScript, scriptServer } from '../../support/servers/smtp-script-server.ts'

let directory: string
let bundle: string
const at = (name: string) => join(directory, name)

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'responder-doctor-'))
  bundle = await buildResponder(at('mailscout-responder.cjs'))
})
afterAll(() => rmSync(directory, { recursive: true, force: true }))
beforeEach(() => {
  for (const name of readdirSync(directory))
    if (name !== 'mailscout-responder.cjs') rmSync(at(name), { recursive: true, force: true })
  writeConfig()
})

function writeConfig(changes: object = {}): void {
  const config = {
    root_keys: [root.x],
    return_domains: ['probe.example'],
    addresses: [target],
    state_dir: at('state'),
    sendmail: at('sendmail'),
    ...changes,
  }
  writeFileSync(at('responder.json'), JSON.stringify(config))
}

type Ended = { status: number | null; stdout: string; stderr: string }

async function run(args: string[], input = '', node = process.execPath): Promise<Ended> {
  const env = { HOME: at('home'), MAILSCOUT_RESPONDER_CONFIG: at('responder.json') }
  const child = spawn(node, [bundle, ...args], { env, stdio: 'pipe' })
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (text: string) => {
      output[name] += text
    })
  }
  // Most commands read no input, and may have exited already.
  child.stdin.on('error', () => {})
  child.stdin.end(input)
  const [status] = await once(child, 'close')
  return { status, ...output }
}

describe('explain', () => {
  test('says that a test message would be answered, sends nothing and leaves no trace', async () => {
    const before = readdirSync(directory)
    const { status, stdout, stderr } = await run(['explain'], makeTestMail())
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
    expect(stdout).toMatch(/^(ok .*\n){7}/)
    expect(stdout).toContain(`The reply would go to ${returnAddress}`)
    expect(stdout).toContain('This message would get a reply.')
    expect(readdirSync(directory)).toEqual(before)
  })

  test('says why another message would not be answered', async () => {
    const { status, stdout } = await run(['explain'], 'Subject: hello\n\nhello\n')
    expect(status).toBe(0)
    expect(stdout).toMatch(
      /FAULT {2}It carries no Mailscout token.*\n +→ .*\nThis message would not get a reply\.\n$/,
    )
  })

  test('lists every configuration error, and exits with 75 so that a message from an alias is deferred', async () => {
    writeConfig({ adresses: [], from: 'x' })
    const { status, stdout } = await run(['explain'], makeTestMail())
    expect(status).toBe(75)
    expect(stdout).toMatch(/FAULT .*2 error\(s\):\n +adresses: .*\n +from: .*\n +→ Fix this first/)
  })
})

describe('doctor', () => {
  const sendmail = (mode = 0o755) => {
    writeFileSync(at('sendmail'), '#!/bin/sh\n')
    chmodSync(at('sendmail'), mode)
  }
  const submitBy = (port: number) => writeConfig({ sendmail: undefined, submit: { host: '127.0.0.1', port } })

  test('finds no problem in a correct setup, and leaves no trace', async () => {
    sendmail()
    const before = readdirSync(directory)
    const { status, stdout, stderr } = await run(['doctor', '--here'])
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
    expect(stdout.split('\n')).toEqual([
      expect.stringMatching(/^ok .*Node \d+/),
      expect.stringMatching(/^ok .*responder\.json is valid.*scout@customer\.example/),
      `ok     State is stored in ${at('state')}.`,
      'note   No test message has arrived here yet.',
      `ok     Replies are sent through ${at('sendmail')}.`,
      '',
    ])
    expect(readdirSync(directory)).toEqual(before)
  })

  test('shows the outcome of the last test message', async () => {
    sendmail()
    await run([], makeTestMail())
    expect((await run(['doctor', '--here'])).stdout).toMatch(
      /note {3}The last reply to a test message was sent at 20/,
    )
    writeFileSync(at('sendmail'), '#!/bin/sh\nexit 75\n')
    expect((await run([], makeTestMail())).status).toBe(75)
    expect((await run(['doctor', '--here'])).stdout).toMatch(/a reply could not be sent: .*status 75/)
    await run([], makeTestMail(makeToken({ rcpt: 'A'.repeat(43) })))
    expect((await run(['doctor', '--here'])).stdout).toMatch(/got no reply: other_recipient/)
  })

  test.each<[string, () => unknown, RegExp]>([
    ['no configuration', () => rmSync(at('responder.json')), /cannot be read: ENOENT.*\n +→ Create it/],
    ['a faulty configuration', () => writeConfig({ from: 'x' }), /1 error\(s\):\n +from: .*\n +→ Correct it/],
    ['no sendmail', () => {}, /Replies cannot be sent.*\n +→ Set "sendmail"/],
    ['a sendmail that nobody may run', () => sendmail(0o644), /Replies cannot be sent/],
    [
      'no place for the state',
      () => ['state', 'home'].map((name) => writeFileSync(at(name), 'a file, not a folder')),
      /State cannot be stored.*\n +→ Create the directory: install -d/,
    ],
    [
      'a relay that is down',
      async () => submitBy(await freePort()),
      /cannot be sent through 127\.0\.0\.1, port \d+: .*\n +→ Check "submit"/,
    ],
  ])('%s is reported with its fix', async (_, spoil, text) => {
    await spoil()
    const { status, stdout } = await run(['doctor', '--here'])
    expect(status).toBe(1)
    expect(stdout).toMatch(text)
  })

  test('checks whether a relay accepts the null sender, without sending a message', async () => {
    await using relay = await scriptServer(acceptingScript())
    submitBy(relay.port)
    expect((await run(['doctor', '--here'])).stdout).toMatch(
      /ok .*Replies can be sent through .*accepts mail from <>/,
    )
    expect(relay.received.filter((line) => !/^(EHLO|MAIL FROM:<>|QUIT)/.test(line))).toEqual([])
    const mail = { expect: /^MAIL/, say: '501 5.1.7 Invalid MAIL FROM address' }
    await using strict = await scriptServer(acceptingScript({ mail }))
    submitBy(strict.port)
    const { status, stdout } = await run(['doctor', '--here'])
    expect(status).toBe(1)
    expect(stdout).toMatch(/FAULT .*501 5\.1\.7.*\n +→ .*set "envelope_from"/)
  })

  test('return domains without their own mail server are not a problem', async () => {
    const dns = createSocket('udp4')
    dns.on('message', (query, from) => {
      const answer = Buffer.from(query)
      answer.writeUInt16BE(0x8183, 2) // a response, NXDOMAIN
      dns.send(answer, from.port, from.address)
    })
    await new Promise<void>((resolve) => dns.bind(0, '127.0.0.1', resolve))
    writeConfig({ sendmail: undefined, submit: 'mx', dns: [`127.0.0.1:${dns.address().port}`] })
    const { status, stdout } = await run(['doctor', '--here'])
    dns.close()
    expect(stdout).toMatch(/note {3}DNS has no record of the mail server of probe\.example/)
    expect(status).toBe(0)
  })

  test("runs as the user of the pipe, without the caller's environment", async () => {
    const me = userInfo().username
    const user = me === 'root' ? 'nobody' : me
    chmodSync(directory, 0o755)
    // The checkout's Node may be in a folder that only its owner can enter, such as /root.
    copyFileSync(process.execPath, at('node'))
    const { stdout } = await run(['doctor', user], '', at('node'))
    expect(stdout).toMatch(new RegExp(`^ok .* as ${user}; PATH is /(usr/)?bin:/(usr/)?bin\\.$`, 'm'))
    expect(stdout).toContain('MAILSCOUT_RESPONDER_CONFIG is set in your shell')
    expect(stdout).not.toContain(at('responder.json'))
  })

  describe("with --send, the doctor's own message", () => {
    const deliver = (script: string) => {
      writeFileSync(at('sendmail'), `#!/bin/sh\n${script}\n`)
      chmodSync(at('sendmail'), 0o755)
    }
    const trip = async () => (await run(['doctor', '--send'])).stdout.split('End-to-end test\n')[1]

    test('is sent like a reply, and is not answered when it arrives', async () => {
      // The fake mail server pipes every outgoing message back in, with the sender in its environment.
      const pipe = `SENDER= '${process.execPath}' '${bundle}'`
      deliver(`printf '%s ' "$@" >> ${at('sent')}; ${pipe}`)
      expect(await trip()).toMatch(
        /^ok .*scout@customer\.example was sent the same way as replies and reached the responder/,
      )
      expect(readFileSync(at('sent'), 'utf8')).toBe(`-i -f <> -- ${target} `)
    })

    test('is reported as a problem if it cannot be sent', async () => {
      deliver('echo queue full; exit 75')
      expect(await trip()).toMatch(/^FAULT .*could not be sent: .*queue full\n +→ /)
    })
  })

  test.each([[['doctor', 'no-such-user']], [['doctor', 'a', 'b']]])('%j is refused', async (args) => {
    expect((await run(args)).status).toBe(64)
  })
})
