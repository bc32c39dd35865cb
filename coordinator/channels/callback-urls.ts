/**
 * The URLs at which providers report back. Each has a token that is derived from a key of the installation,
 * so nothing is stored before a message is sent, and any coordinator can verify it.
 */
import { createHmac } from 'node:crypto'

/** Short, because Vonage rejects callback URLs over 100 characters. */
export const callbackPath = '/r'
/** 96 bits. */
const tokenLength = 16

/** The source of receipts for calls. No gateway can have this name. */
export const voiceSource = '(voice)'

export class CallbackUrls {
  readonly #publicUrl: () => string
  readonly #key: Uint8Array

  constructor(publicUrl: () => string, key: Uint8Array) {
    this.#publicUrl = publicUrl
    this.#key = key
  }

  get publicUrl(): string {
    return this.#publicUrl()
  }

  /** `source` is the name of a gateway, or `voiceSource`. `id` identifies the notification or the test. */
  receiptToken(source: string, id: string): string {
    return this.#token('receipt', source, id)
  }

  replyToken(gateway: string): string {
    return this.#token('reply', gateway)
  }

  /** With it, the responder's installer can ask for a test of that monitor. */
  testToken(monitorId: string): string {
    return this.#token('test', monitorId)
  }

  receipt(source: string, id: string): string {
    return `${this.publicUrl}${callbackPath}/${id}/${this.receiptToken(source, id)}`
  }

  reply(gateway: string, publicUrl = this.publicUrl): string {
    return `${publicUrl}${callbackPath}/${this.replyToken(gateway)}`
  }

  #token(...parts: string[]): string {
    return createHmac('sha256', this.#key).update(parts.join('\n')).digest('base64url').slice(0, tokenLength)
  }
}
