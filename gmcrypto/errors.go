package gmcrypto

import "errors"

// Sentinel errors. They deliberately give no detail, because the reason a signature or ciphertext was rejected is
// useful only to an attacker.
var (
	// ErrVerify means the signature is not valid for this key, label and message.
	ErrVerify = errors.New("signature does not verify")
	// ErrDecrypt means the data was not sealed or encrypted under this key, or
	// has been changed since.
	ErrDecrypt = errors.New("data does not decrypt: wrong key or changed data")
	// ErrLabel means Sign or Verify was called with an invalid context label.
	ErrLabel = errors.New("signature label must be 1 to 128 bytes of printable ASCII")
	// ErrPassphrase means a key file is encrypted and the passphrase is absent
	// or wrong.
	ErrPassphrase = errors.New("passphrase missing or wrong")
	// ErrKeyFileMode means a private key file is accessible to users other than its owner.
	ErrKeyFileMode = errors.New("private key file is readable by others")
)
