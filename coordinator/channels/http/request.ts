import type { HttpRequest } from '../../../common/http/send.ts'

export type { HttpRequest }

type Headers = Record<string, string>
type Fields = Record<string, string>

/** Removes the double slash where a base address ends with one and the path begins with one. */
const addressOf = (text: string): URL => new URL(text.replace(/(?<!:)\/\/+/g, '/'))

export const formRequest = (address: string, fields: Fields, headers: Headers = {}): HttpRequest => ({
  url: addressOf(address),
  method: 'POST',
  headers: { 'content-type': 'application/x-www-form-urlencoded', ...headers },
  body: new URLSearchParams(fields).toString(),
})

export const jsonRequest = (address: string, value: unknown, headers: Headers = {}): HttpRequest => ({
  url: addressOf(address),
  method: 'POST',
  headers: { 'content-type': 'application/json', accept: 'application/json', ...headers },
  body: JSON.stringify(value),
})

export const basicLogin = (account: string, secret: string): Headers => ({
  authorization: `Basic ${Buffer.from(`${account}:${secret}`).toString('base64')}`,
})
