/** One round of a peer check. It spares the accounts that peers have at mail providers. */
import type { Runtime } from '../../common/runtime.ts'
import type { Peer } from '../../common/wire/peers.ts'

/** Why a round is wanted, the least pressing first. `precaution`: nothing has failed yet. */
export const needs = ['precaution', 'routine', 'failure'] as const
export type Need = (typeof needs)[number]

export type PeerResponse = 'answered' | 'silent' | 'not_tried'
/** Calls `done` once. */
export type AskPeer = (peer: Peer, need: Need, done: (response: PeerResponse) => void) => void

export type RoundEnd = { answeredId?: string; silentIds: readonly string[] }

type Options = { runtime: Pick<Runtime, 'setTimer'>; ask: AskPeer; headStartMs: number }

/** Asks all peers without an account, and then the others one by one, until the first answer. */
export function askPeers(
  peers: readonly Peer[],
  need: Need,
  { runtime, ask, headStartMs }: Options,
  done: (end: RoundEnd) => void,
): void {
  const groups = [
    peers.filter(({ uses_account }) => !uses_account),
    ...peers.filter(({ uses_account }) => uses_account).map((peer) => [peer]),
  ].filter((group) => group.length > 0)
  const silentIds: string[] = []
  let awaited = 0
  let isOver = false
  let cancelNext = (): void => {}

  const finish = (end: RoundEnd): void => {
    isOver = true
    cancelNext()
    done(end)
  }
  const responded = ({ probe_id }: Peer, response: PeerResponse): void => {
    awaited -= 1
    if (isOver) return
    if (response === 'silent') silentIds.push(probe_id)
    if (response === 'answered') finish({ answeredId: probe_id, silentIds })
    else if (awaited === 0) askNext()
  }
  const askNext = (): void => {
    cancelNext()
    const group = groups.shift()
    if (group === undefined) {
      finish({ silentIds })
      return
    }
    awaited += group.length
    if (groups.length > 0) cancelNext = runtime.setTimer(headStartMs, askNext)
    for (const peer of group) ask(peer, need, (response) => responded(peer, response))
  }
  askNext()
}
