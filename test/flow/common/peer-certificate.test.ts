import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { Channel } from '../../../common/dialogue/channel.ts'
import { identityCheckOf, tlsContextOf } from '../../../common/dialogue/tls-options.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { patienceMs } from '../../support/patience.ts'
import { makeChain } from '../../support/servers/certificate-chain.ts'

const chain = makeChain('mail.example')
const silent = { goodbye: 'QUIT', createParser: () => ({ push: () => [], error: undefined, inReply: false }) }

test.skipIf(chain === undefined)(
  'a certificate that was seen before is verified as if it were new',
  async () => {
    const { root, intermediate, leaf, key } = chain as NonNullable<typeof chain>
    const server = createServer({ key, cert: leaf + intermediate }, (socket) => socket.on('error', () => {}))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    const connect = async (host: string, ca: string | undefined) => {
      const channel = new Channel(systemRuntime, silent)
      onTestFinished(() => channel.quit())
      const { port } = server.address() as AddressInfo
      await channel.open({ address: '127.0.0.1', port, connectMs: patienceMs })
      await channel.upgrade({
        host,
        verify: false,
        context: tlsContextOf({ ca }),
        checkIdentity: identityCheckOf({ ca }),
        isLegacy: false,
        ticketMs: 0,
      })
      return channel
    }
    const problemOf = async (host: string, ca?: string) => (await connect(host, ca)).tls?.certificate?.problem

    const trusted = await connect('mail.example', root)
    expect(trusted.tls).toMatchObject({ authorized: true, certificate: { subject: 'leaf' }, isRsa: false })
    expect(trusted.peerChain().map(({ subject }) => subject)).toEqual(['CN=leaf', 'CN=intermediate'])
    expect(await problemOf('other.example', root)).toBe('is for mail.example, not for other.example')
    expect(await problemOf('other.example', intermediate)).toMatch(/not for other.example$/)
    expect(await problemOf('other.example', leaf)).toBeUndefined()
    expect(await problemOf('mail.example')).toBe('was issued by an unknown authority, intermediate')
    expect(await problemOf('mail.example', root)).toBeUndefined()
  },
)
