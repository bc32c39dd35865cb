/** One subject of the settings. It has a page of its own, or shares one with related subjects. */
import type { ComponentChildren, ComponentType } from 'preact'
import type { Settings } from '../../api/resources.ts'
import type { Cost } from '../../costs/cost.ts'
import type { Session } from '../../state/session.tsx'

export type DetailsProps = { settings: Settings; reload: () => void }
export type FormProps = {
  settings: Settings
  onDone: (saved: Settings) => unknown
  beside?: ComponentChildren
}

type Subject = {
  /** `#/settings/PATH` leads to it. */
  path: string
  member: keyof Settings
  title: string
  about: string
  /** One line; empty while nothing is set. */
  value: (settings: Settings) => string
  problem?: (settings: Settings) => string | undefined
  /** Shown only with the built-in probe of `mailscout serve`. */
  needsBuiltIn?: true
  /** Shown above the form once something is set, for example to test it. */
  Details?: ComponentType<DetailsProps>
  /** For an account that is removed as a whole. `warning` says what stops working. */
  removal?: { warning: string; preview: `/settings/${'smtp' | 'voice'}/deletion`; change: Partial<Settings> }
}

/** The usual section: fields in the form of its page. */
export type FieldSection = Subject & {
  /** What the form starts with while nothing is set, for a user who came for this section. */
  blank?: (session: Session) => object | string
  /** Its members besides `member`. */
  alsoEdits?: (keyof Settings)[]
  Fields: ComponentType<{ settings: Settings }>
  costs?: (before: Settings, after: Settings, session: Session) => Cost[]
}

/** `Body` is all that is below the page's title. */
export type Section =
  FieldSection | (Subject & ({ Form: ComponentType<FormProps> } | { Body: ComponentType<DetailsProps> }))

export type SharedPage = { path: string; title: string; sections: FieldSection[] }
