export type WarningHelp = {
  means: string
  /** It replaces the kind's own `advice`, which may rely on the message around it. */
  todo?: string
  /** For a kind whose severity depends on its urgency. Null if it never has the urgency for that. */
  severeIf?: string | null
}

/** The kinds about monitors and reporters have no `advice` in the code. */
export type HelpWithAdvice = WarningHelp & { todo: string }
