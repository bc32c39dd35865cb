/**
 * Columns of which the code knows more than the schema: the shape of a jsonb value, the values of a text
 * column, or that a query excludes null. Each must exist in `Row`, and fit its type there.
 */
export type Narrowed<
  Row,
  Columns extends { [Name in keyof Columns]: Name extends keyof Row ? Row[Name] : never },
> = Columns
