/** How our sessions look to a real Postfix, postscreen and Dovecot, and to fail2ban reading their logs. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import { useLab } from '../lab/current.ts'
import { Dovecot } from '../lab/dovecot.ts'
import type { CheckOrder } from '../lab/inside/check-once.ts'
import type { MailHost } from '../lab/mail-host.ts'
import { awaitPort, mustRunInside } from '../lab/processes.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const host = 'mail.polite.test'
const ports = { oldTls: 2510, cramOnly: 2511, postscreen: 2512 }
const greetWaitMs = 2000
const ca = readFileSync(lab.authority.certificateFile, 'utf8')
const login = { user: 'ann', password: 'Grüße-2026' }
/** Dovecot checks a token like a password. This one is as long as Microsoft's. */
const token = { user: 'bob', password: `eyJ0eXAi.${'x'.repeat(2500)}`, isToken: true }

const smtp = (port: number, more = {}): CheckOrder => ({
  kind: 'smtp',
  target: { host, port, tls: port === 465 ? 'implicit' : 'required', ...more },
})
const mailboxes = (more = {}): CheckOrder[] => [
  { kind: 'imap', target: { host, port: 993, tls: 'implicit', ...more } },
  { kind: 'pop3', target: { host, port: 110, tls: 'starttls', ...more } },
]

async function check(from: string, orders: CheckOrder[]) {
  const script = join(import.meta.dirname, '../lab/inside/check-once.ts')
  const output = await mustRunInside(lab.host(from), [process.execPath, script, JSON.stringify(orders)])
  return JSON.parse(output) as { outcome: string; reason: string; ms: number }[]
}
const outcomes = async (orders: CheckOrder[]) =>
  (await check('eu', orders)).map(({ outcome, reason }) => `${outcome} ${reason}`.trim())

/** The lines that fail2ban counts against a client. */
function counted(log: string, filter: string): string[] {
  const file = join(lab.directory, 'polite.log')
  writeFileSync(file, log)
  const output = execFileSync('fail2ban-regex', ['--out', 'msg', file, filter], { encoding: 'utf8' })
  return output.split('\n').filter((line) => line !== '')
}

