/** CRAM-MD5 for imapflow, which lacks it, so that our own mailboxes accept the same logins as a monitor. */
import type { ImapFlow } from 'imapflow'
import type { Credentials } from '../dialogue/credentials.ts'
import { cramResponse } from '../dialogue/sasl.ts'

type Challenge = { attributes?: { value?: string }[] }
/** Undeclared imapflow internals. Its version is pinned, and a test against Dovecot covers them. */
type Internals = {
  expectCapabilityUpdate: boolean
  authenticate(): Promise<boolean>
  setAuthenticationState(): Promise<void>
  write(line: string): void
  exec(
    command: string,
    attributes: { type: 'ATOM'; value: string }[],
    options: { onPlusTag(challenge: Challenge): Promise<void> },
  ): Promise<{ next(): void }>
}

export function addCramMd5(client: ImapFlow, login: Credentials): void {
  const inner = client as unknown as Internals
  const usual = inner.authenticate.bind(client)
  inner.authenticate = async () => {
    const offers = (name: string) => client.capabilities.has(name)
    const hasBetter = offers('AUTH=PLAIN') || offers('AUTH=LOGIN') || !offers('LOGINDISABLED')
    if (client.authenticated || hasBetter || !offers('AUTH=CRAM-MD5')) return await usual()
    inner.expectCapabilityUpdate = true
    const onPlusTag = async ({ attributes }: Challenge) =>
      inner.write(cramResponse(login, attributes?.[0]?.value ?? ''))
    const response = await inner
      .exec('AUTHENTICATE', [{ type: 'ATOM', value: 'CRAM-MD5' }], { onPlusTag })
      .catch((error: Error & { responseStatus?: string }) => {
        throw Object.assign(error, { authenticationFailed: error.responseStatus === 'NO' })
      })
    response.next()
    await inner.setAuthenticationState()
    return true
  }
}
