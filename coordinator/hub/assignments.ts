import { setImmediate } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import { manifestValidMs } from '../../common/limits.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import { sha256 } from '../../common/wire/keys.ts'
import { seal } from '../../common/wire/seal.ts'
import { probeLinkOf } from '../core/fleet/address-change.ts'
import { builtInProbeId } from '../core/operations/built-in.ts'
import type { Spots } from '../store/db/announce.ts'
import { versionManifest } from '../store/fleet/assignment-buckets.ts'
import { chunksOn, currentBuckets, hashesOn } from './assignment-chunks.ts'
import type { HubContext, Session } from './context.ts'
import { mailSettingOf } from './mail-logins.ts'
import { currentPeers } from './peers.ts'

/** A session's manifests are built in order, because each reuses the previous buckets. */
const manifests = new KeyedLimiter<Session>({ runningPerKeyMax: 1 })

/**
 * Sends the manifest: a new version if the assignments have changed, otherwise the same version with a later
 * expiry. With `changed`, only those spots are checked, and nothing is sent unless the version is new.
 */
export function sendManifest(context: HubContext, session: Session, changed?: Spots): Promise<void> {
  return manifests.run(session, () => makeManifest(context, session, changed))
}

/** Nothing announces that another probe has fallen silent, so the peers are compared at each heartbeat. */
export async function sendChangedPeers(context: HubContext, session: Session): Promise<void> {
  if (session.peers !== undefined && !isDeepStrictEqual(session.peers, await currentPeers(context, session)))
    await sendManifest(context, session, [])
}

/** The built-in probe stays on its coordinator's host. */
function announcedTo({ settings }: HubContext, { probe }: Session) {
  const change = settings.addressChange
  if (change === null || probe.id === builtInProbeId) return undefined
  return { id: change.id, link: probeLinkOf(change.to) }
}

async function makeManifest(
  context: HubContext,
  session: Session,
  changed: Spots | undefined,
): Promise<void> {
  const { keys, runtime, settings, database } = context
  const buckets = await currentBuckets(context, session, changed ?? 'all')
  const references = [...settings.references]
  const page_hashes = hashesOn(buckets)
  const forward_mailbox = settings.forwardMailbox
  const peers = await currentPeers(context, session)
  const mail = await mailSettingOf(context, session.probe.id)
  const address = announcedTo(context, session)
  const hash = sha256(
    JSON.stringify([page_hashes, references, forward_mailbox, ...peers, mail, address].filter(Boolean)),
  )
  const version = await versionManifest(database.system, session.probe.id, hash)
  session.buckets = buckets
  session.peers = peers
  if (changed !== undefined && version === session.manifestVersion) return
  session.manifestVersion = version
  const nowMs = runtime.wallMs()
  const manifest = await seal(
    'manifest',
    {
      version,
      valid_until: nowMs + manifestValidMs,
      page_hashes,
      references,
      ...(forward_mailbox && { forward_mailbox }),
      ...(peers.length > 0 && { peers }),
      ...(mail && { mail }),
      ...(address && { address }),
    },
    {
      key: keys.signing,
      issuer: keys.installation,
      audience: session.probe.id,
      issuedAtMs: nowMs,
      expiresAtMs: nowMs + manifestValidMs,
    },
  )
  session.socket.sendFrame({ v: wireVersion, type: 'manifest', manifest })
}

export async function sendChunks(session: Session, hashes: string[]): Promise<void> {
  for (const chunk of chunksOn(session.buckets, hashes)) {
    session.socket.sendFrame({ v: wireVersion, type: 'page', ...chunk })
    // Yield to the event loop, because there may be thousands of chunks.
    await setImmediate()
  }
}
