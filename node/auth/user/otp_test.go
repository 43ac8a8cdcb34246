package user

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"testing"
	"time"
)

// TestCodes checks the tables of RFC 6238 (SHA-1, cut to six digits) and of GM/T 0021-2012, appendix C.
func TestCodes(t *testing.T) {
	for at, want := range map[int64]string{
		59:          "287082",
		1111111109:  "081804",
		1234567890:  "005924",
		20000000000: "353130",
	} {
		if got := otpCode(FactorTOTP, []byte("12345678901234567890"), at/30); got != want {
			t.Errorf("at %d: %s, want %s", at, got, want)
		}
	}
	for _, c := range []struct {
		key       string
		at        uint64
		event     uint32
		challenge string
		want      string
	}{
		{"1234567890abcdef1234567890abcdef", 1313998979, 1234, "5678", "814095"},
		{"1234567890abcdefabcdef1234567890", 1313998995, 5621, "3698", "959691"},
		{"1234567890abcdef0987654321abcdef", 1313999014, 5621, "3698", "063014"},
		{"87524138025adcfe2584376195abfedc", 1313999067, 2058, "3024", "657337"},
		{"65201d80cb58ade3dd236caef6925010", 1313999189, 6580, "1047", "607614"},
	} {
		key, err := hex.DecodeString(c.key)
		if err != nil {
			t.Fatal(err)
		}
		input := append(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, c.at), c.event),
			c.challenge...)
		if got := fmt.Sprintf("%06d", codeSM3(key, input)); got != c.want {
			t.Errorf("%s at %d: %s, want %s", c.key, c.at, got, c.want)
		}
	}
}

func TestACodeIsGoodForItsTimeOnly(t *testing.T) {
	secret, now := newSecret(), time.Unix(1_800_000_000, 0)
	for _, kind := range []string{FactorTOTP, FactorSM3} {
		c := otpCode(kind, secret, now.Unix()/30)
		for _, off := range []struct {
			by   time.Duration
			good bool
		}{{0, true}, {30 * time.Second, true}, {-30 * time.Second, true}, {time.Minute, false}, {-time.Minute, false}} {
			if got := matchingStep(kind, secret, c, now.Add(off.by)) != 0; got != off.good {
				t.Errorf("%s %s off: %t", kind, off.by, got)
			}
		}
	}
}
