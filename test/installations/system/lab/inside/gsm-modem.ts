/**
 * Simulates a GSM modem on a TCP port, as far as smsd needs one to send: it says OK, and prints each message
 * (PDU) that it is given.
 */
import { createServer } from 'node:net'

const port = Number(process.argv[2])
const answers: [RegExp, string][] = [
  [/\+CMGS=/, '\r\n> '],
  [/\+CPIN\?/, '\r\n+CPIN: READY\r\n\r\nOK\r\n'],
  [/\+CREG\?/, '\r\n+CREG: 0,1\r\n\r\nOK\r\n'],
  [/./, '\r\nOK\r\n'],
]

createServer((socket) => {
  let received = ''
  socket.on('error', () => {})
  socket.on('data', (data) => {
    // A command ends with a carriage return, a message with Ctrl-Z.
    received += data.toString('latin1').replaceAll('\n', '').replaceAll('\x1a', '^Z\r')
    const lines = received.split('\r')
    received = lines.pop() ?? ''
    for (const line of lines) {
      const message = /^(.*)\^Z$/.exec(line)?.[1]
      if (message !== undefined) console.log(`sent ${message}`)
      const answer =
        message === undefined
          ? answers.find(([command]) => command.test(line))?.[1]
          : '\r\n+CMGS: 7\r\n\r\nOK\r\n'
      if (answer !== undefined) socket.write(answer)
    }
  })
}).listen(port, '127.0.0.1', () => console.log(`modem on port ${port}`))
