/** What the build of the manual writes for the searches. */

/** An entry of `headings.json`. `href` starts at the root of the manual, and `page` is that page's title. */
export type Heading = { href: string; page: string; title: string }

/** An entry of `passages.json`. `keywords` are searched, but not shown. */
export type Passage = Heading & { text: string; keywords: string }
