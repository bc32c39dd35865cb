/** For explanations that are written as indented template literals. */

export const unindented = (text: string): string => text.trim().replace(/^ +/gm, '')

export const oneLine = (text: string): string => unindented(text).replaceAll('\n', ' ')
