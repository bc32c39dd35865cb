/** One part of the settings: a line in the list, and a page of its own. */
import type { ComponentChildren, ComponentType } from 'preact'
import type { Forms, Settings } from '../../api/resources.ts'
import type { FieldError, Values } from '../../forms/values.ts'
import type { Session } from '../../state/session.tsx'

export type DetailsProps = { settings: Settings; reload: () => void }
export type FormProps = {
  settings: Settings
  onDone: (saved: Settings) => unknown
  beside?: ComponentChildren
}

/** The usual form, which edits one member. */
export type MemberFields = {
  /** What the form starts with while nothing is set. */
  blank: (session: Session) => object | string
  Fields: ComponentType
  /** Additional validation that the request's schema cannot express. */
  check?: (values: Values, forms: Forms) => FieldError[]
}

/** `Body` is all that is below the page's title. */
export type Section = (
  | MemberFields
  | { Form: ComponentType<FormProps> }
  | { Body: ComponentType<DetailsProps> }
) & {
  /** Its page is at `#/settings/PATH`. */
  path: string
  member: keyof Settings
  title: string
  about: string
  /** One line; empty while nothing is set. */
  value: (settings: Settings) => string
  problem?: (settings: Settings) => string | undefined
  /** Shown only with the built-in probe of `mailscout serve`. */
  needsBuiltIn?: true
  isForProviders?: true
  /** Shown above the form once something is set, for example to test it. */
  Details?: ComponentType<DetailsProps>
  /** For an account that is removed as a whole. `warning` says what stops working. */
  removal?: { warning: string; change: Partial<Settings> }
}
