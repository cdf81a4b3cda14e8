import assert from 'node:assert/strict'
import { isOlderVersion } from '../../../src/adapters/system/version.ts'
import { RELEASES } from '../../support/old-upgrade.ts'

describe('isOlderVersion', () => {
  it('compares the parts of a version as numbers', () => {
    const ascending = ['0.2.0', '0.9.0', '0.9.10', '0.10.0', '0.10.2', '0.10.10', '1.0.0']

    for (const [i, version] of ascending.entries())
      for (const [j, other] of ascending.entries())
        assert.equal(isOlderVersion(version, other), i < j, `${version} and ${other}`)
  })

  it('takes this program as newer than every release', () => {
    for (const [release] of RELEASES.filter(([label]) => /^\d/.test(label)))
      assert.ok(isOlderVersion(release), release)
  })
})
