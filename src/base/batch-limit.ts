/** Maximum downloads that one request may queue, and maximum names that one download may select. */
export const MAX_BATCH_ITEMS = 20_000
