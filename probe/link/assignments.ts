/**
 * Verifies and saves the probe's assignments: a signed manifest and its chunks, kept on disk so that tests
 * continue without a coordinator.
 *
 *   manifest ─► verify ─► want_pages ─► verify and store each chunk
 *                                   └─► all present: swap in one transaction ─► applied
 *
 * A forged, misaddressed or outdated document is rejected with an error code, and the old assignments stay.
 */

import { isMailscoutError, MailscoutError } from '../../common/errors.ts'
import { clockToleranceMs } from '../../common/limits.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { AnnouncedAddress } from '../../common/wire/address-change.ts'
import type { Assignment, ForwardMailbox, Reference } from '../../common/wire/assignment.ts'
import type { Manifest } from '../../common/wire/documents.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { sha256 } from '../../common/wire/keys.ts'
import type { Peer } from '../../common/wire/peers.ts'
import type { MailSetting } from '../../common/wire/probe-mail.ts'
import { type OpenOptions, open } from '../../common/wire/seal.ts'
import type { Store } from '../store.ts'
import { type AssignmentStore, createAssignmentStore } from './assignment-store.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'

export type CurrentAssignments = {
  readonly assignments: readonly Assignment[]
  readonly references: readonly Reference[]
  readonly forwardMailbox?: ForwardMailbox | undefined
  readonly peers?: readonly Peer[] | undefined
  readonly mail?: MailSetting | undefined
  readonly address?: AnnouncedAddress | undefined
  /** Unix time in ms, or 0 if the probe has never had assignments. */
  readonly validUntilMs: number
}

export type AssignmentSet = {
  /** Empty once the assignments have expired. */
  current(): CurrentAssignments
  /** Calls back after each change, including renewal and expiry. Returns an unsubscribe function. */
  onChange(callback: () => void): () => void
}

export type AssignmentBookOptions = {
  runtime: Runtime
  store: Store
  identity: Pick<Identity, 'probeId' | 'installation'>
  keys: CoordinatorKeys
  logger: Logger
}

type Signed = { manifest: Manifest; jws: string }

const noAssignments: CurrentAssignments = { assignments: [], references: [], validUntilMs: 0 }

export class AssignmentBook implements AssignmentSet {
  readonly #options: AssignmentBookOptions
  readonly #assignmentStore: AssignmentStore
  /** All available chunks, of both the current and the incoming manifest. */
  readonly #chunks = new Map<string, readonly Assignment[]>()
  readonly #listeners = new Set<() => void>()
  #accepted: Signed | undefined
  #incoming: (Signed & { missing: Set<string> }) | undefined
  #active = noAssignments
  #cancelExpiry = (): void => {}

  constructor(options: AssignmentBookOptions) {
    this.#options = options
    this.#assignmentStore = createAssignmentStore(options.store)
  }

