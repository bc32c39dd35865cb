import type { Runtime } from '../../common/runtime.ts'
import type { Inbox, InboxState } from './inbox.ts'

/** Loads its code when it starts, because each mail library takes megabytes that most probes never need. */
export function lazyInbox(runtime: Pick<Runtime, 'wallMs'>, load: () => Promise<Inbox>): Inbox {
  const unstarted: InboxState = {
    ok: false,
    source: null,
    detail: 'not started',
    sinceWallMs: runtime.wallMs(),
  }
  let inbox: Inbox | undefined
  let starting: Promise<void> | undefined
  const settled = async () => await starting?.catch(() => {})
  return {
    start() {
      starting = load().then((loaded) => {
        inbox = loaded
        return loaded.start()
      })
      return starting
    },
    async stop() {
      await settled()
      await inbox?.stop()
    },
    async search() {
      await settled()
      return (await inbox?.search?.()) ?? false
    },
    state: () => inbox?.state() ?? unstarted,
    counters: () => inbox?.counters() ?? {},
  }
}
