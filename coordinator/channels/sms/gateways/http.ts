/** A generic gateway that sends one HTTP request, which the operator describes with templates. */

import { Type } from 'typebox'
import { brokenLoginError, hasBrokenLogin } from '../../../../common/url-login.ts'
import { isWebPage } from '../../http/error-in-body.ts'
import type { Answer } from '../../http/exchange.ts'
import type { HttpRequest } from '../../http/request.ts'
import { outcomeOf, type Verdict } from '../../http/verdict.ts'
import type { Sms } from './gateway.ts'
import { httpKind } from './http-kind.ts'
import { queuedByKannel } from './kannel.ts'
import type { SettingError, SettingsOf } from './kind.ts'
import { reportsFailure } from './reported-failure.ts'
import {
  escapeForContentType,
  escapeForHeader,
  escapeForUrl,
  fill,
  fillJson,
  mentions,
  placeholders,
  unknownPlaceholders,
  verbatim,
} from './template.ts'

const Pattern = Type.String({ minLength: 1, maxLength: 1000 })
const HeaderName = Type.String({ pattern: "^[A-Za-z0-9!#$%&'*+.^_`|~-]{1,64}$" })
const Status = Type.Integer({ minimum: 100, maximum: 599 })
const Success = Type.Object(
  { status: Type.Optional(Type.Array(Status, { minItems: 1, maxItems: 20 })), body: Type.Optional(Pattern) },
  { additionalProperties: false },
)

const fields = {
  method: Type.Optional(Type.Union([Type.Literal('GET'), Type.Literal('POST'), Type.Literal('PUT')])),
  url: Type.String({ maxLength: 4000 }),
  headers: Type.Optional(Type.Record(HeaderName, Type.String({ maxLength: 4000 }))),
  /** A template, or a JSON object with templates in its strings. */
  body: Type.Optional(
    Type.Union([Type.String({ maxLength: 16_000 }), Type.Record(Type.String(), Type.Unknown())]),
  ),
  /** What counts as accepted; by default any 2xx. `body` is a regular expression for the response. */
  success: Type.Optional(Success),
  /** A regular expression for the provider's message id: its first group, or the whole match. */
  provider_id: Type.Optional(Pattern),
}

type Settings = SettingsOf<typeof fields>

export const http = httpKind({ fields, errorsOf: templateErrors, request: fillRequest, read })

function fillRequest(settings: Settings, sms: Sms): HttpRequest {
  const headers: Record<string, string> = {}
  for (const [header, template] of Object.entries(settings.headers ?? {})) {
    headers[header.toLowerCase()] = fill(template, sms, escapeForHeader)
  }
  const body = fillBody(settings, sms, headers)
  const method = settings.method ?? (body === undefined ? 'GET' : 'POST')
  const url = new URL(fill(settings.url, sms, escapeForUrl))
  return { url, method, headers, ...(body === undefined ? {} : { body }) }
}

function fillBody({ body }: Settings, sms: Sms, headers: Record<string, string>): string | undefined {
  if (body === undefined) return undefined
  if (typeof body === 'string')
    return fill(body, sms, escapeForContentType(headers['content-type'] ?? '') ?? verbatim)
  headers['content-type'] ??= 'application/json'
  return JSON.stringify(fillJson(body, sms))
}

function read(answer: Answer, { success, provider_id }: Settings): Verdict {
  const { status, location, body, complete } = answer
  if (!(success?.status?.includes(status) ?? outcomeOf(status) === 'accepted')) {
    const outcome = outcomeOf(status)
    const note =
      status >= 300 && status < 400 && location !== ''
        ? 'redirects are not followed: use the final URL'
        : undefined
    return { outcome: outcome === 'accepted' ? 'refused' : outcome, note }
  }
  // This kind is often used for a Kannel server, whose 202 does not always mean success.
  if (body.startsWith('3: Queued for later delivery')) return queuedByKannel
  if (success?.body !== undefined && !new RegExp(success.body).test(body)) {
    if (!complete) return { outcome: 'unknown', note: 'the response was truncated' }
    return { outcome: 'refused', note: 'the response does not match success.body' }
  }
  if (success?.body === undefined) {
    const note = 'if this response means success, set success.body'
    if (isWebPage(answer))
      return {
        outcome: 'refused',
        cause: 'account',
        response: 'a web page',
        note: `check the URL, or ${note}`,
      }
    if (reportsFailure(answer)) return { outcome: 'refused', note }
  }
  const match = provider_id === undefined ? null : new RegExp(provider_id).exec(body)
  return { outcome: 'accepted', providerId: match?.[1] ?? match?.[0] }
}

function templateErrors({ url, headers = {}, body, method, success, provider_id }: Settings): SettingError[] {
  const bodyText = typeof body === 'string' ? body : JSON.stringify(body ?? '')
  const errors: SettingError[] = []
  if (hasBrokenLogin(url, { pathMayHaveAt: true })) errors.push({ path: '.url', message: brokenLoginError })
  else if (!(URL.canParse(url) && /^https?:\/\/[^/{}]+(\/|\?|$)/.test(url))) {
    errors.push({
      path: '.url',
      message: 'must be an http:// or https:// address, with placeholders only after the host',
    })
  }
  const inHeaders = Object.entries(headers).map(([name, text]): [string, string] => [`headers.${name}`, text])
  for (const [where, template] of [['url', url], ...inHeaders, ['body', bodyText]] as const) {
    for (const name of unknownPlaceholders(template))
      errors.push({
        path: `.${where}`,
        message: `has an unknown placeholder {${name}}; available: ${placeholders}`,
      })
  }
  if (!mentions(url + bodyText, 'to') && !mentions(url + bodyText, 'digits')) {
    errors.push({ path: '.url', message: 'or .body must contain {to} or {digits}' })
  }
  if (!mentions(url + bodyText, 'text'))
    errors.push({ path: '.url', message: 'or .body must contain {text}' })
  if (body !== undefined && method === 'GET')
    errors.push({ path: '.body', message: 'needs the method POST or PUT' })
  if (typeof body === 'string') errors.push(...contentTypeErrors(headers))
  for (const [where, pattern] of Object.entries({ 'success.body': success?.body, provider_id })) {
    if (pattern !== undefined && !isPattern(pattern))
      errors.push({ path: `.${where}`, message: 'is not a regular expression' })
  }
  return [...errors, ...headerErrors(headers)]
}

function headerErrors(headers: Record<string, string>): SettingError[] {
  const errors: SettingError[] = []
  for (const [name, text] of Object.entries(headers)) {
    const path = `.headers.${name}`
    if (mentions(text, 'text'))
      errors.push({ path, message: 'must not contain {text}: the message text cannot go in a header' })
    if (/[^\x20-\x7e]/.test(text)) errors.push({ path, message: 'must be printable ASCII' })
  }
  return errors
}

function contentTypeErrors(headers: Record<string, string>): SettingError[] {
  const type = Object.entries(headers).find(([name]) => name.toLowerCase() === 'content-type')?.[1] ?? ''
  if (escapeForContentType(type) !== undefined) return []
  const types = 'application/x-www-form-urlencoded, application/json, text/xml or text/plain'
  return [{ path: '.headers', message: `must give the content-type of .body: ${types}` }]
}

function isPattern(pattern: string): boolean {
  try {
    new RegExp(pattern)
    return true
  } catch {
    return false
  }
}
