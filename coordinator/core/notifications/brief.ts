/** The short form of a cause or a warning, for an SMS, a call or the title of a push message. */

/** Notifications store it, so fields may be added but never renamed. */
export type Brief = {
  /** What is wrong, the fullest wording first. The last always fits, so it has no name, host or response. */
  forms: string[]
  /** Another program's words. Only these are ever shortened. */
  quote?: string | null | undefined
  /** The server that it is about, if the forms do not name it. */
  host?: string | undefined
  /** Further sentences, the most useful first. Each is sent whole or not at all. */
  notes?: string[]
}

export const briefly = (...forms: string[]): Brief => ({ forms })

/** Leaves out those that do not apply. */
export const notesOf = (...notes: (string | false | undefined)[]): string[] =>
  notes.flatMap((note) => note || [])

export const shortestOf = ({ forms }: Brief): string => forms.at(-1) ?? ''

/** Puts the same words before every form. */
export const ledBy = (lead: string, brief: Brief): Brief => ({
  ...brief,
  forms: brief.forms.map((form) => lead + form),
})

/** Adds words that are said only where there is room. */
export const followedBy = (brief: Brief, rest: string): Brief => ({
  ...brief,
  forms: [`${brief.forms[0]}${rest}`, ...brief.forms],
})
