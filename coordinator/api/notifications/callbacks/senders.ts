/** Identifies the provider behind a callback URL, and handles its request. */

import { voiceSource } from '../../../channels/callback-urls.ts'
import { type Callback, type CallbackAnswer, isSameSecret } from '../../../channels/http/callback.ts'
import { isSignedByTwilio } from '../../../channels/http/twilio-signature.ts'
import { readCallStatus, readKey } from '../../../channels/voice/callbacks.ts'
import { acknowledgeKey, afterKey } from '../../../channels/voice/render.ts'
import { takeReply } from '../../../flow/alerting/replies.ts'
import { inTransaction } from '../../../flow/context.ts'
import { takeReceipt } from '../../../flow/notifications/receipts.ts'
import { findMessage } from '../../../store/notifications/sent-messages.ts'
import { applyAnswer } from '../../alerting/phone/answer.ts'
import type { ApiContext } from '../../context.ts'

/** `name` is the name of a gateway, or `voice`. */
export type Sender = {
  name: string
  isAuthentic(callback: Callback): boolean
  handle(callback: Callback): Promise<CallbackAnswer>
}

/** `id` is the message id. It is empty in the URL for replies. */
export type Address = { id: string; token: string }

/** Returns undefined if the token is invalid. */
export type FindSender = (context: ApiContext, address: Address) => Sender | undefined

function gatewayWith({ settings }: ApiContext, token: string, tokenOf: (name: string) => string | undefined) {
  const gateway = settings.gateways.find(({ name }) => isToken(token, tokenOf(name)))
  return gateway?.callbacks && { name: gateway.name, ...gateway.callbacks }
}

const isToken = (token: string, expected: string | undefined): boolean =>
  expected !== undefined && isSameSecret(token, expected)

function voiceWith({ settings: { voice }, callbackUrls }: ApiContext, { id, token }: Address) {
  if (voice === null || !isToken(token, callbackUrls?.receiptToken(voiceSource, id))) return undefined
  return { name: 'voice', isAuthentic: (callback: Callback) => isSignedByTwilio(callback, voice) }
}

export const senderOfReceipt: FindSender = (context, address) => {
  const { id, token } = address
  const voice = voiceWith(context, address)
  const sender = voice
    ? { ...voice, readReceipt: readCallStatus, answer: { status: 204 } }
    : gatewayWith(context, token, (name) => context.callbackUrls?.receiptToken(name, id))
  if (sender === undefined) return undefined
  return {
    ...sender,
    async handle(callback) {
      const receipt = sender.readReceipt(callback)
      if (receipt !== null) await takeReceipt(context, id, sender.name, receipt)
      return sender.answer
    },
  }
}

export const senderOfReply: FindSender = (context, { token }) => {
  const gateway = gatewayWith(context, token, (name) => context.callbackUrls?.replyToken(name))
  if (gateway === undefined) return undefined
  return {
    ...gateway,
    async handle(callback) {
      const reply = gateway.readReply(callback)
      const outcome =
        reply === null
          ? 'not a message in the format of this provider, or a later part of one'
          : await inTransaction(context, (tx) => takeReply(tx, gateway.name, reply))
      context.logger.info({ gateway: gateway.name, outcome }, 'an SMS reply')
      return gateway.answer
    },
  }
}

export const senderOfKey: FindSender = (context, address) => {
  const voice = voiceWith(context, address)
  if (voice === undefined) return undefined
  return {
    ...voice,
    async handle(callback) {
      if (readKey(callback) !== acknowledgeKey) return { status: 200, xml: afterKey.otherKey(callback.url) }
      const isNew = await inTransaction(context, async (tx) => {
        const message = await findMessage(tx.sql, address.id)
        return message !== undefined && (await applyAnswer(tx, message, { kind: 'have', codes: [] }))
      })
      return { status: 200, xml: isNew ? afterKey.acknowledged() : afterKey.needless() }
    },
  }
}
