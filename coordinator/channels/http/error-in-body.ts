/** Many services and proxies respond with a success status, and report the failure only in the body. */
import { Type } from 'typebox'
import type { Answer } from './exchange.ts'
import { parsed } from './verdict.ts'

const Members = Type.Record(Type.String(), Type.Unknown())

/** Recognizes only explicit errors, because a false match repeats a message that has arrived. */
export function hasErrorInBody(answer: Answer): boolean {
  const members = parsed(Members, answer)
  if (members === undefined) return isError(/^\s*err(?:or)?\b[:=\s]+(.*)/i.exec(answer.body)?.[1]?.trim())
  const { ok, success = ok, status, error, errors } = members
  if (typeof success === 'boolean') return !success
  return (typeof status === 'string' && /^error$/i.test(status)) || isError(error) || isError(errors)
}

/** Some services always send the member, with a value that means "none". */
export function isError(value: unknown): boolean {
  if (typeof value === 'string') return !/^($|(0+|ok|success|none|null|false|no errors?)\b)/i.test(value)
  return typeof value === 'object' && value !== null ? Object.values(value).some(isError) : Boolean(value)
}

/** An XML declaration or comments may come first. */
const pageStart = /^\s*(<[?!][^>]*>\s*)*<(!doctype html|html|head|body|meta|script|title)[\s>]/i

/** Such as a sign-in page, a parked domain, or the chat's own page in place of its webhook. */
export const isWebPage = ({ body }: Answer): boolean => pageStart.test(body.slice(0, 2000))
