/**
 * A separate Dovecot in its own directory, on free ports of the loopback, for tests of code that reads a
 * mailbox.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { connect } from 'node:net'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { freePort } from '../../../demo/free-port.ts'
import type { TestCertificate } from './certificate.ts'

const program = '/usr/sbin/dovecot'

/** Why the tests with Dovecot cannot run here; undefined if they can. */
export function whyNoDovecot(): string | undefined {
  if (!existsSync(program)) return 'dovecot-imapd is not installed'
  try {
    const version = execFileSync(program, ['--version'], { encoding: 'utf8' })
    return version.startsWith('2.3.')
      ? undefined
      : `Dovecot ${version.trim()} has another configuration language than 2.3`
  } catch (error) {
    return `dovecot does not run: ${String(error)}`
  }
}

/** Debian ships POP3 in a separate package. */
export const hasPop3 = (): boolean => existsSync('/usr/lib/dovecot/pop3')

export type Dovecot = {
  imapPort: number
  /** Without TLS. Nothing listens there if POP3 is not installed. */
  pop3Port: number
  imapsPort: number
  /** Has a Maildir for each user. */
  mailDirectory: string
  /** Every user has this password. */
  password: string
  start(): Promise<void>
  stop(): Promise<void>
  log(): string
  [Symbol.asyncDispose](): Promise<void>
}

export async function createDovecot(certificate: TestCertificate, settings = ''): Promise<Dovecot> {
  const directory = mkdtempSync(join(tmpdir(), 'mailscout-dovecot-'))
  const imapPort = await freePort()
  const imapsPort = await freePort()
  const pop3Port = await freePort()
  const file = prepare(directory, imapPort, imapsPort, certificate, pop3(pop3Port) + settings)
  let child: ChildProcess | undefined

  const stop = async (): Promise<void> => {
    const stopping = child
    child = undefined
    if (stopping === undefined || stopping.exitCode !== null) return
    const exited = once(stopping, 'exit')
    // Kills the whole group: the master alone would leave sessions open for another ten seconds.
    if (stopping.pid !== undefined) process.kill(-stopping.pid, 'SIGTERM')
    await exited
  }
  const log = (): string =>
    existsSync(join(directory, 'log')) ? readFileSync(join(directory, 'log'), 'utf8') : ''

  return {
    imapPort,
    imapsPort,
    pop3Port,
    mailDirectory: join(directory, 'mail'),
    password: 'secret',
    async start() {
      child = spawn(program, ['-F', '-c', file], { stdio: 'ignore', detached: true })
      await Promise.race([
        Promise.all([answering(imapPort), answering(imapsPort)]),
        once(child, 'exit').then(() => Promise.reject(new Error(`dovecot ended: ${log()}`))),
      ])
    },
    stop,
    log,
    async [Symbol.asyncDispose]() {
      await stop()
      rmSync(directory, { recursive: true, force: true })
    },
  }
}

/** Adds login by access token, and a spam folder that can be recognized only by its special-use flag. */
export function withTokensAndJunk(checkUrl: string, directory: string): string {
  const oauth2 = join(directory, 'oauth2.conf')
  writeFileSync(oauth2, `tokeninfo_url = ${checkUrl}\n`)
  return `
auth_mechanisms = plain xoauth2
passdb {
  driver = oauth2
  mechanisms = xoauth2
  args = ${oauth2}
}
namespace inbox {
  inbox = yes
  mailbox Quarantine {
    auto = create
    special_use = \\Junk
  }
}`
}

const pop3 = (port: number): string =>
  hasPop3()
    ? `
protocols = imap pop3
service pop3-login {
  chroot =
  inet_listener pop3 {
    port = ${port}
  }
  inet_listener pop3s {
    port = 0
  }
}
`
    : ''

/** Only root may give Dovecot's sockets and processes to its own user and group. */
const asOrdinaryUser = (name: string): string => `default_internal_user = ${name}
default_login_user = ${name}
default_internal_group = ${execFileSync('id', ['-gn'], { encoding: 'utf8' }).trim()}
`

function prepare(
  directory: string,
  imapPort: number,
  imapsPort: number,
  certificate: TestCertificate,
  settings: string,
): string {
  const { uid: me, username } = userInfo()
  // Dovecot serves no mail to root, so as root the mail belongs to the user nobody.
  const [uid, gid] = me === 0 ? [65_534, 65_534] : [me, userInfo().gid]
  const internal = me === 0 ? '' : asOrdinaryUser(username)
  chmodSync(directory, 0o755)
  const mail = join(directory, 'mail')
  mkdirSync(mail)
  chownSync(mail, uid, gid)
  writeFileSync(join(directory, 'key.pem'), certificate.key, { mode: 0o600 })
  writeFileSync(join(directory, 'cert.pem'), certificate.cert)
  const file = join(directory, 'dovecot.conf')
  writeFileSync(
    file,
    `base_dir = ${directory}/run
state_dir = ${directory}/state
log_path = ${directory}/log
protocols = imap
listen = 127.0.0.1
${internal}ssl = yes
ssl_cert = <${directory}/cert.pem
ssl_key = <${directory}/key.pem
disable_plaintext_auth = no
mail_location = maildir:${mail}/%u
passdb {
  driver = static
  args = password=secret
}
userdb {
  driver = static
  args = uid=${uid} gid=${gid} home=${mail}/%u
}
service imap-login {
  chroot =
  inet_listener imap {
    port = ${imapPort}
  }
  inet_listener imaps {
    port = ${imapsPort}
    ssl = yes
  }
}
auth_failure_delay = 0
service anvil {
  chroot =
  unix_listener anvil-auth-penalty {
    mode = 0
  }
}
service stats {
  chroot =
}
${settings}
`,
  )
  return file
}

/** Resolves once something accepts connections on the port. */
async function answering(port: number): Promise<void> {
  for (;;) {
    const socket = connect(port, '127.0.0.1')
    const answered = await new Promise<boolean>((resolve) => {
      socket.once('connect', () => resolve(true))
      socket.once('error', () => resolve(false))
    })
    socket.destroy()
    if (answered) return
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}
