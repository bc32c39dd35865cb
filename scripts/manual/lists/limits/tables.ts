import { formatDuration, secondMs } from '../../../../common/durations.ts'
import { amount } from '../../../../coordinator/core/text/numbers.ts'
import { table } from '../../markdown.ts'

/** Undefined is allowed for tables of limits that need not have an entry for every channel. */
type Limit = [what: string, limit: number | string | undefined, beyond: string]
type Rate = readonly [
  what: string,
  rate: { burst: number; perSecond: number } | { burst: number; everyS: number },
]

export const limitTable = (rows: readonly Limit[]): string =>
  table(
    ['what', 'limit', 'beyond it'],
    rows.map(([what, limit = 'none', beyond]) => [
      what,
      typeof limit === 'number' ? amount(limit) : limit,
      beyond,
    ]),
  )

export const rateTable = (head: string, rows: readonly Rate[]): string =>
  table(
    [head, 'at once', 'then'],
    rows.map(([what, rate]) => {
      const perSecond = 'everyS' in rate ? 1 / rate.everyS : rate.perSecond
      const pause = formatDuration(Math.round(secondMs / perSecond)).replace(/^1 min$/, 'minute')
      return [what, amount(rate.burst), perSecond >= 1 ? `${perSecond} a second` : `one every ${pause}`]
    }),
  )
