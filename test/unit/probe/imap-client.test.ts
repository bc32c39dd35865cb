import { describe, expect, it } from 'vitest'
import { clientOptions, imapMessage } from '../../../common/imapflow/client.ts'
import { backoffMs } from '../../../probe/inbox/imap-client.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

const account = { host: 'mail.example', port: 993, tls: 'implicit' as const, user: 'u', password: 'secret' }
const use = { messageBytesMax: 256 * 1024 }

describe('connecting to the return mailbox', () => {
  it('verifies certificates and bounds what the server may send', () => {
    expect(clientOptions(account, use)).toMatchObject({
      tls: { rejectUnauthorized: true },
      maxLiteralSize: 512 * 1024,
      logger: false,
    })
    expect(clientOptions({ ...account, ca: 'PEM' }, use).tls).toEqual({
      rejectUnauthorized: true,
      secureContext: expect.anything(),
      checkServerIdentity: expect.anything(),
    })
  })

  it.each([
    [1, 1000],
    [2, 2000],
    [5, 16_000],
    [7, 60_000],
    [1000, 60_000],
  ])('after %i failures waits half to all of %i ms', (failures, wholeMs) => {
    const runtime = new FakeRuntime()
    const pauses = Array.from({ length: 20 }, () => backoffMs(failures, new Error('x'), runtime))
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(wholeMs / 2)
    expect(Math.max(...pauses)).toBeLessThanOrEqual(wholeMs)
    expect(new Set(pauses).size).toBeGreaterThan(10)
  })

  it('waits minutes after a rejected login, so that the provider does not lock the account', () => {
    const refused = Object.assign(new Error('Command failed'), { authenticationFailed: true })
    expect(backoffMs(1, refused, new FakeRuntime())).toBeGreaterThanOrEqual(150_000)
  })

  it('retries soon if the server could not check the password', () => {
    const parts = { authenticationFailed: true, serverResponseCode: 'UNAVAILABLE', responseText: 'Later' }
    const error = Object.assign(new Error('Command failed'), parts)
    expect(backoffMs(1, error, new FakeRuntime())).toBeLessThanOrEqual(1000)
  })

  it("quotes the server's response, truncated and without control characters", () => {
    const error = Object.assign(new Error('Command failed'), {
      responseText: `no\r\n\u001b[31mred${'x'.repeat(999)}`,
    })
    expect(imapMessage(error)).toMatch(/^Command failed: no {3}\[31mred/)
    expect(imapMessage(error)).toHaveLength(300)
  })
})
