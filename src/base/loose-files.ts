/**
 * The number of loose files in one drop that become separate shares. More are shared as one folder, because
 * each share has a fixed cost, and a long list of shares is hard to manage.
 */
export const MAX_SEPARATE_FILES = 20
