/** A carrier's SMS centre that rejects every SMPP request with the given status. Arguments: port, status. */
import { createServer } from 'node:net'

const [port, status] = process.argv.slice(2).map(Number) as [number, number]
const isResponse = 0x80000000
/** Length, command, status, sequence number, and an empty system id. */
const answerBytes = 17

createServer((socket) => {
  socket.on('error', () => {})
  socket.on('data', (request: Buffer) => {
    const answer = Buffer.alloc(answerBytes)
    const fields = [
      answerBytes,
      (request.readUInt32BE(4) | isResponse) >>> 0,
      status,
      request.readUInt32BE(12),
    ]
    for (const [index, field] of fields.entries()) answer.writeUInt32BE(field, index * 4)
    socket.write(answer)
  })
}).listen(port, '127.0.0.1', () => console.log(`refusing on port ${port}`))
