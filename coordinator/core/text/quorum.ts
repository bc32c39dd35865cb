type Figures = { needed: number; locations: number; failing: number }

/** `3 of 3 locations failed; 2 needed` */
export const quorumText = ({ failing, locations, needed }: Figures): string =>
  `${failing} of ${locations} ${locations === 1 ? 'location' : 'locations'} failed; ${needed} needed`
