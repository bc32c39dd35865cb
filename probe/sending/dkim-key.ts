/** The key with which the probe signs its test messages (`keys/dkim.pem`), and its DNS record. */
import { createPrivateKey, createPublicKey, generateKeyPair, hash, type KeyObject } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { shellWord } from '../../common/host/shell.ts'
import { writePrivateFile } from '../../common/wire/keys.ts'

export type DkimKey = {
  privateKey: KeyObject
  domain: string
  selector: string
  /** The TXT record to publish. */
  record: { name: string; value: string }
}

const keyPath = (dataDir: string): string => join(dataDir, 'keys', 'dkim.pem')
/** Outside `keys`, so that it outlasts that folder. */
const notePath = (dataDir: string): string => join(dataDir, 'dkim-in-use')

/** Null unless a key has been in use and is gone. Call it before `loadDkimKey`, which makes a new one. */
export const lostDkimKeyText = (dataDir: string): string | null =>
  existsSync(notePath(dataDir)) && !existsSync(keyPath(dataDir))
    ? `${keyPath(dataDir)} is missing, so a new key is made. Test messages are unsigned until you put the ` +
      "old one back and restart, or publish the new DKIM record from the probe's page"
    : null

export function noteDkimKeyInUse(dataDir: string): void {
  try {
    writeFileSync(notePath(dataDir), '', { flag: 'wx' })
  } catch {
    // It exists, or the disk is full, which must not keep messages from being signed.
  }
}

/** Rejects if the file cannot be read or written. A damaged one is not replaced: its record may be in DNS. */
export async function loadDkimKey(dataDir: string, domain: string): Promise<DkimKey> {
  const path = keyPath(dataDir)
  if (!existsSync(path)) {
    const { privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: 2048 })
    writePrivateFile(path, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString())
  }
  const privateKey = parseKey(readFileSync(path), path)
  // With more than 4096 bits the record would not fit into a health report.
  const bits = privateKey.asymmetricKeyDetails?.modulusLength ?? 0
  if (privateKey.asymmetricKeyType !== 'rsa' || bits < 1024 || bits > 4096)
    throw new Error(`${path} is not an RSA key of 1024 to 4096 bits`)
  const publicKey = createPublicKey(privateKey).export({ type: 'spki', format: 'der' })
  // Derived from the key, so that probes with the same return domain need not coordinate selectors.
  const selector = `mailscout-${hash('sha256', publicKey).slice(0, 8)}`
  const name = `${selector}._domainkey.${domain}`
  if (name.length > 253) throw new Error('the return domain is too long for the name of a DKIM record')
  const value = `v=DKIM1; k=rsa; p=${publicKey.toString('base64')}`
  return { privateKey, domain, selector, record: { name, value } }
}

function parseKey(pem: Buffer, path: string): KeyObject {
  try {
    return createPrivateKey(pem)
  } catch (cause) {
    const move = `mv ${shellWord(path)} ${shellWord(`${path}.damaged`)}`
    throw new Error(`${path} is damaged. Run "${move}", restart, and publish the new DKIM record`, { cause })
  }
}

/** `texts`: the TXT records at the key's name. With several, verifiers may use any (RFC 6376 §3.6.2.2). */
export function isPublished({ record }: DkimKey, texts: readonly string[]): boolean {
  const ours = tagsOf(record.value)
  const theirs = tagsOf(texts[0] ?? '')
  const agrees = (tag: string) => (theirs.get(tag) ?? ours.get(tag)) === ours.get(tag)
  return texts.length === 1 && theirs.has('p') && ['v', 'k', 'p'].every(agrees)
}

const tagsOf = (text: string): Map<string, string> =>
  new Map(
    [...text.replace(/\s/g, '').matchAll(/(?:^|;)(\w+)=([^;]*)/g)].map(([, tag = '', value = '']) => [
      tag,
      value,
    ]),
  )
