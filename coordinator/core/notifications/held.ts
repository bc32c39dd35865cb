/** Why a notification waits on purpose. It is stored as its `hold`, which ends at its `due_at`. */

export const holdReasons = ['outage', 'check'] as const
export type HoldReason = (typeof holdReasons)[number]

export const holdTexts: Record<HoldReason, string> = {
  outage: 'it waits, because an alert may cover the same problem',
  check: 'it was held back, and waits for a check that confirms it',
}
