package threat

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const md5 = "001dd76872d80801692ff942308c64e6"

func TestValuesAreKnownByTheirLooks(t *testing.T) {
	for text, want := range map[string]Observable{
		"::ffff:203.0.113.7":           {IP, "203.0.113.7"},
		"203.0.113.7/32":               {IP, "203.0.113.7"},
		"::ffff:0:0/96":                {Network, "0.0.0.0/0"},
		"[2001:DB8::1]:443":            {IPPort, "[2001:db8::1]:443"},
		"Bad[.]Example.":               {Domain, "bad.example"},
		"例子.中国":                        {Domain, "xn--fsqu00a.xn--fiqs8s"},
		"hxxps://BAD.example/It's?a b": {URL, "https://bad.example/It's?a%20b"},
		"203.0.113.7:/a":               {URL, "http://203.0.113.7/a"},
		strings.ToUpper(md5):           {"md5", md5},
		"a@bad.example":                {"email", "a@bad.example"},
		"203.0.113.256":                {},
		"203.0.113.0/33":               {},
		"bad.example:70000":            {},
		"word":                         {},
		"/a":                           {},
		"":                             {},
	} {
		got, ok := ParseObservable("", text)
		if got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
		if ok {
			if back, exact := indicator(AnyOf(got)).Observables(); !exact || !slices.Equal(back, []Observable{got}) {
				t.Errorf("%s came back as %v", AnyOf(got), back)
			}
		}
	}
}

func indicator(text string) Object {
	return Object{"type": "indicator", "pattern_type": "stix", "pattern": text}
}

func TestOnlyWhatIsAHitAloneLeavesAPattern(t *testing.T) {
	const a, to = "domain-name:value = 'a.example'", "network-traffic:dst_ref.value = '203.0.113.7'"
	for text, want := range map[string]string{
		"[domain-name:value IN ('a.example', 'b.example')]":                "[{domain a.example} {domain b.example}] true",
		"[ipv6-addr:value ISSUBSET '2001:db8::/32'] OR [mutex:name = 'm']": "[{cidr 2001:db8::/32}] false",
		"[file:name = 'a' AND (file:hashes.md5 = '" + md5 +
			"' OR file:size = 1)]": "[{md5 " + md5 + "}] false",
		"[(network-traffic:dst_ref.type = 'x' AND " + to + ") AND " + destinationPortPath +
			" = 80]": "[{ip:port 203.0.113.7:80}] true",
		"[" + to + " AND network-traffic:src_port = 80]":                            "[] false",
		"[domain-name:value NOT = 'a.example' OR domain-name:value != 'a.example']": "[] false",
		"[" + a + "] FOLLOWEDBY [" + to + "]":                                       "[] false",
		"[" + a + "] REPEATS 5 TIMES":                                               "[] false",
		// 2^200, if multiplied out
		"[" + strings.Repeat("("+a+" OR "+a+") AND ", 200) + a + "]": "[] false",
	} {
		if got := fmt.Sprint(indicator(text).Observables()); got != want {
			t.Errorf("%.100s: got %s, want %s", text, got, want)
		}
	}
}
