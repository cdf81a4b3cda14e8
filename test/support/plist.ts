import { spawnSync } from 'node:child_process'

const TO_JSON = 'import json, plistlib, sys; print(json.dumps(plistlib.load(open(sys.argv[1], "rb"))))'

/** Parses a property list with Python's parser. Skips the test if Python is not installed. */
export function parsedPlist(test: Mocha.Context, path: string): ReturnType<typeof JSON.parse> {
  const { error, status, stdout, stderr } = spawnSync('python3', ['-c', TO_JSON, path], { encoding: 'utf8' })
  if (error !== undefined) {
    ;(test.test as { title: string }).title += ' [skipped: needs python3]'
    test.skip()
  }
  if (status !== 0) throw new Error(stderr)
  return JSON.parse(stdout)
}
