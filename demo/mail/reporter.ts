/** Posts what a queue server has done with the test messages, as the reporter on a Postfix does. */
import type { ReportedTest, ServerReport, Trace } from '../../common/wire/server-report.ts'
import type { QueuedMail } from './queue-server.ts'

/** A real reporter posts once a minute. This is about as often as the coordinator allows. */
const reportEveryMs = 5500
const deliveriesKept = 30

export class Reporter {
  readonly #hostName: string
  readonly #delivered: QueuedMail[] = []
  #timer: NodeJS.Timeout | undefined

  constructor(hostName: string) {
    this.#hostName = hostName
  }

  noteDelivery(mail: QueuedMail): void {
    this.#delivered.unshift(mail)
    this.#delivered.splice(deliveriesKept)
  }

  start(url: string, token: string, readQueue: () => readonly QueuedMail[]): void {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
    const post = () =>
      fetch(url, { method: 'POST', headers, body: JSON.stringify(this.#report(readQueue())) })
        .then((response) => response.body?.cancel())
        // The next report has the same facts.
        .catch(() => {})
    void post()
    this.#timer = setInterval(post, reportEveryMs).unref()
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #report(queue: readonly QueuedMail[]): ServerReport {
    const deferred = queue.filter(({ error }) => error !== undefined)
    const oldestMs = Math.min(...queue.map(({ acceptedMs }) => acceptedMs))
    const tests = [
      ...queue.flatMap((mail) => testOf(mail, mail.error ? 'deferred' : 'queued', 'filter', mail.error)),
      ...this.#delivered.flatMap((mail) => testOf(mail, 'sent', 'command')),
    ]
    return {
      v: 1,
      host: this.#hostName,
      system: 'postfix',
      is_running: true,
      log: null,
      queue: {
        messages: queue.length,
        deferred: deferred.length,
        held: 0,
        oldest_s: queue.length === 0 ? null : Math.max(0, Math.round((Date.now() - oldestMs) / 1000)),
        is_partial: false,
        deferrals: [],
      },
      spool: null,
      problems: [],
      refusals: [],
      traffic: null,
      tests: tests.slice(0, 500),
      omitted: Math.max(0, tests.length - 500),
    }
  }
}

/** A test's id is in its Message-ID. Other mail has none. */
function testOf(
  mail: QueuedMail,
  state: Trace['state'],
  next: Trace['next'],
  response?: string,
): ReportedTest[] {
  const id = /^Message-ID: <([0-9a-f-]{36})@/im.exec(mail.text)?.[1]
  const incoming = { state, queue_id: mail.id, next, next_name: null, response: response ?? null }
  return id === undefined ? [] : [{ id, incoming }]
}
