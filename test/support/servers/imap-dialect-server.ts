/** An IMAP server with one user, for dialects that Dovecot does not speak. It is closed with the test. */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { onTestFinished } from 'vitest'

export type Dialect = {
  /** Besides IMAP4rev1. With X-GM-EXT-1, only a message that is expunged from the trash is really gone. */
  capabilities?: string
  greeting?: string
  /** Replaces the usual response. TAG is replaced by the tag, and `heard` lists the earlier commands. */
  instead?: (command: string, heard: readonly string[]) => string | undefined
  /** Put before each response. */
  padding?: string
}

export const trash = '[Gmail]/Papierkorb'
type Message = { uid: number; text: string; folder: string; isDeleted?: boolean }

export async function imapDialectServer({
  capabilities = '',
  greeting,
  instead,
  padding = '',
}: Dialect = {}) {
  const heard: string[] = []
  const sockets = new Set<Socket>()
  let messages: Message[] = []
  let uidNext = 1
  const inFolder = (folder: string) => messages.filter((message) => message.folder === folder)

  function respond(command: string, state: { folder: string }): string[] {
    const [, verb = '', set = '', rest = ''] = /^((?:UID )?\w+) ?(\S*) ?(.*)$/.exec(command) ?? []
    const all = inFolder(state.folder)
    const named = all.filter(({ uid }, index) =>
      set.split(',').some((part) => {
        const [from = 0, to = from] = part.split(':').map((end) => (end === '*' ? Infinity : Number(end)))
        const number = verb === 'FETCH' ? index + 1 : uid
        return number >= from && number <= to
      }),
    )
    switch (verb) {
      case 'CAPABILITY':
        return [`CAPABILITY IMAP4rev1 ${capabilities}`]
      case 'ID':
        return ['ID NIL']
      case 'LIST':
        if (rest === '""') return ['LIST (\\Noselect) "/" ""']
        return ['LIST () "/" "INBOX"', `LIST (\\Trash) "/" "${trash}"`]
      case 'SELECT':
      case 'EXAMINE':
        state.folder = set.replaceAll('"', '')
        return [
          `${inFolder(state.folder).length} EXISTS`,
          'OK [UIDVALIDITY 7] .',
          `OK [UIDNEXT ${uidNext}] .`,
        ]
      case 'UID SEARCH':
        return [['SEARCH', ...all.map(({ uid }) => uid)].join(' ')]
      case 'FETCH':
      case 'UID FETCH':
        // Like Tencent's, it sends the whole message when asked for its start.
        return named.map((message) => {
          const body = rest.includes('PEEK[]') ? `BODY[] {${message.text.length}}\r\n${message.text} ` : ''
          return `${all.indexOf(message) + 1} FETCH (${body}UID ${message.uid})`
        })
      case 'UID MOVE': {
        const moved = named.map((message) => Object.assign(message, { uid: uidNext++, folder: trash }).uid)
        return [`OK [COPYUID 7 ${set} ${moved.join(',')}] .`]
      }
      case 'UID STORE':
        for (const message of named) message.isDeleted = true
        return []
      case 'UID EXPUNGE': {
        const gone = named.filter(({ isDeleted }) => isDeleted)
        if (capabilities.includes('X-GM-EXT-1') && state.folder !== trash)
          for (const message of gone) message.folder = 'All Mail'
        else messages = messages.filter((message) => !gone.includes(message))
        return []
      }
      default:
        return []
    }
  }

  const server = createServer((socket) => {
    sockets.add(socket)
    const state = { folder: '' }
    socket.write(`${padding}${greeting ?? '* OK ready'}\r\n`)
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (line) => {
        const [, tag = '', command = ''] = /^(\S*) ?(.*)$/.exec(line) ?? []
        const usual = () => [...respond(command, state).map((data) => `* ${data}`), `${tag} OK done`]
        const response = instead?.(command, heard)?.replace('TAG', tag) ?? usual().join(`\r\n${padding}`)
        heard.push(command)
        socket.write(`${padding}${response}\r\n`)
      })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy()
    await new Promise((resolve) => server.close(resolve))
  })
  return {
    port: (server.address() as AddressInfo).port,
    heard,
    deliver: (text: string, folder = 'INBOX') => void messages.push({ uid: uidNext++, text, folder }),
    /** The folder of each message that still exists. */
    folders: () => messages.map(({ folder }) => folder),
  }
}
