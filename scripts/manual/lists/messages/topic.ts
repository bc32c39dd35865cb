import type { Keyword } from '../../../../coordinator/core/notifications/keywords.ts'

/** In `text`, keywords become links. A test compares `sample` with the SMS that the code writes. */
export type Topic = { getUp: string; sample: string | null; text: string }

/** A keyword that ends or answers something is explained in the section of another. */
export type KeywordHelp = Topic | { getUp: string; with: Keyword }
