/** Something that a change makes worse for alerts. The user sees it before the change is saved. */
export type Cost = { what: string; before: string; after: string }
