/** `P2PNODE_SOAK=1` runs the long suite with its full sizes and durations, which takes hours. */
export const IS_SOAK = process.env.P2PNODE_SOAK === '1'
