/** The interface of a gateway kind. Each kind has its own file and a line in `kinds.ts`. */
import { type Static, type TObject, type TProperties, Type } from 'typebox'
import type { Runtime } from '../../../../common/runtime.ts'
import type { Network } from '../../http/network.ts'
import type { Gateway } from './gateway.ts'

export type GatewayContext = {
  runtime: Runtime
  /** By default `directNetwork`. */
  network?: Network
  /** Where the kind `console` prints. */
  write: (text: string) => void
  /** Somebody watches the terminal, and no gateway can reach a phone. */
  isDemo: boolean
}

type Named = { readonly name: string; readonly kind: string }
export type SettingsOf<P extends TProperties> = Static<TObject<P>> & Named

export type KindOf<P extends TProperties> = {
  /** Its settings, apart from `name`, `kind` and `links`. */
  fields: P
  /** Errors that the schemas in `fields` cannot detect, like `.url must …`. They quote no values. */
  errorsOf?: (settings: SettingsOf<P>) => SettingError[]
  create: (settings: SettingsOf<P>, surroundings: GatewayContext) => Gateway
}

/** A kind with untyped settings, which the caller must validate first. */
export type Kind = {
  fields: TProperties
  errorsOf?: (settings: never) => SettingError[]
  create: (settings: never, surroundings: GatewayContext) => Gateway
}

export const Secret = Type.String({ minLength: 1, maxLength: 1000 })
/** A secret that is sent verbatim in a header. */
export const HeaderSecret = Type.String({
  pattern: '^[!-~]{1,1000}$',
  description: 'must be ASCII without spaces',
})
export const Account = Type.String({ minLength: 1, maxLength: 200 })
/** A number, or a name of up to 11 letters where the provider and the country allow one. */
export const Sender = Type.Optional(Type.String({ minLength: 1, maxLength: 40 }))
/** A proxy or another server to use instead of the provider's own address. */
export const BaseUrl = Type.Optional(Type.String({ maxLength: 1000 }))

/** False: do not ask for delivery receipts. True: ask even if PUBLIC_URL does not look reachable. */
export const Receipts = Type.Optional(Type.Boolean())

/** The sender of SMS if the provider requires one and the operator has set none. */
export const senderDefault = 'Mailscout'

/** `path` is relative to the gateway, like `.url`, and empty for the gateway as a whole. */
export type SettingError = { path: string; message: string }
