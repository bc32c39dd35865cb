/** What a password must be like, and how often one may be tried. */
import { isCommonPassword } from './common-passwords.ts'

export const passwordLengthMin = 12

/** Keyboards encode the same letter in different ways. Spaces are part of the password. */
export const normalizePassword = (typed: string): string => typed.normalize('NFKC')

const sequences = ['01234567890123456789', 'abcdefghijklmnopqrstuvwxyz', 'qwertyuiopasdfghjklzxcvbnm']

/** Completes the sentence "password …". Undefined if it is acceptable. `common` is in lowercase. */
export function passwordError(typed: string, email: string, common: ReadonlySet<string>): string | undefined {
  const password = normalizePassword(typed)
  if ([...password].length < passwordLengthMin) return `must have at least ${passwordLengthMin} characters`
  const folded = password.toLowerCase()
  const isObvious =
    new Set(folded).size < 5 ||
    folded.trim() === email ||
    /^(password|mailscout|administrator)+[\d!]*$/.test(folded) ||
    sequences.some((sequence) => sequence.includes(folded))
  if (isObvious) return 'is too easy to guess: use a few unrelated words'
  if (isCommonPassword(folded, common)) return 'is too close to a common password: use a few unrelated words'
  return undefined
}

export type AttemptLimit = { burst: number; everyS: number }

export const attemptLimits = {
  /** One client and one address. It is far below `address`, so that one client cannot use that up. */
  client: { burst: 10, everyS: 300 },
  /** All unknown browsers and one address. */
  address: { burst: 100, everyS: 60 },
  /** The browsers in which a person has signed in before. Strangers cannot use this up. */
  browser: { burst: 10, everyS: 300 },
  /** Codes from unknown browsers, after the right password. */
  code: { burst: 10, everyS: 900 },
  /** Confirming the password within one session. */
  session: { burst: 10, everyS: 300 },
} satisfies Record<string, AttemptLimit>
