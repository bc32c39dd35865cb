/** A restartable probe with its own inbox on loopback, by default at twenty times real speed. */
import { onTestFinished } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { createSmtpInbox, type SmtpInbox } from '../../../probe/inbox/smtp.ts'
import { createSpool, type SpooledRecord } from '../../../probe/link/spool.ts'
import { Tester } from '../../../probe/schedule/tester.ts'
import type { TesterOptions } from '../../../probe/schedule/tester-parts.ts'
import { openStore } from '../../../probe/store.ts'
import { fastRuntime } from '../fast-runtime.ts'
import { customerServer } from '../servers/customer-server.ts'
import { Installation } from './installation.ts'
import { enrolledIdentity, noPassword, returnAddress, temporaryDirectory } from './probe-parts.ts'

const installation = new Installation()

/** The probe is not started yet, so that mail systems can be added first. It is cleaned up with the test. */
export function loopbackProbe(speed = 20) {
  const runtime = fastRuntime(speed)
  const directory = temporaryDirectory()
  const identity = enrolledIdentity(installation, directory.path, runtime.wallMs())
  const store = openStore(':memory:')
  const spool = createSpool({ store, logger: silentLogger })
  const recorded = new EventTarget()
  const servers: Awaited<ReturnType<typeof customerServer>>[] = []
  let inboxPort = 0
  let running: { machinery: Tester; inbox: SmtpInbox } | undefined
  const stop = async () => {
    await running?.machinery.stop()
    await running?.inbox.stop()
  }
  onTestFinished(async () => {
    await stop()
    await Promise.all(servers.map((server) => server.close()))
    store.close()
    directory.remove()
  })

  return {
    runtime,
    identity,
    inboxPort: () => inboxPort,
    /** Every record that was made, in order. */
    spooled: (): SpooledRecord[] => spool.next({ afterSeq: 0, rowsMax: 1000, bytesMax: 1e9 }),
    /** Resolves with the next record that is made. */
    nextRecord: () => new Promise((resolve) => recorded.addEventListener('record', resolve, { once: true })),
    /** Adds a mail system that replies to this probe. */
    mailServer: async (
      place: Pick<Parameters<typeof customerServer>[0], 'host' | 'port' | 'deliver'> = {},
    ) => {
      const server = await customerServer({
        runtime,
        rootX: installation.root.x,
        inboxPort: () => inboxPort,
        ...place,
      })
      servers.push(server)
      return server
    },
    stop,
    /** Starts or restarts the probe on the existing store. */
    start: async (
      options: Pick<TesterOptions, 'config' | 'assignments' | 'runner' | 'findRoutes'> &
        Partial<Pick<TesterOptions, 'passwordOf'>>,
    ): Promise<Tester> => {
      const machinery = new Tester({
        runtime,
        identity,
        store,
        spool,
        passwordOf: noPassword,
        logger: silentLogger,
        ...options,
      })
      machinery.onRecord(() => recorded.dispatchEvent(new Event('record')))
      const place = { host: '127.0.0.1', port: inboxPort }
      const inbox = createSmtpInbox({
        ...place,
        returnAddress,
        onMail: machinery.receive,
        runtime,
        logger: silentLogger,
      })
      await inbox.start()
      inboxPort = inbox.address()?.port ?? 0
      machinery.start()
      running = { machinery, inbox }
      return machinery
    },
  }
}
