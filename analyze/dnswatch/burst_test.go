package dnswatch

import (
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestTunnelBurst(t *testing.T) {
	m := model(t)
	// In names and answers, HEX stands for 32 new hexadecimal digits, B64 for 88 of Base64, RAW for 40 bytes above 127,
	// and N for a counter.
	for _, c := range []struct {
		name, queryType, answer string
		pause                   time.Duration
		want                    bool
	}{
		{"HEX.t.example.com", "TXT", "", time.Second, true},
		{"HEX.t.example.lan", "MX", "", time.Second, true},
		{"NRAW.t.example.com", "65399", "", time.Second, true},
		{"HEX.HEX.example.com", "A", "", time.Second, true},
		{"N.example.com", "TXT", "B64", time.Second, true},
		{"N.example.com", "CNAME", "HEX.HEX.example.com", time.Second, true},
		{"HEX.t.example.com", "TXT", "", time.Minute, false},
		{"HEX.cdn.example.com", "A", "", time.Second, false},
		{"HEX.cdn.example.com", "HTTPS", "", time.Second, false},
		{"example.com", "TXT", "B64", time.Second, false},
		{"N._domainkey.example.com", "TXT", "B64", time.Second, false},
		{"N.example.com", "TXT", "v=spf1 include:B64", time.Second, false},
		{"tv-HEX._googlecast._tcp.local", "TXT", "", time.Second, false},
		{"the-government-service-centre-N.example.com", "MX", "", time.Second, false},
	} {
		var burst TunnelBurst
		found := false
		for i := range byte(10) {
			sum := sha512.Sum512([]byte{i})
			raw := make([]byte, 40)
			for j := range raw {
				raw[j] = sum[j] | 0xc0
			}
			fill := strings.NewReplacer("HEX", fmt.Sprintf("%x", sum[:16]), "B64", base64.StdEncoding.EncodeToString(sum[:]),
				"RAW", string(raw), "N", fmt.Sprint(i))
			at := time.Unix(1e9, 0).Add(time.Duration(i) * c.pause)
			_, _, found = burst.Add(m, at, Split(fill.Replace(c.name)), c.queryType, fill.Replace(c.answer))
		}
		if found != c.want {
			t.Errorf("%+v: found is %v", c, found)
		}
	}
}

func TestShortPollsAreATunnel(t *testing.T) {
	m := model(t)
	// # stands for a counter.
	for _, c := range []struct {
		name, answer string
		pause        time.Duration
		want         bool
	}{
		{"qaab#.t.example.com", "AqaabAAA#", time.Second, true},
		{"qaab#.t.example.com", "AqaabAAA#", time.Minute, false},
		{"same.t.example.com", "AqaabAAA#", time.Second, false},
		{"#.2.0.192.list.example.com", "blacklisted", time.Second, false},
		{"#.2.0.192.list.example.com", "listed since day #", time.Second, false},
		{"site#.example.com", "verification=AqaabAAA#", time.Second, false},
		{"site#.example.com", "server#.example.com", time.Second, false},
	} {
		var burst TunnelBurst
		found := false
		for i := range burstPolls {
			fill := strings.NewReplacer("#", fmt.Sprint(i))
			at := time.Unix(1e9, 0).Add(time.Duration(i) * c.pause)
			_, _, found = burst.Add(m, at, Split(fill.Replace(c.name)), "TXT", fill.Replace(c.answer))
		}
		if found != c.want {
			t.Errorf("%+v: found is %v", c, found)
		}
	}
}

func TestEncodedTextInShortAddressQueriesIsATunnel(t *testing.T) {
	m := model(t)
	line := func(i int) []byte { return fmt.Appendf(nil, "user%d:x:100%d:/bin/sh\n", i, i) }
	random := func(i int) []byte {
		sum := sha512.Sum512(line(i))
		return sum[:10]
	}
	for _, c := range []struct {
		name  string
		label func(i int) string
		want  bool
	}{
		{"hexadecimal", func(i int) string { return fmt.Sprintf("%x", line(i)) }, true},
		{"with a counter", func(i int) string { return fmt.Sprintf("%d-%x", i, line(i)[:9]) }, true},
		{"Base32", func(i int) string { return unpaddedBase32.EncodeToString(line(i)) }, true},
		{"a hash", func(i int) string { return fmt.Sprintf("%x", random(i)) }, false},
		{"a hash in Base32", func(i int) string { return unpaddedBase32.EncodeToString(random(i)) }, false},
		{"a hash that is encoded twice", func(i int) string { return fmt.Sprintf("%x", fmt.Sprintf("%x-", random(i))) }, false},
		{"a number", func(i int) string { return fmt.Sprint("414243444546474", i) }, false},
		{"one text", func(i int) string { return fmt.Sprintf("n%d.%x", i, line(0)) }, false},
	} {
		var burst TunnelBurst
		found := false
		for i := range burstMessages {
			name := c.label(i) + ".example.com"
			if m.MayCarryData(name, "A") {
				_, _, found = burst.Add(m, time.Unix(1e9+int64(i), 0), Split(name), "A", "")
			}
		}
		if found != c.want {
			t.Errorf("%s: found is %v, want %v", c.name, found, c.want)
		}
	}
}
