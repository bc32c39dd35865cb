/** A provider's request to us: a delivery receipt, a reply, or a key pressed during a call. */
import { createHash, timingSafeEqual } from 'node:crypto'

export type Callback = {
  /** The URL that the provider requested: PUBLIC_URL, path and query. */
  url: string
  headers: Readonly<Record<string, string | string[] | undefined>>
  query: URLSearchParams
  /** Empty for a GET. */
  body: URLSearchParams
}

export type CallbackAnswer = { status: number; xml?: string }

/** Merges query and body, because providers use either. */
export const fieldsOf = ({ query, body }: Callback): Partial<Record<string, string>> =>
  Object.fromEntries([...query, ...body])

const digest = (text: string) => createHash('sha256').update(text).digest()

/** Compares in constant time, even if the lengths differ. */
export const isSameSecret = (a: string, b: string): boolean => timingSafeEqual(digest(a), digest(b))
