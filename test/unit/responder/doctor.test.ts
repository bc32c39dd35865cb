/** The doctor on simulated mail hosts, each a table of files with a scripted responder. */
import { describe, expect, test } from 'vitest'
import { findingLines } from '../../../common/doctor/finding.ts'
import {
  asSelfCheck,
  type DoctorParts,
  examine,
  type ProcessResult,
  type Section,
} from '../../../responder/doctor/doctor.ts'
import { readPlainFile } from '../../../responder/doctor/read-plain-file.ts'

type Host = Record<string, string | { text: string; uid?: number; mode?: number }>

const passwd = [
  'root:x:0:0:root:/root:/bin/bash',
  'daemon:x:1:1::/usr/sbin:/usr/sbin/nologin',
  'nobody:x:65534:65534::/nonexistent:/usr/sbin/nologin',
  'scout:x:1001:1001::/home/scout:/usr/sbin/nologin',
].join('\n')
const line = '"|/usr/local/bin/mailscout-responder || exit 75"\n'
const forward = { text: line, uid: 1001 }
const postfix: Host = {
  '/etc/passwd': passwd,
  '/etc/postfix/main.cf': '',
  '/proc/7/comm': 'master\n',
  '/proc/8/comm': 'smtpd\n',
}
const exim: Host = { '/etc/passwd': passwd, '/etc/exim4': '', '/proc/7/comm': 'exim4\n' }
const sendmail: Host = {
  '/etc/passwd': passwd,
  '/etc/mail/sendmail.cf': 'O DefaultUser=daemon:daemon\nMprog, P=/usr/lib/sm.bin/smrsh, F=lsDFMoqeu9\n',
  '/etc/mail/smrsh': '',
  '/etc/shells': '/bin/sh\n/bin/bash\n',
  '/proc/7/comm': 'sendmail-mta\n',
}

const well: ProcessResult = { status: 0, stdout: 'Warning: jitless\nok     Node runs it.\n', stderr: '' }

function examineHost(host: Host, { uid = 0, ended = well }: { uid?: number; ended?: ProcessResult } = {}) {
  const runs: string[] = []
  const file = (path: string) => {
    const entry = host[path]
    return typeof entry === 'string' ? { text: entry } : entry
  }
  const parts: DoctorParts = {
    uid,
    files: {
      read: (path) => file(path)?.text,
      list: (path) =>
        Object.keys(host).flatMap((name) => (name.startsWith(`${path}/`) ? [name.split('/')[2] ?? ''] : [])),
      stat: (path) => {
        const entry = file(path)
        return entry && { uid: entry.uid ?? 0, mode: entry.mode ?? 0o644 }
      },
    },
    runAs(command, user, path) {
      runs.push(`${user.name} ${path} ${command}`)
      return ended
    },
  }
  const sections = examine(parts)
  return { sections, runs, text: sections.map(textOf).join('') }
}

const textOf = ({ title, findings, checked = '' }: Section): string =>
  `${title}\n${findings.map(findingLines).join('')}${checked}`

test('each line that pipes mail into the responder is tried as its server would run it', () => {
  const { text, runs } = examineHost({ ...postfix, '/home/scout/.forward': forward })
  expect(text).toBe(`This host
ok     The mail server is Postfix.
/home/scout/.forward: /usr/local/bin/mailscout-responder || exit 75
ok     Node runs it.
`)
  expect(runs).toEqual(['scout /usr/bin:/bin /usr/local/bin/mailscout-responder doctor --here || exit 75'])
})

