import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Sessions, SignOut } from '../../contract/access/account.ts'
import type { SessionRow, WhichSessions } from '../../store/access/sessions.ts'
import type { Identity } from './auth.ts'

export const showSessions = (rows: readonly SessionRow[], { session }: Identity): Static<typeof Sessions> =>
  rows.map((row) => ({
    ...row,
    created_at: isoTime(row.created_at),
    expires_at: isoTime(row.expires_at),
    is_current: row.id === session?.id,
  }))

export const sessionsToEnd = (
  { session_id }: Static<typeof SignOut>,
  { session }: Identity,
): WhichSessions => (session_id === undefined ? { except: session?.id } : { only: session_id })