describe('our sessions', () => {
  let postfix: MailHost
  let dovecot: Dovecot

  /** Captures the server's log from here on, until it has logged the end of a given number of sessions. */
  function watch(server: MailHost | Dovecot) {
    const from = server.log().length
    const end = server === postfix ? / disconnect from /g : /: Disconnected: /g
    return async (sessions: number) => {
      const log = () => server.log().slice(from)
      await until('the log', () => (log().match(end)?.length ?? 0) >= sessions, { withinMs: 60_000 })
      return log()
    }
  }

  before(async () => {
    postfix = await lab.addCustomer('polite')
    const directory = join(lab.directory, 'polite-dovecot')
    dovecot = new Dovecot(lab.programs, postfix, directory)
    for (const { user, password } of [login, token]) {
      postfix.addUser(user)
      dovecot.setPassword(user, password)
    }
    await dovecot.configure(`protocols = imap pop3
auth_mechanisms = plain cram-md5 xoauth2
auth_failure_delay = 0
service auth {
  unix_listener auth-for-postfix {
    mode = 0666
  }
}
`)
    await dovecot.start()
    const smtpd = (port: number, ...options: string[]) =>
      `${port}/inet=${port} inet n - n - - smtpd ${options.map((option) => `-o ${option}`).join(' ')}`
    const withLogin = 'smtpd_sasl_auth_enable=yes'
    const services = [
      smtpd(465, 'smtpd_tls_wrappermode=yes', withLogin),
      smtpd(587, withLogin),
      smtpd(ports.oldTls, 'smtpd_tls_protocols=TLSv1', 'tls_medium_cipherlist=DEFAULT:@SECLEVEL=0'),
      smtpd(ports.cramOnly, withLogin, 'smtpd_sasl_security_options=noanonymous,noplaintext'),
      `${ports.postscreen}/inet=${ports.postscreen} inet n - n - 1 postscreen`,
      'smtpd/pass=smtpd pass - - n - - smtpd',
    ]
    await mustRunInside(postfix.host, ['postconf', '-M', ...services])
    await mustRunInside(postfix.host, [
      ...['postconf', 'smtpd_sasl_type=dovecot', `smtpd_sasl_path=${directory}/run/auth-for-postfix`],
      ...[`postscreen_greet_wait=${greetWaitMs / 1000}s`, 'postscreen_greet_action=enforce'],
    ])
    await mustRunInside(postfix.host, ['postfix', 'reload'])
    await awaitPort(postfix.host, ports.postscreen)
  })

  test("at Postfix do not match fail2ban's aggressive filter, even after a rejected certificate", async () => {
    const logged = watch(postfix)
    const passing = [
      smtp(25, { ca, address: 'ann@polite.test' }),
      { ...smtp(465, { ca }), login },
      { ...smtp(587, { ca }), login: token },
      { ...smtp(ports.cramOnly, { ca }), login },
      smtp(ports.oldTls, { ca, legacy_tls: true }),
    ]
    const distrusted = [25, 465, 587].map((port) => ({ ...smtp(port), login }))
    const results = await outcomes([...passing, ...distrusted])
    assert.deepEqual(results.slice(0, 5), ['ok', 'ok', 'ok', 'ok', 'ok'])
    for (const result of results.slice(5)) assert.match(result, /^tls .*unknown authority/)
    const log = await logged(8)
    assert.deepEqual(counted(log, 'postfix[mode=aggressive]'), [])
    assert.equal(log.match(/ quit=1 /g)?.length, 8)
    assert.equal(log.match(/ auth=/g)?.length, 3)
  })

  test('match that filter if no handshake is possible, and the result explains why', async () => {
    const logged = watch(postfix)
    const [result = ''] = await outcomes([smtp(ports.oldTls, { ca })])
    assert.match(result, /^tls .*older than 1\.2.*set legacy_tls/)
    assert.match(
      counted(await logged(1), 'postfix[mode=aggressive]').join(),
      /lost connection after STARTTLS/,
    )
  })

  test("at Dovecot never match fail2ban's normal filter, nor its aggressive one if they log in", async () => {
    let logged = watch(dovecot)
    const loggingIn = [login, token].flatMap((login) => mailboxes({ ca }).map((one) => ({ ...one, login })))
    assert.deepEqual(await outcomes(loggingIn), ['ok', 'ok', 'ok', 'ok'])
    assert.deepEqual(counted(await logged(4), 'dovecot[mode=aggressive]'), [])

    logged = watch(dovecot)
    await outcomes([...mailboxes({ ca }), ...mailboxes().map((one) => ({ ...one, login }))])
    const log = await logged(4)
    assert.equal(log.match(/Aborted login by logging out \(no auth attempts/g)?.length, 4, log)
    assert.deepEqual(counted(log, 'dovecot'), [])
    assert.equal(counted(log, 'dovecot[mode=aggressive]').length, 4)
  })

  test('wait for postscreen, or report that the timeout is too short and pass the next time', async () => {
    const logged = watch(postfix)
    const screened = smtp(ports.postscreen, { ca })
    const [[patient], [hasty, next]] = await Promise.all([
      check('us', [screened]),
      check('eu', [{ ...screened, deadlineMs: 500, stayMs: greetWaitMs + 1000 }, screened]),
    ])
    assert.deepEqual([patient?.outcome, hasty?.outcome, next?.outcome], ['ok', 'unreachable', 'ok'])
    assert.match(hasty?.reason ?? '', /^The timeout is too short.*postscreen/)
    const log = await logged(3)
    assert.deepEqual(log.match(/PASS \w+/g)?.sort(), ['PASS NEW', 'PASS NEW', 'PASS OLD'])
    assert.deepEqual(counted(log, 'postfix[mode=aggressive]'), [])
  })
})
