package gmcrypto

import (
	"bytes"

	"github.com/emmansun/gmsm/ecdh"
	"github.com/emmansun/gmsm/sm2"
)

// The standards give no vectors for HMAC-SM3 and HKDF-SM3. These were computed with two independent libraries,
// emmansun/gmsm and tjfoc/gmsm. TestCrossHMACAndHKDF compares this package's results with those of the second library.
const (
	selfTestHMAC = "bd4a34077888162b210645b8ebf74b9af357303789357a27c7fc457244ebd398"
	selfTestHKDF = "59fadf6f9c171ab4a9a57fa699cb54280bf8d322b4ebaa5eac37ea05409da88ae7e72f6ab919aa6ea21da2db17287a8a"
)

// GB/T 32918.5-2017 annex A.
const (
	selfTestPrivate   = "3945208f7b2144b13f36e38ac6d39f95889393692860b51a42fb81ef4df7c5b8"
	selfTestPublic    = "0409f9df311e5421a150dd7d161e4bc5c672179fad1833fc076bb08ff356f35020ccea490ce26775a52dc6ea718cc1aa600aed05fbf35e084a6632f6072da9ad13"
	selfTestSig       = "3046022100f5a03b0648d2c4630eeac513e1bb81a15944da3827d5b74143ac7eaceee720b3022100b1b6aa29df212fd8763182bc0d421ca1bb9038fd1f7f42d4840b69c485bbc1aa"
	selfTestDefaultID = "1234567812345678"
)

// selfTestSignature verifies the standard's example signature. It then makes a new signature under the label
// "self-test", and checks that this signature is rejected for a different message and for a different label.
func selfTestSignature() error {
	k, err := ParsePrivateKey(decodeHex(selfTestPrivate))
	if err != nil {
		return err
	}
	if err := expectHex(k.Public().Bytes(), selfTestPublic); err != nil {
		return err
	}
	if !sm2.VerifyASN1WithSM2(k.pub.key, []byte(selfTestDefaultID), []byte("message digest"), decodeHex(selfTestSig)) {
		return errSelfTest
	}
	sig, err := k.Sign("self-test", []byte("message digest"))
	if err != nil {
		return err
	}
	if err := k.pub.Verify("self-test", []byte("message digest"), sig); err != nil {
		return err
	}
	if k.pub.Verify("self-test", []byte("message digesT"), sig) == nil ||
		k.pub.Verify("other", []byte("message digest"), sig) == nil {
		return errSelfTest
	}
	return nil
}

// selfTestDecryption decrypts the example of GB/T 32918.5-2017 annex C, whose ciphertext has the order C1 || C3 || C2.
// It then checks that a modified ciphertext is rejected.
func selfTestDecryption() error {
	k, err := ParsePrivateKey(decodeHex(selfTestPrivate))
	if err != nil {
		return err
	}
	ciphertext := decodeHex("0404ebfc718e8d1798620432268e77feb6415e2ede0e073c0f4f640ecd2e149a73e858f9d8" +
		"1e5430a57b36daab8f950a3c64e6ee6a63094d99283aff767e124df0" +
		"59983c18f809e262923c53aec295d30383b54e39d609d160afcb1908d0bd8766" +
		"21886ca989ca9c7d58087307ca93092d651efa")
	plaintext, err := k.Decrypt(ciphertext)
	if err != nil || string(plaintext) != "encryption standard" {
		return errSelfTest
	}
	ciphertext[len(ciphertext)-1] ^= 1
	if _, err := k.Decrypt(ciphertext); err == nil {
		return errSelfTest
	}
	return nil
}

// selfTestExchange follows GB/T 32918.5-2017 annex B: both sides must derive the published 128-bit key. dA and dB are
// the static keys of the parties A and B, and rA and rB their ephemeral keys.
func selfTestExchange() error {
	const wantKey = "6c89347354de2484c60b4ab1fde4c6e5"
	scalars := []string{
		"81eb26e941bb5af16df116495f90695272ae2cd63d6c4ae1678418be48230029", // dA
		"d4de15474db74d06491c440d305e012400990f3e390c7e87153c12db2ea60bb3", // rA
		"785129917d45a9ea5437a59356b82338eaadda6ceb199088f14ae10defa229b5", // dB
		"7e07124814b309489125eaed101113164ebf0f3458c5bd88335c1f9d596243d6", // rB
	}
	var keys [4]*ecdh.PrivateKey
	for i, s := range scalars {
		var err error
		// In gmsm, P256 is the SM2 curve, and not NIST P-256.
		keys[i], err = ecdh.P256().NewPrivateKey(decodeHex(s))
		if err != nil {
			return err
		}
	}
	dA := keys[0]
	rA := keys[1]
	dB := keys[2]
	rB := keys[3]
	sharedPointA, err := dA.SM2MQV(rA, dB.PublicKey(), rB.PublicKey())
	if err != nil {
		return err
	}
	sharedPointB, err := dB.SM2MQV(rB, dA.PublicKey(), rA.PublicKey())
	if err != nil {
		return err
	}
	if !bytes.Equal(sharedPointA.Bytes(), sharedPointB.Bytes()) {
		return errSelfTest
	}
	id := []byte(selfTestDefaultID)
	// Derive the 16-byte key as B, the responder (true). Both parties use the default ID.
	key, err := sharedPointB.SM2SharedKey(true, 16, dB.PublicKey(), dA.PublicKey(), id, id)
	if err != nil {
		return err
	}
	return expectHex(key, wantKey)
}

func selfTestSealer() error {
	s, err := NewSealer(make([]byte, DataKeySize))
	if err != nil {
		return err
	}
	sealed := s.Seal(nil, []byte("record"), []byte("aad"))
	opened, err := s.Open(nil, sealed, []byte("aad"))
	if err != nil || string(opened) != "record" {
		return errSelfTest
	}
	if _, err := s.Open(nil, sealed, []byte("aaD")); err == nil {
		return errSelfTest
	}
	return nil
}
