import { constants } from 'node:fs'

/**
 * Flags for reading a file without blocking in `open` if the file has been replaced by a pipe that has no
 * writer.
 */
export const READ_FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0)
