/** The file system of a reporter's mail queue is running out of space or of inodes. */
import type { Spool } from '../../../../../common/wire/server-report.ts'
import { currentState, type ServerEvidence } from '../../../reporters/evidence.ts'
import { bytesText, refusesMail, shortageOf } from '../../../reporters/spool.ts'
import { several } from '../../../text/numbers.ts'
import type { Kind } from '../../kind.ts'

type Facts = Spool & { host: string; short_of: 'bytes' | 'inodes' }

/** Free space goes up and down with each large message, so clearing takes more than opening. */
const clearingMargin = 1.25

export const spoolFull: Kind<Facts, ServerEvidence> = {
  title: 'Queue disk space',
  observe(evidence, open = []) {
    const spool = currentState(evidence)?.spool
    const short_of = spool && shortageOf(spool, open.length > 0 ? clearingMargin : 1)
    if (!spool || !short_of) return []
    const facts = { ...spool, host: evidence.state.host, short_of }
    const urgency = refusesMail(spool) ? 'highest' : 'normal'
    return [{ key: '', urgency, since_ms: evidence.reported_ms, facts }]
  },
  isOver: (_, evidence) => Boolean(currentState(evidence)?.spool),
  brief(facts) {
    const { host, short_of, free_bytes, free_inodes } = facts
    const left = short_of === 'inodes' ? several(free_inodes ?? 0, 'inode') : bytesText(free_bytes)
    const what = refusesMail(facts) ? 'queue disk full, mail refused' : 'queue disk nearly full'
    return { forms: [what], host, notes: [`${left} left`] }
  },
  describe(facts) {
    const { host, short_of, free_bytes, total_bytes, needed_bytes, free_inodes } = facts
    const start = `The disk of the mail queue on ${host} is ${refusesMail(facts) ? 'full' : 'nearly full'}`
    if (short_of === 'inodes')
      return `${start}: ${several(free_inodes ?? 0, 'inode')} left. Each message needs one, so delete files`
    const limit = needed_bytes === 0 ? '' : `, and mail is refused below ${bytesText(needed_bytes)}`
    return `${start}: ${bytesText(free_bytes)} of ${bytesText(total_bytes)} free${limit}. Make room on it`
  },
}
