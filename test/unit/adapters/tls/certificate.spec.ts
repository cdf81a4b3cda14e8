import assert from 'node:assert/strict'
import { X509Certificate } from 'node:crypto'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { peerOfCertificate } from '../../../../src/adapters/tls/certificate.ts'
import { certificateWith, type Extension } from '../../../support/certificates.ts'
import { requires } from '../../../support/platform.ts'

/** The certificates from the section "Test vectors" of the libp2p TLS specification. */
const VECTORS = {
  ed25519:
    '308201ae30820156a0030201020204499602d2300a06082a8648ce3d040302302031123010060355040a13096c6962703270' +
    '2e696f310a300806035504051301313020170d3735303130313133303030305a180f34303936303130313133303030305a30' +
    '2031123010060355040a13096c69627032702e696f310a300806035504051301313059301306072a8648ce3d020106082a86' +
    '48ce3d030107034200040c901d423c831ca85e27c73c263ba132721bb9d7a84c4f0380b2a6756fd601331c8870234dec8785' +
    '04c174144fa4b14b66a651691606d8173e55bd37e381569ea37c307a3078060a2b0601040183a25a0101046a306804240801' +
    '1220a77f1d92fedb59dddaea5a1c4abd1ac2fbde7d7b879ed364501809923d7c11b90440d90d2769db992d5e6195dbb08e70' +
    '6b6651e024fda6cfb8846694a435519941cac215a8207792e42849cccc6cd8136c6e4bde92a58c5e08cfd4206eb5fe0bf909' +
    '300a06082a8648ce3d0403020346003043021f50f6b6c52711a881778718238f650c9fb48943ae6ee6d28427dc6071ae55e7' +
    '02203625f116a7a454db9c56986c82a25682f7248ea1cb764d322ea983ed36a31b77',
  ecdsa:
    '308201f63082019da0030201020204499602d2300a06082a8648ce3d040302302031123010060355040a13096c6962703270' +
    '2e696f310a300806035504051301313020170d3735303130313133303030305a180f34303936303130313133303030305a30' +
    '2031123010060355040a13096c69627032702e696f310a300806035504051301313059301306072a8648ce3d020106082a86' +
    '48ce3d030107034200040c901d423c831ca85e27c73c263ba132721bb9d7a84c4f0380b2a6756fd601331c8870234dec8785' +
    '04c174144fa4b14b66a651691606d8173e55bd37e381569ea381c23081bf3081bc060a2b0601040183a25a01010481ad3081' +
    'aa045f0803125b3059301306072a8648ce3d020106082a8648ce3d03010703420004bf30511f909414ebdd3242178fd290f0' +
    '93a551cf75c973155de0bb5a96fedf6cb5d52da7563e794b512f66e60c7f55ba8a3acf3dd72a801980d205e8a1ad29f20447' +
    '30450220064ea8124774caf8f50e57f436aa62350ce652418c019df5d98a3ac666c9386a022100aa59d704a931b5f72fb922' +
    '2cb6cc51f954d04a4e2e5450f8805fe8918f71eaae300a06082a8648ce3d04030203470030440220799395b0b6c1e940a7e4' +
    '484705f610ab51ed376f19ff9d7c16757cfbf61b8d4302206205c03fbb0f95205c779be86581d3e31c01871ad5d1f3435bcf' +
    '375cb0e5088a',
  secp256k1:
    '308201ba3082015fa0030201020204499602d2300a06082a8648ce3d040302302031123010060355040a13096c6962703270' +
    '2e696f310a300806035504051301313020170d3735303130313133303030305a180f34303936303130313133303030305a30' +
    '2031123010060355040a13096c69627032702e696f310a300806035504051301313059301306072a8648ce3d020106082a86' +
    '48ce3d030107034200040c901d423c831ca85e27c73c263ba132721bb9d7a84c4f0380b2a6756fd601331c8870234dec8785' +
    '04c174144fa4b14b66a651691606d8173e55bd37e381569ea38184308181307f060a2b0601040183a25a01010471306f0425' +
    '080212210206dc6968726765b820f050263ececf7f71e4955892776c0970542efd689d2382044630440220145e15a991961f' +
    '0d08cd15425bb95ec93f6ffa03c5a385eedc34ecf464c7a8ab022026b3109b8a3f40ef833169777eb2aa337cfb6282f188de' +
    '0666d1bcec2a4690dd300a06082a8648ce3d0403020349003046022100e1a217eeef9ec9204b3f774a08b70849646b6a1e6b' +
    '8b27f93dc00ed58545d9fe022100b00dafa549d0f03547878338c7b15e7502888f6d45db387e5ae6b5d46899cef0',
  invalid:
    '308201f73082019da0030201020204499602d2300a06082a8648ce3d040302302031123010060355040a13096c6962703270' +
    '2e696f310a300806035504051301313020170d3735303130313133303030305a180f34303936303130313133303030305a30' +
    '2031123010060355040a13096c69627032702e696f310a300806035504051301313059301306072a8648ce3d020106082a86' +
    '48ce3d030107034200040c901d423c831ca85e27c73c263ba132721bb9d7a84c4f0380b2a6756fd601331c8870234dec8785' +
    '04c174144fa4b14b66a651691606d8173e55bd37e381569ea381c23081bf3081bc060a2b0601040183a25a01010481ad3081' +
    'aa045f0803125b3059301306072a8648ce3d020106082a8648ce3d03010703420004bf30511f909414ebdd3242178fd290f0' +
    '93a551cf75c973155de0bb5a96fedf6cb5d52da7563e794b512f66e60c7f55ba8a3acf3dd72a801980d205e8a1ad29f20447' +
    '3045022100bb6e03577b7cc7a3cd1558df0da2b117dfdcc0399bc2504ebe7de6f65cade72802206de96e2a5be9b6202adba2' +
    '4ee0362e490641ac45c240db71fe955f2c5cf8df6e300a06082a8648ce3d0403020348003045022100e847f267f43717358f' +
    '850355bdcabbefb2cfbf8a3c043b203a14788a092fe8db022027c1d04a2d41fd6b57a7e8b3989e470325de4406e52e084e34' +
    'a3fd56eef0d0df'
}

