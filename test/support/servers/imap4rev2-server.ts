/**
 * An IMAP4rev2-only server (RFC 9051) with one user and one folder. It advertises no extension that the
 * standard includes, has neither \Recent nor old-style SEARCH responses, and rejects the commands that depend
 * on them.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'

export type Rev2Server = {
  port: number
  deliver(mail: string): void
  /** The UIDs that are still there. */
  uids(): number[]
  /** The commands that it refused. */
  refused: string[]
  [Symbol.asyncDispose](): Promise<void>
}

type Mail = { uid: number; text: string; isDeleted: boolean }

export async function imap4rev2Server(): Promise<Rev2Server> {
  const mails: Mail[] = []
  const refused: string[] = []
  const idling = new Set<Socket>()
  const sockets = new Set<Socket>()
  let uidNext = 1
  let hasNews = false

  /** A message that arrives between two commands is announced as soon as the client listens. */
  const announce = (): void => {
    if (!hasNews || idling.size === 0) return
    hasNews = false
    for (const socket of idling) socket.write(`* ${mails.length} EXISTS\r\n`)
  }

  const named = (set: string): Mail[] =>
    mails.filter(({ uid }) =>
      set.split(',').some((part) => {
        const [from = 0, to = from] = part.split(':').map((end) => (end === '*' ? Infinity : Number(end)))
        return uid >= from && uid <= to
      }),
    )

  /** The untagged responses to a command, or undefined to reject it. */
  const answers = (command: string): string[] | undefined => {
    const [, set = '', rest = ''] = /^UID \w+ (\S+) ?(.*)$/.exec(command) ?? []
    const place = (mail: Mail) => mails.indexOf(mail) + 1
    switch (/^(UID )?\w+/.exec(command)?.[0]) {
      case 'CAPABILITY':
        return ['CAPABILITY IMAP4rev2 AUTH=PLAIN']
      case 'AUTHENTICATE':
      case 'NOOP':
      case 'ENABLE':
        return []
      case 'NAMESPACE':
        return ['NAMESPACE (("" "/")) NIL NIL']
      case 'LIST':
        return ['LIST () "/" INBOX']
      case 'SELECT':
        return [
          `${mails.length} EXISTS`,
          'FLAGS (\\Seen \\Deleted)',
          'OK [PERMANENTFLAGS (\\Seen \\Deleted)] kept',
          'OK [UIDVALIDITY 7] valid',
          `OK [UIDNEXT ${uidNext}] next`,
          'LIST () "/" INBOX',
        ]
      case 'UID SEARCH': {
        const uid = /\bUID (\S+)/.exec(command.slice(4))?.[1]
        const found = uid === undefined ? mails : named(uid)
        const all = found.length === 0 ? '' : ` ALL ${found.map((mail) => mail.uid).join(',')}`
        return [`ESEARCH (TAG "${tag}") UID${all}`]
      }
      case 'FETCH':
        return mails.map((mail) => `${place(mail)} FETCH (UID ${mail.uid})`)
      case 'UID FETCH':
        return named(set).map((mail) => {
          const { uid, text } = mail
          const body = /BODY\.PEEK\[\]/.test(rest) ? ` BODY[]<0> {${text.length}}\r\n${text}` : ''
          return `${place(mail)} FETCH (UID ${uid} INTERNALDATE "23-Nov-2026 12:00:00 +0000"${body})`
        })
      case 'UID STORE':
        return named(set).map((mail) => {
          mail.isDeleted = true
          return `${place(mail)} FETCH (UID ${mail.uid} FLAGS (\\Deleted))`
        })
      case 'UID EXPUNGE':
        return named(set)
          .filter(({ isDeleted }) => isDeleted)
          .map((mail) => {
            const at = place(mail)
            mails.splice(at - 1, 1)
            return `${at} EXPUNGE`
          })
      default:
        return undefined
    }
  }

  let tag = ''
  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('error', () => {}).on('close', () => idling.delete(socket))
    socket.write('* OK [CAPABILITY IMAP4rev2 AUTH=PLAIN] ready\r\n')
    let text = ''
    let waiting = ''
    socket.on('data', (chunk) => {
      text += chunk
      for (let end = text.indexOf('\r\n'); end >= 0; end = text.indexOf('\r\n')) {
        const line = text.slice(0, end)
        text = text.slice(end + 2)
        if (waiting !== '') {
          // The password, or DONE.
          idling.delete(socket)
          socket.write(`${waiting} OK done\r\n`)
          waiting = ''
          continue
        }
        const space = line.indexOf(' ')
        tag = line.slice(0, space)
        const command = line.slice(space + 1)
        if (/^(IDLE|AUTHENTICATE PLAIN)$/.test(command)) {
          waiting = tag
          if (command === 'IDLE') idling.add(socket)
          socket.write('+ \r\n')
          announce()
          continue
        }
        const untagged = answers(command)
        if (untagged === undefined) refused.push(command)
        for (const answer of untagged ?? []) socket.write(`* ${answer}\r\n`)
        socket.write(`${tag} ${untagged === undefined ? 'BAD unknown' : 'OK done'}\r\n`)
      }
    })
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')

  return {
    port: (server.address() as AddressInfo).port,
    deliver(mail) {
      mails.push({ uid: uidNext, text: mail, isDeleted: false })
      uidNext += 1
      hasNews = true
      announce()
    },
    uids: () => mails.map(({ uid }) => uid),
    refused,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy()
      server.close()
      await once(server, 'close')
    },
  }
}
