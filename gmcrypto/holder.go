package gmcrypto

import (
	"crypto"
	"crypto/rand"
	"errors"
	"io"

	"github.com/emmansun/gmsm/ecdh"
	"github.com/emmansun/gmsm/sm2"
)

// Holder stores an SM2 private key and performs the three operations that need it. The default Holder keeps the key in
// memory. The driver of a cryptographic module implements Holder so that the key never leaves the module. It must be
// safe for concurrent use.
type Holder interface {
	// Module returns the name of the device, for compliance inspections, or "" if the key is held in software.
	Module() string
	// Sign returns the ASN.1 signature of msg under an SM2 user identity (GB/T 32918.2).
	Sign(identity, msg []byte) ([]byte, error)
	// Decrypt opens an ASN.1 ciphertext (GB/T 32918.4).
	Decrypt(ciphertext []byte) ([]byte, error)
	// Agree returns the shared point of the key exchange (GB/T 32918.3).
	Agree(ephemeral *ecdh.PrivateKey, peerStatic, peerEphemeral *ecdh.PublicKey) (*ecdh.PublicKey, error)
}

// ErrHeld means that a key cannot be exported, because it never leaves its Holder.
var ErrHeld = errors.New("the key is held in a cryptographic module and cannot be copied")

// HeldKey returns the private key that h holds for pub. It signs, certifies, decrypts and opens channels like any
// other.
func HeldKey(pub *PublicKey, h Holder) *PrivateKey { return &PrivateKey{pub: pub, holder: h} }

// Holder returns the Holder that stores the private key.
func (k *PrivateKey) Holder() Holder { return k.holder }

// CertificateSigner returns the key as a crypto.Signer for signing certificates and certificate requests.
func (k *PrivateKey) CertificateSigner() crypto.Signer { return certificateSigner{k} }

// defaultIdentity is the SM2 user identity under which certificates are signed (GB/T 35276 §10).
const defaultIdentity = "1234567812345678"

type certificateSigner struct{ k *PrivateKey }

func (s certificateSigner) Public() crypto.PublicKey { return s.k.pub.key }

// Sign is given the whole message, not a digest: SM2 hashes it together with the signer's identity.
func (s certificateSigner) Sign(_ io.Reader, msg []byte, _ crypto.SignerOpts) ([]byte, error) {
	return s.k.holder.Sign([]byte(defaultIdentity), msg)
}

// softwareHolder holds a key in the memory of this process.
type softwareHolder struct{ k *PrivateKey }

func (softwareHolder) Module() string { return "" }

func (s softwareHolder) Sign(identity, msg []byte) ([]byte, error) {
	// The library would refuse to hash an empty message itself.
	digest, err := sm2.CalculateSM2Hash(s.k.pub.key, msg, identity)
	if err != nil {
		return nil, err
	}
	return sm2.SignASN1(rand.Reader, s.k.key, digest, nil)
}

func (s softwareHolder) Decrypt(ciphertext []byte) ([]byte, error) {
	return sm2.Decrypt(s.k.key, ciphertext)
}

func (s softwareHolder) Agree(
	ephemeral *ecdh.PrivateKey, peerStatic, peerEphemeral *ecdh.PublicKey,
) (*ecdh.PublicKey, error) {
	return s.k.ecdhKey.SM2MQV(ephemeral, peerStatic, peerEphemeral)
}
