/** A minimal server that keeps WebSockets open and reads their messages. */
import { WebSocketServer } from 'ws'

new WebSocketServer({ host: '127.0.0.1', port: Number(process.env.PORT) }, () => console.error('ready')).on(
  'connection',
  (socket) => socket.on('message', (data) => socket.send(data)),
)
