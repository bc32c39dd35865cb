/**
 * Recognizes a failure in the response of an unknown SMS provider. It goes further than `hasErrorInBody`,
 * which also reads webhooks, whose `status` may be that of a ticket.
 */
import { Type } from 'typebox'
import { hasErrorInBody, isError } from '../../http/error-in-body.ts'
import type { Answer } from '../../http/exchange.ts'
import { parsed } from '../../http/verdict.ts'

type Field = [name: string, value: string]

const subjects = 'auth\\w*|login|access|sending|message|sms'
const failureWords =
  'err(or)?|fail(ed|ure)?|rejected|denied|invalid|unauthori[sz]ed|insufficient|nok|ko|false|' +
  'not (enough|sent)|no (credits?|balance|funds)'
/** Not a count, as in `failed: 0`. */
const failure = new RegExp(`^\\s*((${subjects}) )?(${failureWords})(?![a-z]|\\W*0+\\b)`, 'i')

/** A bare heading, or a PHP script that has died. */
const errorPage = /^\s*<h1[\s>]|<b>(Fatal|Parse) error<\/b>/i

function isFailure([name, value]: Field): boolean {
  if (/^(success|ok|accepted)$/i.test(name)) return /^(false|0)$/i.test(value)
  if (/^err(or)?[_-]?code$/i.test(name)) return isError(value) && !/^2\d\d$/.test(value)
  if (/^(status[_-]?)?code$|^status$/i.test(name) && /^[45]\d\d$/.test(value)) return true
  return /^(status|result|state|response[_-]?code)$/i.test(name) && failure.test(value)
}

/** A provider may report on each message, in a list at some depth. */
function membersOf(value: unknown, depth = 5): Field[] {
  if (typeof value !== 'object' || value === null || depth === 0) return []
  return Object.entries(value).flatMap(([name, member]): Field[] =>
    typeof member === 'object' ? membersOf(member, depth - 1) : [[name, String(member)]],
  )
}

/** XML elements, or pairs like `status=failed`. */
const fieldsIn = (text: string): Field[] =>
  [...text.matchAll(/<([\w-]+)>([^<]+)<|\b([\w-]+) ?[=:] ?"?([\w-]+)/g)].map(
    ([, element, content, name = '', value = '']) => [element ?? name, (content ?? value).trim()],
  )

export function reportsFailure(answer: Answer): boolean {
  if (hasErrorInBody(answer)) return true
  const json = parsed(Type.Unknown(), answer)
  if (typeof json === 'object') {
    // Deeper down, these two may be about anything.
    const isSummary = ([name, value]: Field) => /^(message|type)$/i.test(name) && failure.test(value)
    return membersOf(json).some(isFailure) || membersOf(json, 1).some(isSummary)
  }
  const beginning = String(json ?? answer.body).slice(0, 2000)
  // Many providers return the message's number, or a negative code.
  if (errorPage.test(beginning) || /^\s*-\d+\s*$/.test(beginning)) return true
  const error = /<error\b[^>]*>([^<]*)</i.exec(beginning)?.[1]?.trim()
  return failure.test(beginning) || isError(error) || fieldsIn(beginning).some(isFailure)
}
