/** The baseline for a status page: Fastify returning a static body of the size given in the path. */
import Fastify from 'fastify'

const app = Fastify()
const bodies = new Map<string, Buffer>()
app.get<{ Params: { bytes: string } }>('/:bytes', ({ params: { bytes } }, reply) => {
  if (!bodies.has(bytes)) bodies.set(bytes, Buffer.alloc(Number(bytes), 'x'))
  reply.type('text/html').send(bodies.get(bytes))
})
await app.listen({ host: '127.0.0.1', port: Number(process.env.PORT) })
console.log(JSON.stringify({ msg: 'listening' }))
