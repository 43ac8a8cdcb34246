package gmcrypto

import (
	"crypto"
	"crypto/rand"
	"errors"
	"io"

	"github.com/emmansun/gmsm/ecdh"
	"github.com/emmansun/gmsm/sm2"
)

// Holder keeps the secret half of an SM2 key and does the three things that need it. This program's own holder is memory; the driver of a
// cryptographic module implements it so that the secret never leaves the module. It must be safe for concurrent use.
type Holder interface {
	// Module names the device for an inspector; "" says that the key is held in software.
	Module() string
	// Sign returns the ASN.1 signature of msg under an SM2 user identity (GB/T 32918.2).
	Sign(identity, msg []byte) ([]byte, error)
	// Decrypt opens an ASN.1 ciphertext (GB/T 32918.4).
	Decrypt(ciphertext []byte) ([]byte, error)
	// Agree returns the shared point of the key exchange (GB/T 32918.3).
	Agree(ephemeral *ecdh.PrivateKey, peerStatic, peerEphemeral *ecdh.PublicKey) (*ecdh.PublicKey, error)
}

// ErrHeld means that a key was to be written out that never leaves its holder.
var ErrHeld = errors.New("the key lies in a cryptographic module and cannot be copied")

// HeldKey returns the private key that h holds for pub. It signs, certifies, decrypts and opens channels like any other.
func HeldKey(pub *PublicKey, h Holder) *PrivateKey { return &PrivateKey{pub: pub, holder: h} }

// Holder returns what keeps the key's secret half.
func (k *PrivateKey) Holder() Holder { return k.holder }

// CertificateSigner gives the key in the form that makes certificates and requests for them.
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
	return s.k.key.Sign(rand.Reader, msg, sm2.NewSM2SignerOption(true, identity))
}

func (s softwareHolder) Decrypt(ciphertext []byte) ([]byte, error) {
	return sm2.Decrypt(s.k.key, ciphertext)
}

func (s softwareHolder) Agree(ephemeral *ecdh.PrivateKey, peerStatic, peerEphemeral *ecdh.PublicKey) (*ecdh.PublicKey, error) {
	return s.k.static.SM2MQV(ephemeral, peerStatic, peerEphemeral)
}