  current(): CurrentAssignments {
    if (this.#active.validUntilMs > this.#options.runtime.wallMs()) return this.#active
    return { ...noAssignments, validUntilMs: this.#active.validUntilMs }
  }

  onChange(callback: () => void): () => void {
    this.#listeners.add(callback)
    return () => this.#listeners.delete(callback)
  }

  /** The version of the manifest in use, or 0 if there is none. */
  version(): number {
    return this.#active === noAssignments ? 0 : (this.#accepted?.manifest.version ?? 0)
  }

  /** Loads and re-verifies the stored assignments. Anything invalid is logged and skipped. */
  async load(): Promise<void> {
    const { runtime, logger } = this.#options
    const saved = this.#assignmentStore.manifest()
    // Verify as of the time of acceptance. The coordinator's key may have expired since, but the assignments
    // apply until `valid_until`.
    const asOfMs = saved?.acceptedMs ?? runtime.wallMs()
    await this.#loadChunks(asOfMs)
    if (saved === undefined) return
    try {
      const { body: manifest } = await open('manifest', saved.jws, this.#trust(asOfMs))
      // Its version remains the minimum, even if the assignments turn out to be unusable.
      this.#accepted = { manifest, jws: saved.jws }
      const missing = this.#missingChunks(manifest)
      if (missing.length > 0)
        throw new MailscoutError('DOCUMENT_MALFORMED', `${missing.length} of its pages are missing`)
      this.#activate(this.#accepted)
    } catch (error) {
      if (!isMailscoutError(error)) throw error
      logger.error({ code: error.code }, `the assignments on disk cannot be used: ${error.message}`)
    }
  }

  /** Returns the response, `want_pages` or `applied`. On a coded error, the old assignments stay in use. */
  async acceptManifest(jws: string): Promise<ProbeFrame> {
    const nowMs = this.#options.runtime.wallMs()
    const { body: manifest } = await open('manifest', jws, this.#trust(nowMs))
    checkSuccession(manifest, this.#incoming?.manifest ?? this.#accepted?.manifest, nowMs)
    const missing = this.#missingChunks(manifest)
    if (missing.length === 0) return this.#swap({ manifest, jws })
    this.#incoming = { manifest, jws, missing: new Set(missing) }
    return { v: wireVersion, type: 'want_pages', hashes: missing }
  }

  /** Returns `applied` when the last missing chunk arrives. Throws a coded error. */
  async acceptChunk(hash: string, jws: string): Promise<ProbeFrame | undefined> {
    // After two changes in quick succession, the chunks for the first arrive when nothing needs them.
    if (!this.#incoming?.missing.has(hash)) return undefined
    const assignments = await this.#readChunk(hash, jws, this.#options.runtime.wallMs())
    this.#assignmentStore.saveChunk(hash, jws)
    this.#chunks.set(hash, assignments)
    this.#incoming?.missing.delete(hash)
    return this.#incoming?.missing.size === 0 ? this.#swap(this.#incoming) : undefined
  }

  /** Call when the session ends. Discards a partly received manifest but keeps its chunks. */
  abandon(): void {
    this.#incoming = undefined
  }

  stop(): void {
    this.#cancelExpiry()
  }

  #trust(nowMs: number): OpenOptions {
    const { keys, identity } = this.#options
    return {
      trustedKey: keys.trustedAt(nowMs),
      issuer: identity.installation,
      audience: identity.probeId,
      nowMs,
    }
  }

  async #readChunk(hash: string, jws: string, nowMs: number): Promise<readonly Assignment[]> {
    if (sha256(jws) !== hash) {
      throw new MailscoutError(
        'SIGNATURE_INVALID',
        `The page does not have the hash ${hash} that the signed manifest names`,
      )
    }
    return (await open('page', jws, this.#trust(nowMs))).body.assignments
  }

  async #loadChunks(asOfMs: number): Promise<void> {
    for (const { hash, jws } of this.#assignmentStore.chunks()) {
      try {
        this.#chunks.set(hash, await this.#readChunk(hash, jws, asOfMs))
      } catch (error) {
        if (!isMailscoutError(error)) throw error
        this.#options.logger.error(
          { code: error.code, hash },
          `a page of assignments on disk is unusable and will be requested again: ${error.message}`,
        )
        this.#assignmentStore.forgetChunk(hash)
      }
    }
  }

  #missingChunks(manifest: Manifest): string[] {
    return [...new Set(manifest.page_hashes)].filter((hash) => !this.#chunks.has(hash))
  }

  #swap(next: Signed): ProbeFrame {
    const { runtime, logger } = this.#options
    const { version, page_hashes: chunkHashes, valid_until: validUntil } = next.manifest
    this.#incoming = undefined
    if (next.jws !== this.#accepted?.jws || this.#active === noAssignments) {
      this.#assignmentStore.swap({ jws: next.jws, acceptedMs: runtime.wallMs(), chunkHashes })
      const keep = new Set(chunkHashes)
      for (const hash of this.#chunks.keys()) if (!keep.has(hash)) this.#chunks.delete(hash)
      this.#activate(next)
      logger.info(
        { version, assignments: this.#active.assignments.length, valid_until: validUntil },
        'assignments applied',
      )
    }
    return { v: wireVersion, type: 'applied', manifest_version: version }
  }

  #activate(next: Signed): void {
    this.#accepted = next
    this.#active = {
      assignments: next.manifest.page_hashes.flatMap((hash) => this.#chunks.get(hash) ?? []),
      references: next.manifest.references,
      forwardMailbox: next.manifest.forward_mailbox,
      mail: next.manifest.mail,
      address: next.manifest.address,
      peers: next.manifest.peers,
      validUntilMs: next.manifest.valid_until,
    }
    this.#watchExpiry()
    this.#notifyListeners()
  }

  #watchExpiry(): void {
    const { runtime } = this.#options
    this.#cancelExpiry()
    this.#cancelExpiry = runtime.setTimer(this.#active.validUntilMs - runtime.wallMs(), () => this.#expire())
  }

  #expire(): void {
    const { runtime, logger } = this.#options
    // A timer can run for 24 days at most, and the wall clock may have been set back.
    if (this.#active.validUntilMs > runtime.wallMs()) {
      this.#watchExpiry()
      return
    }
    logger.error(
      { code: 'DOCUMENT_EXPIRED', version: this.version() },
      'the assignments have expired: no tests run until a coordinator renews them',
    )
    this.#notifyListeners()
  }

  #notifyListeners(): void {
    for (const listener of this.#listeners) listener()
  }
}

/** The same version is a renewal. It must not expire sooner, or a replay could end the assignments early. */
function checkSuccession(manifest: Manifest, newest: Manifest | undefined, nowMs: number): void {
  if (manifest.valid_until <= nowMs) {
    throw new MailscoutError(
      'DOCUMENT_EXPIRED',
      "The manifest has already expired: check the probe's and the coordinator's clocks",
    )
  }
  if (newest === undefined || manifest.version > newest.version) return
  if (manifest.version === newest.version && manifest.valid_until >= newest.valid_until - clockToleranceMs)
    return
  throw new MailscoutError(
    'DOCUMENT_OUTDATED',
    `Manifest ${manifest.version} is older than this probe's manifest ${newest.version}; if the ` +
      'coordinator was restored from a backup, its versions must continue above that',
  )
}
