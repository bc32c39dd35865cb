/** One part of the settings: a panel on the page, and a form of its own. */
import type { ComponentType } from 'preact'
import type { Forms, Settings } from '../../api/resources.ts'
import type { FieldError, Values } from '../../forms/values.ts'
import type { Session } from '../../state/session.tsx'

export type SummaryProps = { settings: Settings; reload: () => void }

export type Section = {
  /** Its form is at `#/settings/PATH`. */
  path: string
  member: Exclude<keyof Settings, 'operator_phone' | 'locked' | 'mail_account' | 'built_in_probe'>
  title: string
  about: string
  /** The button label while nothing is set. The form then starts with `blank`. */
  add: string
  blank: (session: Session) => object | string
  /** Shown only with the built-in probe of `mailscout serve`. */
  needsBuiltIn?: true
  Summary: ComponentType<SummaryProps>
  Fields: ComponentType
  /** Additional validation that the request's schema cannot express. */
  check?: (values: Values, forms: Forms) => FieldError[]
  /** For an account that is removed as a whole: says what stops working. */
  removeWarning?: string
}
