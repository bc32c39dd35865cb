/** `mailscout send-test` from the installed package, against Postfix, Dovecot and OpenDKIM. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import type { Report } from '../../../../bin/send-test/report.ts'
import { patienceMs } from '../../../support/patience.ts'
import { useLab } from '../lab/current.ts'
import { milter, OpenDkim } from '../lab/deliverability/opendkim.ts'
import { addMailProvider, type MailProvider } from '../lab/mail-provider.ts'
import { installPackage } from '../lab/package.ts'
import { mustRunInside, runInside } from '../lab/processes.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const password = 'a secret, 100%'
const users = Object.fromEntries(['ann', 'held', 'spam', 'pop', 'eve', 'tag'].map((user) => [user, password]))
const account = ['--via', 'ann@acme.test@mail.acme.test']

let program: string
let acme: MailProvider
let outside: MailProvider
let dkim: OpenDkim

const run = (words: string[], env = {}, around = (command: string[]) => command) =>
  runInside(lab.host('eu'), around([program, 'send-test', ...words]), {
    env: {
      NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
      MAILSCOUT_CHECK_PASSWORD: password,
      MAILSCOUT_SEND_PASSWORD: password,
      ...env,
    },
  })

const inMailboxOf = (address: string) => [address, '--mailbox', `mail.${address.split('@')[1]}`]

async function report(words: string[], env = {}) {
  const { code, stdout } = await run([...words, '--json'], env)
  const found: Report = JSON.parse(stdout)
  const steps = found.path?.filter(({ state }) => !['passed', 'not_reached'].includes(state))
  return { ...found, verdict: [code, found.status, ...(steps ?? []).map(({ step }) => step)].join(' ') }
}

const resultsOf = ({ authentication = [] }: Report) => authentication.map(({ result }) => result).join()

describe('send-test', () => {
  before(async () => {
    const folder = join(lab.directory, 'package')
    const installing = installPackage(folder)
    program = join(folder, 'prefix/bin/mailscout')
    acme = await addMailProvider(lab, 'acme', users)
    outside = await addMailProvider(lab, 'outside', users)
    dkim = new OpenDkim(lab.programs, acme.host, join(lab.directory, 'opendkim'), ['s1', 's2'])
    await dkim.signWith(new Map([['acme.test', 's1']]))
    await mustRunInside(acme.host, [
      'postconf',
      '-P',
      `587/inet/smtpd_milters=${milter}`,
      '587/inet/milter_macro_daemon_name=ORIGINATING',
    ])
    await mustRunInside(acme.host, ['postfix', 'reload'])
    await lab.dns.setTexts({
      's1._domainkey.acme.test': dkim.key('s1'),
      '_dmarc.acme.test': 'v=DMARC1; p=none',
    })
    await installing
  })

  test('a healthy server is OK for Nagios, and only the test message is deleted', async (context) => {
    await mustRunInside(acme.host, ['sendmail', 'ann'], { input: 'Subject: Lunch\n\nAt noon\n' })
    await until('the other message', () => acme.mails('ann').length === 1, { withinMs: patienceMs })
    const { code, stdout } = await run(inMailboxOf('ann@acme.test'))
    context.diagnostic(stdout)
    assert.match(
      stdout,
      /^OK - ann@acme.test: The message arrived in .* \| time=[\d.]+s;20;45;0 login=[\d.]+s send=/,
    )
    assert.equal(code, 0)
    assert.equal(acme.mails('ann').length, 1)
  })

  test('on a terminal it shows each step, the path, the hops and the authentication of outgoing mail', async (context) => {
    const onTerminal = (command: string[]) => [
      'script',
      '-qec',
      `stty cols 110; ${command.join(' ')}`,
      '/dev/null',
    ]
    const { code, stdout } = await run([...inMailboxOf('eve@outside.test'), ...account], {}, onTerminal)
    context.diagnostic(stdout)
    assert.match(
      stdout,
      /^Logging in.*Sending from ann@acme.test.*Waiting.*Submission +passed.*\+\d s +mail.acme.test to mail.outside.test.*DKIM +pass.*DMARC +pass.*\nOK - /s,
    )
    assert.equal(code, 0)
  })

  test('a forward is followed to its mailbox', async () => {
    const address = acme.addUser('sales', 'ann@outside.test')
    assert.equal((await report([address, '--mailbox', 'ann@mail.outside.test'])).verdict, '0 OK')
  })

  test('a message from postmaster is no bounce', async () => {
    const found = await report([...inMailboxOf('eve@outside.test'), '--from', 'postmaster@acme.test'])
    assert.equal(found.outcome, 'ok')
  })

  test('a host without a full name greets with its address, and a rejected name gets advice', async () => {
    const onNagios = (command: string[]) => [
      'unshare',
      '--uts',
      'sh',
      '-c',
      'hostname nagios1; exec "$@"',
      '-',
      ...command,
    ]
    const words = inMailboxOf('eve@outside.test')
    outside.refuse('reject_non_fqdn_helo_hostname', 'eve')
    const refused = await run([...words, '--helo', 'nagios1'], {}, onNagios)
    const byAddress = await run([...words, '--from', 'ann@acme.test'], {}, onNagios)
    outside.accept('eve')
    assert.match(refused.stdout, /^UNKNOWN .*--helo/s)
    assert.match(byAddress.stdout, /The message arrived/)
  })

  test('a rejected recipient fails at the MX', async (context) => {
    const found = await report(['unknown@acme.test', '--mailbox', 'ann@mail.acme.test'])
    context.diagnostic(found.summary)
    assert.equal(found.verdict, '2 CRITICAL mx')
    assert.match(found.diagnosis?.response ?? '', /^550 5\.1\.1/)
  })

  test('a held queue fails after the MX, and the next run deletes the late message', async (context) => {
    acme.hold('held')
    const found = await report([...inMailboxOf('held@acme.test'), '--timeout', '10'])
    context.diagnostic(JSON.stringify(found.diagnosis))
    assert.equal(found.verdict, '2 CRITICAL queue mailbox')
    const [held] = await acme.held('held')
    assert.ok(found.diagnosis?.log_command?.includes(held?.queueId ?? 'its queue id'))
    await acme.release('held')
    await until('the late message', () => acme.mails('held').length === 1, { withinMs: patienceMs })
    assert.equal((await report(inMailboxOf('held@acme.test'))).verdict, '0 OK')
    assert.deepEqual(acme.mails('held'), [])
  })

  test('a message in the spam folder is a warning about the mailbox', async () => {
    acme.setForward('spam', `${acme.home('spam')}/Maildir/.Junk/`)
    const found = await report(inMailboxOf('spam@acme.test'))
    assert.deepEqual([found.verdict, found.spam_folder], ['1 WARNING mailbox', 'Junk'])
    assert.equal(await mustRunInside(acme.host, ['find', acme.home('spam'), '-path', '*/.Junk/[nc]*/*']), '')
  })

  test("a message in its tag's folder is found, and a folder that cannot be read is no failure", async () => {
    const folder = `${acme.home('tag')}/Maildir/.news/`
    const words = ['tag+news@acme.test', '--mailbox', 'tag@mail.acme.test', '--timeout', '12']
    acme.setForward('tag', folder)
    assert.equal((await report(words)).outcome, 'ok')
    acme.setForward('tag', '/dev/null')
    await mustRunInside(acme.host, ['chmod', '0', `${folder}cur`, `${folder}new`])
    const { status, diagnosis } = await report(words)
    assert.match(`${status} ${diagnosis?.advice}`, /^UNKNOWN .*spam folders can be opened/)
  })

  test('a bounce in the mailbox is quoted', async (context) => {
    const found = await report([
      'unknown@outside.test',
      '--mailbox',
      'ann@acme.test@mail.acme.test',
      ...account,
    ])
    context.diagnostic(found.summary)
    assert.deepEqual([found.verdict, found.outcome], ['2 CRITICAL mx', 'bounced'])
  })

  test('it reads POP3 too', async () => {
    await outside.dovecot.stop()
    await outside.dovecot.configure('auth_username_format = %Ln\nprotocols = imap pop3\n')
    await outside.dovecot.start()
    assert.equal(
      (await report(['pop@outside.test', '--mailbox', 'pop3s://mail.outside.test'])).verdict,
      '0 OK',
    )
    assert.deepEqual(outside.mails('pop'), [])
  })

  test('a broken DKIM signature is a warning, although the message arrives', async (context) => {
    await lab.dns.setTexts({ 's1._domainkey.acme.test': dkim.key('s2') })
    const found = await report([...inMailboxOf('eve@outside.test'), ...account])
    context.diagnostic(JSON.stringify(found.authentication))
    assert.equal(found.verdict, '1 WARNING')
    assert.match(resultsOf(found), /^\w+,fail,/)
    assert.match(found.summary, /DKIM failed/)
  })

  // Last, because Dovecot then delays every login from this address.
  test('a wrong password fails at the server that refused it, and nothing is sent', async (context) => {
    const [imap, submission] = await Promise.all([
      report(inMailboxOf('eve@acme.test'), { MAILSCOUT_CHECK_PASSWORD: 'wrong' }),
      report([...inMailboxOf('eve@outside.test'), ...account], { MAILSCOUT_SEND_PASSWORD: 'wrong' }),
    ])
    context.diagnostic(`${imap.summary}\n${submission.summary}`)
    assert.deepEqual([imap.verdict, submission.verdict], ['2 CRITICAL imap', '2 CRITICAL submission'])
    assert.doesNotMatch(acme.log(), /to=<eve@acme.test>/)
  })
})
