/** Checks an IMAP server: greeting, TLS, login and mailbox contents. */
import { type OpenFolder, openFolder } from '../../../common/imap/open-folder.ts'
import { internalDateMs } from '../../../common/imap/reply.ts'
import { ImapSession } from '../../../common/imap/session.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { atService, type Check } from '../check.ts'
import type { Measures } from '../limits.ts'

export const checkImap: Check<'imap'> = (target, options) =>
  atService(target, options, async (talkOptions) => {
    const { login, runtime } = options
    const session = new ImapSession(talkOptions, login)
    const { talk } = session
    return await talk.run(async () => {
      const response = await talk.opening(() => session.open(target.tls, target.verify_tls ?? true))
      if (login === undefined) return { ...talk.report, response }
      await talk.during('auth', () => session.logIn(login))
      // Open read-only, so that no message loses its \Recent flag.
      const folder = await talk.during('select', () =>
        openFolder(session, 'EXAMINE', target.folder ?? 'INBOX'),
      )
      options.onContents?.({ folder })
      const measures = await measure(session, folder, target, runtime.wallMs())
      return { ...talk.report, response, measures }
    })
  })

async function measure(
  session: ImapSession,
  { name, messages }: OpenFolder,
  { oldest_s, quota_percent }: TargetOf<'imap'>,
  nowMs: number,
): Promise<Measures> {
  const { talk } = session
  const measures: Measures = { messages }
  if (oldest_s !== undefined && messages > 0) {
    const receivedMs = internalDateMs(
      await talk.during('fetch', () => session.command('FETCH 1 (INTERNALDATE)')),
    )
    if (!Number.isNaN(receivedMs)) measures.oldest_s = Math.max(0, Math.round((nowMs - receivedMs) / 1000))
  }
  if (quota_percent === undefined) return measures
  // Many servers advertise QUOTA only after login.
  if (!session.offers('QUOTA')) await session.askCapabilities()
  const used = session.offers('QUOTA') ? await talk.during('quota', () => percentsUsed(session, name)) : []
  return used.length === 0 ? measures : { ...measures, quota_percent: Math.floor(Math.max(...used)) }
}

/** The usage of each quota (RFC 9208). Some servers reject the command for an account without a quota. */
async function percentsUsed(session: ImapSession, folder: string): Promise<number[]> {
  let data = await session.optional('GETQUOTAROOT', folder)
  // Some servers return only the quota root, whose usage must then be requested separately.
  if (!data.some(({ text }) => /^\* QUOTA /i.test(text))) {
    const line = data.find(({ text }) => /^\* QUOTAROOT /i.test(text))
    const [, , root] = line?.text.slice(2).match(/"(?:[^"\\]|\\.)*"|\{\d+\}|[^\s"]+/g) ?? []
    if (root?.startsWith('{')) data = await session.optional('GETQUOTA', String(line?.literals.at(-1)))
    else if (root !== undefined) data = await session.optional(`GETQUOTA ${root}`)
  }
  return data.flatMap(({ text }) =>
    [...text.matchAll(/\b(?:STORAGE|MESSAGE) (\d+) ([1-9]\d*)/gi)].map(
      ([, use, of]) => (100 * Number(use)) / Number(of),
    ),
  )
}
