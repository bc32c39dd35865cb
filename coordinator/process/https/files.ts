/** The files of one name at one authority. Another name or authority starts with an empty folder. */
import { createPrivateKey, hash, X509Certificate } from 'node:crypto'
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isSystemError } from '../../../common/host/failure.ts'
import { fileCalls } from '../../../common/host/file-calls.ts'
import type { HttpsProblem } from '../../core/https/problem.ts'
import type { Attempt, Validity } from '../../core/https/schedule.ts'
import type { HttpsStatus } from '../../core/https/status.ts'
import type { HttpsSettings } from '../../settings/https.ts'

/** `certificate.pem` has the key too, so that the two are replaced together. */
type FileName = 'account.pem' | 'certificate.pem' | 'attempts.json' | 'status.json'

/** `failure` is that of the last attempt, and `resolved` has the name's addresses at that time. */
export type History = { attempts: Attempt[]; failure: HttpsProblem | null; resolved: string[] | null }

/** For `mailscout sign-in`. `answered_ms`: when the last request to try again was dealt with. */
export type Report = HttpsStatus & { is_busy: boolean; answered_ms: number }

export class HttpsFiles {
  readonly #dataDir: string
  readonly #folder: string

  constructor(dataDir: string, { name, acmeUrl }: HttpsSettings) {
    this.#dataDir = dataDir
    this.#folder = join(dataDir, 'https', name, hash('sha256', acmeUrl).slice(0, 12))
  }

  /** Empty if the file is missing. */
  read(name: FileName): Promise<string> {
    return fileCalls
      .run(this.#dataDir, () => readFile(join(this.#folder, name), 'utf8'))
      .catch((error: unknown) => (isSystemError(error, 'ENOENT') ? '' : Promise.reject(error)))
  }

  /** After a power cut or with a full disk, the file has its old content or the new. */
  write(name: FileName, content: string): Promise<void> {
    const path = join(this.#folder, name)
    return fileCalls.run(this.#dataDir, async () => {
      await mkdir(this.#folder, { recursive: true, mode: 0o700 })
      await rm(`${path}.new`, { force: true })
      await writeFile(`${path}.new`, content, { flag: 'wx', mode: 0o600, flush: true })
      await rename(`${path}.new`, path)
    })
  }

  async readHistory(): Promise<History> {
    const stored = parsed<History>(await this.read('attempts.json'))
    return Array.isArray(stored?.attempts) ? stored : { attempts: [], failure: null, resolved: null }
  }

  async readReport(): Promise<Report | null> {
    return parsed<Report>(await this.read('status.json'))
  }
}

function parsed<T>(text: string): T | null {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}

/** Null unless `pem` has a certificate for the name, with its key. A damaged one is replaced by a new one. */
export function validityOf(pem: string, name: string): Validity | null {
  try {
    const certificate = new X509Certificate(pem)
    if (!certificate.checkHost(name) || !certificate.checkPrivateKey(createPrivateKey(pem))) return null
    return { from_ms: certificate.validFromDate.getTime(), until_ms: certificate.validToDate.getTime() }
  } catch {
    return null
  }
}
