/** Whether a response says that the forwarding server's own policy allows no forwards to the outside. */
import { anyOf } from '../patterns.ts'

const forwarding = '(external|automatic|auto)[ -]?forward(ing|s)?'

const wording = anyOf(
  '\\b5\\.7\\.520\\b',
  `\\b${forwarding}\\b.{0,60}\\b(disabled|blocked|prohibited|not (allowed|permitted))`,
  `\\bnot (allow|permit)s? ${forwarding}`,
)

export const isBlockedForward = (response = '', status = ''): boolean => wording.test(`${status} ${response}`)