describe('the user and the command are those of', () => {
  const command = '/usr/local/bin/mailscout-responder doctor --here || exit 75'
  const openSmtpd = `${passwd}\n_smtpd:x:90:90::/var/empty:/sbin/nologin`
  test.each<[string, Host, string[]]>([
    [
      'a .forward that keeps a copy',
      { ...postfix, '/home/scout/.forward': `\\scout, ${line}` },
      [`scout ${command}`],
    ],
    [
      'procmail',
      { ...postfix, '/home/scout/.procmailrc': ':0 w\n| mailscout-responder\n' },
      ['scout mailscout-responder doctor --here'],
    ],
    ['an alias under Postfix', { ...postfix, '/etc/aliases': `scout: ${line}` }, [`nobody ${command}`]],
    [
      'an alias under Postfix with a user for it',
      { ...postfix, '/etc/postfix/main.cf': 'default_privs = scout\n', '/etc/aliases': `scout: ${line}` },
      [`scout ${command}`],
    ],
    [
      'an alias under OpenSMTPD',
      { '/etc/passwd': openSmtpd, '/etc/smtpd.conf': '', '/etc/aliases': `scout: ${line}` },
      [`_smtpd ${command}`],
    ],
    [
      'an alias under Sendmail, with the program that smrsh would run',
      { ...sendmail, '/etc/mail/aliases': `scout: ${line}`, '/etc/mail/smrsh/mailscout-responder': '' },
      ['daemon /etc/mail/smrsh/mailscout-responder doctor --here || exit 75'],
    ],
    [
      'a transport of Postfix',
      {
        ...postfix,
        '/etc/postfix/master.cf': `scout unix - n n - - pipe
  flags=DR user=scout:mail
  argv=/usr/local/bin/mailscout-responder \${recipient}
`,
      },
      ['scout /usr/local/bin/mailscout-responder doctor --here'],
    ],
    ['nobody, where a comment names it', { ...postfix, '/etc/aliases': `# scout: ${line}` }, []],
  ])('%s', (_, host, expected) => {
    expect(
      examineHost(host).runs.map((run) => run.replace(/ \/usr\/bin:\/bin| \/bin:\/usr\/bin/, '')),
    ).toEqual(expected)
  })
})

describe('a problem is reported with its remedy', () => {
  const at = '/home/scout/.forward'
  const failing = (stderr: string, status = 127): { ended: ProcessResult } => ({
    ended: { status, stdout: '', stderr },
  })
  test.each<[string, Host, Parameters<typeof examineHost>[1], RegExp]>([
    ['no mail server', { '/etc/passwd': passwd }, {}, /FAULT {2}No mail server was found/],
    [
      'a mail server that does not run',
      { ...postfix, '/proc/7/comm': 'sshd\n' },
      {},
      /FAULT {2}Postfix is installed, but is not running\.\n +→ Start it/,
    ],
    [
      'no line for the responder',
      postfix,
      {},
      /FAULT {2}No readable \.forward, alias or transport.*\n +→ Install it/,
    ],
    [
      'a .forward that others may write to',
      { ...postfix, [at]: { ...forward, mode: 0o664 } },
      {},
      /is writable by other users.*\n +→ chmod 644 \/home\/scout\/\.forward/,
    ],
    [
      'a .forward of another user',
      { ...postfix, [at]: { ...forward, uid: 1002 } },
      {},
      /is not owned by scout.*\n +→ chown scout /,
    ],
    [
      'Node out of the PATH',
      { ...postfix, [at]: forward },
      failing('/usr/bin/env: ‘node’: No such file or directory'),
      /does not start as scout with the PATH \/usr\/bin:\/bin.*\n +→ In .*, put the full path of Node/,
    ],
    [
      'a program that the user may not run',
      { ...postfix, [at]: forward },
      failing('sh: 1: /usr/local/bin/mailscout-responder: Permission denied', 126),
      /FAULT .*Permission denied\n +→ Give scout read and execute/,
    ],
    [
      'an older program',
      { ...postfix, [at]: forward },
      failing('mailscout-responder 0.1.0: returns genuine Mailscout test mails', 75),
      /FAULT {2}The installed program is older/,
    ],
    [
      'a shell line under Exim, which starts no shell',
      { ...exim, [at]: forward },
      {},
      /FAULT {2}Exim does not use a shell.*\n +→ .*"\|\/bin\/sh -c '\/usr\/local\/bin\/mailscout-responder \|\| exit 75'"/,
    ],
    [
      'a user without a shell under Sendmail',
      { ...sendmail, [at]: forward },
      {},
      /FAULT {2}Sendmail does not run pipes for scout.*\n +→ chsh -s \/bin\/sh scout/,
    ],
    [
      'a program that smrsh does not know',
      { ...sendmail, [at]: forward },
      {},
      /FAULT {2}Sendmail runs only programs in \/etc\/mail\/smrsh.*\n +→ ln -s /,
    ],
    [
      'a recipe of procmail that forgets the status',
      { ...postfix, '/home/scout/.procmailrc': ':0 c\n* ^To:.*scout\n| mailscout-responder\n' },
      {},
      /FAULT {2}procmail ignores.*\n +→ Write ":0 w"/,
    ],
    [
      'a line that would bounce mail without Node',
      { ...postfix, [at]: { ...forward, text: '"|mailscout-responder"' } },
      {},
      /note .*will bounce mail .*\n +→ Append: \|\| exit 75/,
    ],
    ['a pipe of root', { ...postfix, '/root/.forward': line }, {}, /FAULT {2}This would run as root/],
  ])('%s', (_, host, options, text) => {
    expect(examineHost(host, options).text).toMatch(text)
  })
})

