export type WarningHelp = {
  means: string
  /** It comes before the kind's own `advice`. */
  todo?: string
  /** For a kind whose severity depends on its urgency. Null if it never has the urgency for that. */
  severeIf?: string | null
}

/** The kinds about monitors and reporters have no `advice` in the code. */
export type HelpWithAdvice = WarningHelp & { todo: string }
