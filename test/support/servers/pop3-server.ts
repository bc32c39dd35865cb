/** A POP3 server with one empty mailbox, for behaviour that Dovecot does not have: locks and LOGIN-DELAY. */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

export type Pop3Behaviour = {
  /** The reply to every password. */
  rejection?: string | undefined
  /** The reply to a login while another session is open. Without it, sessions share the mailbox. */
  locked?: string
  /** Announced by CAPA. */
  loginDelayS?: number
}

export async function pop3Server(behaviour: Pop3Behaviour = {}) {
  const sockets = new Set<Socket>()
  let holder: Socket | undefined

  const logIn = (socket: Socket): string => {
    pop3.attempts += 1
    if (pop3.rejection !== undefined) return pop3.rejection
    if (pop3.locked !== undefined && holder !== undefined) return pop3.locked
    holder = socket
    return '+OK logged in'
  }
  const leave = (socket: Socket) => {
    if (holder === socket) holder = undefined
  }
  const reply = (socket: Socket, command: string): string => {
    if (command === 'PASS') return logIn(socket)
    if (command === 'STAT') return '+OK 0 0'
    if (command === 'QUIT') leave(socket)
    if (command === 'UIDL') return '+OK\r\n.'
    if (command !== 'CAPA') return '+OK'
    return `+OK\r\nUSER\r\n${pop3.loginDelayS === undefined ? '' : `LOGIN-DELAY ${pop3.loginDelayS}\r\n`}.`
  }

  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('close', () => leave(socket)).write('+OK ready\r\n')
    createInterface({ input: socket })
      .on('line', (line) => socket.write(`${reply(socket, line.slice(0, 4))}\r\n`))
      .on('error', () => {})
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const pop3 = {
    ...behaviour,
    port: (server.address() as AddressInfo).port,
    /** How many passwords it has received. */
    attempts: 0,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
  return pop3
}
