import assert from 'node:assert/strict'
import type { GroupMember } from '../../../../../src/node/api/api.ts'
import { resolveMember } from '../../../../../src/node/network/group/named-member.ts'

function member(id: string, label: string | null, peerId: string, nickname: string | null): GroupMember {
  return { id, label, isRemoved: false, devices: [{ peerId, nickname, isConnected: true, isOnline: true }] }
}

describe('resolveMember', () => {
  const ana = member('12D3aaaAAA', 'ana', '12D3x1111', 'laptop')
  const ben = member('12D3bbbBBB', null, '12D3x2222', 'ben')
  const impostor = member('12D3cccCCC', null, '12D3x3333', 'ana')
  const offline = member('12D3dddDDD', null, '12D3y3333', null)
  const all = [ana, ben, impostor, offline]

  it('finds a member by label, id or device', () => {
    for (const typed of [
      '12D3bbbBBB',
      '~bbbBBB',
      'bbbBBB',
      '12D3x2222',
      'ben~2222',
      'Ben~2222',
      '~2222',
      'ben'
    ])
      assert.equal(resolveMember(all, typed), ben, typed)
    for (const typed of ['ana', 'laptop~1111']) assert.equal(resolveMember(all, typed), ana, typed)
    assert.equal(resolveMember(all, 'dee~3333'), offline)
  })

  it('rejects partial and ambiguous names', () => {
    for (const typed of ['~', '~BBB', '2222', 'laptop', 'ana~2222'])
      assert.throws(() => resolveMember(all, typed), { code: 'not-found' }, typed)
    assert.throws(() => resolveMember(all, '~3333'), /several invitations; use one of ~cccCCC, ~dddDDD/)
    assert.throws(() => resolveMember([{ ...ana, isRemoved: true }, impostor], 'ana'), /several invitations/)
  })

  it("matches a member's label case-insensitively, and throws if several current members match", () => {
    const removed = { ...member('12D3eeeEEE', 'ana', '12D3x5555', null), isRemoved: true }
    assert.equal(resolveMember([removed, ana, ben], 'ANA'), ana)
    assert.throws(() => resolveMember(all, 'ANA'), /use one of ~aaaAAA \(ana\), ~cccCCC /)
    assert.throws(() => resolveMember([{ ...removed, isRemoved: false }, ana], 'ana'), /several invitations/)
  })

  it('rejects a bare device name with an error that names the invitation used by that device', () => {
    assert.throws(() => resolveMember(all, 'Laptop'), /laptop~1111 uses the invitation ana/)
  })
})
