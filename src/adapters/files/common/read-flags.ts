import { constants } from 'node:fs'

/** Opening does not wait if the file has been replaced by a pipe that nobody writes to. */
export const READ_FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0)
