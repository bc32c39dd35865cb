export const updateStates = ['investigating', 'identified', 'monitoring', 'resolved', 'info'] as const
export type UpdateState = (typeof updateStates)[number]

export const updateStateNames: Record<UpdateState, string> = {
  investigating: 'Investigating',
  identified: 'Cause identified',
  monitoring: 'Monitoring the fix',
  resolved: 'Resolved',
  info: 'Information',
}

/** It has either `incident_id`, or the `title` of a notice. */
export type Update = {
  incident_id: string | null
  title: string | null
  state: UpdateState
  text: string
  created_at: number
}

/** Updates with the same title are one notice, until one of them resolves it. Oldest first, in and out. */
export function noticesOf<One extends Pick<Update, 'title' | 'state'>>(updates: readonly One[]): One[][] {
  const notices: One[][] = []
  const open = new Map<string, One[]>()
  for (const update of updates) {
    if (update.title === null) continue
    const notice = open.get(update.title) ?? []
    if (notice.push(update) === 1) notices.push(notice)
    if (update.state === 'resolved') open.delete(update.title)
    else open.set(update.title, notice)
  }
  return notices
}
