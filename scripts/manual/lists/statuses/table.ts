import { code, table } from '../../markdown.ts'
import { oneLine } from '../multiline.ts'

export const statusTable = <Status extends string>(
  statuses: readonly Status[],
  labelsOf: (status: Status) => string[],
  meanings: Record<NoInfer<Status>, string>,
): string =>
  table(
    ['shown as', 'in the API', 'meaning'],
    statuses.map((status) => [
      [...new Set(labelsOf(status))].map((label) => `**${label}**`).join(' or '),
      code(status),
      oneLine(meanings[status]),
    ]),
  )