describe('nothing is run', () => {
  test.each<[string, Host, number, RegExp]>([
    [
      'as somebody else, unless root asks',
      { ...postfix, '/home/scout/.forward': forward },
      1002,
      /Only root can/,
    ],
    ['as root', { ...postfix, '/root/.forward': line }, 0, /as root/],
    ['where nobody knows as whom', { ...exim, '/etc/aliases': `scout: ${line}` }, 0, /doctor USER/],
  ])('%s', (_, host, uid, words) => {
    const { text, runs } = examineHost(host, { uid })
    expect(runs).toEqual([])
    expect(text).toMatch(words)
  })
})

test('under Exim a line with its own shell is fine', () => {
  const text = `"|/bin/sh -c '/usr/local/bin/mailscout-responder || exit 75'"`
  const host = examineHost({ ...exim, '/home/scout/.forward': { text, uid: 1001 } })
  expect(host.text).not.toContain('FAULT')
  expect(host.runs).toEqual([
    "scout /bin:/usr/bin /bin/sh -c '/usr/local/bin/mailscout-responder doctor --here || exit 75'",
  ])
})

test('a device in place of a file is not read', () => {
  expect(readPlainFile('/dev/zero')).toBeUndefined()
  expect(readPlainFile(import.meta.filename)).toContain('in the place of a file')
})

test('SELinux is reported if it is enforcing', () => {
  expect(examineHost({ ...postfix, '/sys/fs/selinux/enforce': '1' }).text).toMatch(
    /note {3}SELinux.*\n.*ausearch/,
  )
})

test.each([
  ['mailscout-responder', 'mailscout-responder doctor --here'],
  ['/opt/mailscout-responder.cjs pipe || exit 75', '/opt/mailscout-responder.cjs doctor --here || exit 75'],
  [
    'env MAILSCOUT_RESPONDER_CONFIG=/etc/mailscout-responder/a.json mailscout-responder ' +
      '2>>/tmp/mailscout-responder.log',
    'env MAILSCOUT_RESPONDER_CONFIG=/etc/mailscout-responder/a.json mailscout-responder doctor --here ' +
      '2>>/tmp/mailscout-responder.log',
  ],
  ['/usr/bin/node --jitless /opt/r.cjs', '/usr/bin/node --jitless /opt/r.cjs doctor --here'],
])('%s checks itself with %s', (command, expected) => {
  expect(asSelfCheck(command)).toBe(expected)
})
