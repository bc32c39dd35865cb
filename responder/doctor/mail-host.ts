/**
 * Reads a mail host's files to find which mail server runs there, which lines pipe mail into the responder,
 * and as which user the server runs them.
 */

/** Each method returns undefined or an empty list if the path is missing or unreadable. */
export type HostFiles = {
  read(path: string): string | undefined
  list(path: string): readonly string[]
  stat(path: string): { uid: number; mode: number } | undefined
}

export type User = { name: string; uid: number; gid: number; home: string; shell: string }

type ServerName = 'Postfix' | 'Exim' | 'OpenSMTPD' | 'Sendmail'
export type MailServer = {
  name: ServerName
  running: boolean
  /** The PATH that the server sets for the commands it runs. */
  path: string
}

/** `user` is undefined if it depends on the mail server's configuration. */
export type Pipe = { file: string; command: string; user: User | undefined }

type Known = { name: ServerName; path: string; files: readonly string[]; processes: readonly string[] }

/** Postfix and OpenSMTPD use the system's default PATH, regardless of the one they were started with. */
const shortPath = '/usr/bin:/bin'
/** Postfix first: one of its processes is called `smtpd` too. */
const knownServers: readonly Known[] = [
  {
    name: 'Postfix',
    path: shortPath,
    files: ['/etc/postfix/main.cf', '/usr/local/etc/postfix/main.cf'],
    processes: ['master'],
  },
  {
    name: 'Exim',
    path: '/bin:/usr/bin',
    files: ['/etc/exim4', '/etc/exim', '/etc/exim.conf', '/usr/local/etc/exim'],
    processes: ['exim4', 'exim'],
  },
  {
    name: 'OpenSMTPD',
    path: shortPath,
    files: ['/etc/smtpd.conf', '/etc/mail/smtpd.conf', '/etc/opensmtpd/smtpd.conf'],
    processes: ['smtpd'],
  },
  {
    name: 'Sendmail',
    path: shortPath,
    files: ['/etc/mail/sendmail.cf', '/etc/sendmail.cf'],
    processes: ['sendmail', 'sendmail-mta'],
  },
]

export function findMailServer(files: HostFiles): MailServer | undefined {
  const running = new Set(
    files
      .list('/proc')
      .filter((name) => /^\d+$/.test(name))
      .map((pid) => files.read(`/proc/${pid}/comm`)?.trim()),
  )
  const installed = knownServers
    .filter((server) => server.files.some((path) => files.stat(path) !== undefined))
    .map(({ name, path, processes }) => ({
      name,
      path,
      // Without /proc, as on FreeBSD, assume that it is running.
      running: running.size === 0 || processes.some((process) => running.has(process)),
    }))
  return installed.find((server) => server.running) ?? installed[0]
}

export function readUsers(files: HostFiles): User[] {
  return (files.read('/etc/passwd') ?? '').split('\n').flatMap((line) => {
    const [name, , uid, gid, , home, shell] = line.split(':')
    if (name === undefined || home === undefined || !/^\d+$/.test(uid ?? '')) return []
    return [{ name, uid: Number(uid), gid: Number(gid), home, shell: shell || '/bin/sh' }]
  })
}

const forwardFiles = ['.forward', '.procmailrc', '.mailfilter', '.qmail']
const aliasFiles = ['/etc/aliases', '/etc/mail/aliases', '/etc/postfix/aliases']

export function findPipes(files: HostFiles, server: MailServer | undefined): Pipe[] {
  const users = readUsers(files)
  // Some system users share a home.
  const owners = new Map(users.map((user) => [user.home, user]).reverse() as [string, User][])
  const own = [...owners.values()].flatMap((user) =>
    forwardFiles.flatMap((name) => pipesIn(files, `${user.home.replace(/\/$/, '')}/${name}`, user)),
  )
  const aliasUser = users.find(({ name, uid }) =>
    aliasUsers(files, server).some((asked) => asked === name || asked === String(uid)),
  )
  return [
    ...own,
    ...aliasFiles.flatMap((path) => pipesIn(files, path, aliasUser)),
    ...transportsOf(files, users),
    ...installedRunners(files, users),
  ]
}

function pipesIn(files: HostFiles, path: string, user: User | undefined): Pipe[] {
  const text = (files.read(path) ?? '').replace(/^\s*#.*$/gm, '')
  return Array.from(text.matchAll(/\|\s*([^"\n,|]*mailscout-responder[^"\n,]*)/g), ([, command = '']) => ({
    file: path,
    command: command.trim(),
    user,
  }))
}

/** The users, by name or uid, as which the server may run the pipes in an alias file. */
function aliasUsers(files: HostFiles, server: MailServer | undefined): string[] {
  const setting = (path: string, pattern: RegExp) => pattern.exec(files.read(path) ?? '')?.[1]
  switch (server?.name) {
    case 'Postfix':
      return [setting('/etc/postfix/main.cf', /^default_privs\s*=\s*(\S+)/m) ?? 'nobody']
    case 'Sendmail': {
      const named = setting('/etc/mail/sendmail.cf', /^O\s*DefaultUser=([^:\s]+)/m)
      return named === undefined ? ['mailnull', 'daemon'] : [named]
    }
    case 'OpenSMTPD':
      return ['_smtpd', 'smtpd', 'opensmtpd']
    default:
      return []
  }
}

/** Postfix pipe(8) transports, such as `user=scout argv=/usr/local/bin/mailscout-responder`. */
function transportsOf(files: HostFiles, users: readonly User[]): Pipe[] {
  const file = '/etc/postfix/master.cf'
  const services = (files.read(file) ?? '').replace(/^#.*$/gm, '').replace(/\n[ \t]+/g, ' ')
  return Array.from(
    services.matchAll(/\buser=([^:\s]+).*?\bargv=(.*mailscout-responder.*)/g),
    ([, name, command = '']) => ({
      file,
      // Remove Postfix's macros, which mean nothing to a shell.
      command: command.replace(/\s\$\{?\w+\}?/g, '').trim(),
      user: users.find((user) => user.name === name),
    }),
  )
}

/** The transport for Exim and the service that install.sh writes. Each names its user and its command. */
function installedRunners(files: HostFiles, users: readonly User[]): Pipe[] {
  const paths = ['/etc/mailscout/exim/transport', '/etc/systemd/system/mailscout-responder-sink.service']
  return paths.flatMap((file) => {
    const text = files.read(file) ?? ''
    const command = /^\s*(?:command|ExecStart)\s*=.*?(\S+\/mailscout-responder)\s/m.exec(text)?.[1]
    const name = /^\s*user\s*=\s*(\S+)/im.exec(text)?.[1]
    return command === undefined ? [] : [{ file, command, user: users.find((user) => user.name === name) }]
  })
}
