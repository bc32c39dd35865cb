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
  /** The button while nothing is set, and what the form then starts with. */
  add: string
  blank: (session: Session) => object | string
  /** Only `mailscout serve` has it. */
  needsBuiltIn?: true
  Summary: ComponentType<SummaryProps>
  Fields: ComponentType
  /** For what the request's schema leaves open. */
  check?: (values: Values, forms: Forms) => FieldError[]
  /** For an account, which is removed as a whole: what stops working then. */
  loss?: string
}