const peerOf = async (certificate: X509Certificate): Promise<string> =>
  String(await peerOfCertificate(certificate, undefined))
const vector = (name: keyof typeof VECTORS): X509Certificate =>
  new X509Certificate(Buffer.from(VECTORS[name], 'hex'))

/** https://github.com/libp2p/specs/blob/master/tls/tls.md */
describe('certificate of a libp2p peer', () => {
  it('yields the peer ids of the test vectors (section Test vectors)', async () => {
    assert.equal(await peerOf(vector('ed25519')), '12D3KooWM6CgA9iBFZmcYAHA6A2qvbAxqfkmrYiRQuz3XEsk4Ksv')
    assert.equal(await peerOf(vector('secp256k1')), '16Uiu2HAkutTMoTzDw1tCvSRtu6YoixJwS46S1ZFxW8hSx9fWHiPs')
  })

  it('is refused with a list of the supported key types if its key is of another type', async () => {
    const expected = {
      message: 'the peer has an ECDSA key; only Ed25519, secp256k1 and RSA are supported'
    }
    await assert.rejects(peerOf(vector('ecdsa')), expected)
    await assert.rejects(peerOf(vector('invalid')), expected)
  })

  const other = (critical: boolean): Extension => ({ id: '1.3.6.1.4.1.53594.9', critical, der: '0500' })

  it('may have the libp2p extension at any position (section libp2p Public Key Extension)', async function () {
    requires(this, 'openssl')
    const key = await generateKeyPair('Ed25519')
    const { cert } = await certificateWith(key, { before: [other(false)], after: [other(false)] })
    assert.equal(await peerOf(new X509Certificate(cert)), String(peerIdFromPrivateKey(key)))
  })

  it('is refused with an unknown critical extension (section Peer Authentication)', async function () {
    requires(this, 'openssl')
    const key = await generateKeyPair('Ed25519')
    for (const extensions of [{ before: [other(true)] }, { after: [other(true)] }]) {
      const { cert } = await certificateWith(key, extensions)
      await assert.rejects(peerOf(new X509Certificate(cert)), /an unknown critical extension/)
    }
  })

  it('is refused if it identifies a different peer than the dialled one', async () => {
    const expected = peerIdFromString('16Uiu2HAkutTMoTzDw1tCvSRtu6YoixJwS46S1ZFxW8hSx9fWHiPs')
    assert.ok(expected.equals(await peerOfCertificate(vector('secp256k1'), expected)))
    await assert.rejects(peerOfCertificate(vector('ed25519'), expected), { name: 'UnexpectedPeerError' })
  })

  it('is refused if a byte is corrupted', async () => {
    const { raw } = vector('ed25519')
    for (let at = 0; at < raw.length; at += 7) {
      const damaged = Buffer.from(raw)
      damaged[at]! ^= 1
      await assert.rejects(async () => peerOf(new X509Certificate(damaged)), `byte ${at}`)
    }
  })
})
