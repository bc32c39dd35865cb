/** The DKIM key that the demo's domains share. It is kept, because a new one would be a change of records. */
import { join } from 'node:path'
import { setAside } from '../../common/data-files.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { type DkimKey, loadDkimKey } from '../../probe/sending/dkim-key.ts'
import { createSigner } from '../../probe/sending/dkim-signer.ts'
import { demoDomains, watchedDomains } from '../setup.ts'

export function loadDemoKey(dataDir: string): Promise<DkimKey> {
  const folder = join(dataDir, 'outgoing')
  const load = () => loadDkimKey(folder, demoDomains.stuck)
  return load().catch(() => {
    setAside(join(folder, 'keys', 'dkim.pem'))
    return load()
  })
}

/** Returns a function that signs a message for the domain in its From, if that is one of the demo's. */
export async function createDomainSigner(key: DkimKey): Promise<(message: string) => Promise<string>> {
  const signerOf = async (domain: string) => [domain, await createSigner({ ...key, domain })] as const
  const signers = new Map(await Promise.all(watchedDomains.map(signerOf)))
  return async (message) => {
    const [, from = ''] = /^From:.*?([^\s<]+@[^\s>]+)/im.exec(message) ?? []
    const signed = await signers.get(domainOf(from))?.(Buffer.from(message))
    return signed?.toString() ?? message
  }
}
