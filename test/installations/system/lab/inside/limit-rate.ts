/** A policy service for Postfix that defers all but so many messages a minute: limit-rate.ts PORT LIMIT */
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'

const [port, limit = 0] = process.argv.slice(2).map(Number)
let takenMs: number[] = []

function action(): string {
  takenMs = takenMs.filter((ms) => ms > Date.now() - 60_000)
  if (takenMs.length >= limit) return '450 4.2.1 The user is receiving mail too quickly'
  takenMs.push(Date.now())
  return 'DUNNO'
}

createServer((socket) => {
  createInterface({ input: socket })
    .on('line', (line) => line === '' && socket.write(`action=${action()}\n\n`))
    .on('error', () => socket.destroy())
}).listen(port, '127.0.0.1', () => console.log('listening'))
