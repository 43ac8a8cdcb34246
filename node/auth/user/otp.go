package user

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha1" //nolint:gosec // authenticators use SHA-1 for RFC 6238, and HMAC needs no collision resistance
	"crypto/subtle"
	"encoding/base32"
	"encoding/binary"
	"fmt"
	"net/url"
	"time"

	"fengsui/gmcrypto"
)

// Kinds of factors.
const (
	FactorTOTP = "totp"     // RFC 6238, SHA-1, 30 s, 6 digits
	FactorSM3  = "totp-sm3" // GM/T 0021 with SM3, 30 s, 6 digits
)

const (
	otpStep     = 30 * time.Second
	otpSkew     = 1 // time steps accepted before and after the current one
	otpModulus  = 1_000_000
	secretBytes = 20
)

func newSecret() []byte {
	s := make([]byte, secretBytes)
	_, _ = rand.Read(s) // never fails
	return s
}

// otpCode returns the one-time code for a time step.
func otpCode(kind string, secret []byte, step int64) string {
	counter := binary.BigEndian.AppendUint64(nil, uint64(step))
	if kind == FactorSM3 {
		// Pad the counter with zeros to the 16 bytes that codeSM3 requires.
		return fmt.Sprintf("%06d", codeSM3(secret, append(counter, make([]byte, 8)...)))
	}
	mac := hmac.New(sha1.New, secret)
	mac.Write(counter)
	sum := mac.Sum(nil)
	// This is the dynamic truncation of RFC 4226, section 5.3.
	at := sum[len(sum)-1] & 15
	return fmt.Sprintf("%06d", binary.BigEndian.Uint32(sum[at:])&0x7fffffff%otpModulus)
}

// codeSM3 computes the one-time code of GM/T 0021-2012. The standard forms the input from the time, an event counter
// and a challenge, and requires at least 16 bytes. Only the time is used here.
func codeSM3(key, input []byte) uint32 {
	sum := gmcrypto.SM3(key, input)
	var n uint32
	for i := 0; i < len(sum); i += 4 {
		n += binary.BigEndian.Uint32(sum[i:])
	}
	return n % otpModulus
}

// matchingStep returns the time step whose code equals given, or 0 if given matches no currently valid step.
func matchingStep(kind string, secret []byte, given string, now time.Time) int64 {
	step := now.Unix() / int64(otpStep/time.Second)
	found := int64(0)
	for s := step - otpSkew; s <= step+otpSkew; s++ {
		if subtle.ConstantTimeCompare([]byte(otpCode(kind, secret, s)), []byte(given)) == 1 {
			found = s
		}
	}
	return found
}

// otpURL returns the otpauth URL that an authenticator reads from a QR code.
func otpURL(kind, issuer, name string, secret []byte) string {
	v := url.Values{
		"secret": {base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)},
		"issuer": {issuer},
		"digits": {"6"},
		"period": {"30"},
	}
	if kind == FactorSM3 {
		v.Set("algorithm", "SM3")
	}
	return "otpauth://totp/" + url.PathEscape(issuer+":"+name) + "?" + v.Encode()
}

// CodeNow returns the one-time code that an authenticator with this secret shows at the time now. It is for tests, and
// for users without a phone.
func CodeNow(kind, secret string, now time.Time) string {
	raw, err := base32.StdEncoding.WithPadding(base32.NoPadding).DecodeString(secret)
	if err != nil {
		return ""
	}
	return otpCode(kind, raw, now.Unix()/int64(otpStep/time.Second))
}
