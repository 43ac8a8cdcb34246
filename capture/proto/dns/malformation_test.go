package dns

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/proto/prototest"
)

func TestCraftedMessagesAreToldFromUnusualOnes(t *testing.T) {
	answer := func(kind uint16, data ...[]byte) []byte {
		return message(7, 0x8180, 1, 1, 0, 0).question("9.example.com", kind).record(kind, 60,
			slices.Concat(data...)...).b
	}
	tkey := func(kind uint16) []byte {
		return message(7, 0, 1, 0, 0, 1).question("key", typeTKEY).record(kind, 0, 1, 'x', 0, 0).b
	}
	zeros := func(n int) []byte { return make([]byte, n) }
	long := func(n int) []byte {
		return labels(strings.Repeat(strings.Repeat("a", 59)+".", 4) + strings.Repeat("b", n-240))
	}
	// short as sent, too long with the question's name
	pointed := append(bytes.TrimSuffix(long(245), []byte{0}), 0xc0, 12)
	for _, c := range []struct {
		want             string
		crafted, unusual []byte
	}{
		{
			"oversized_signature",
			answer(typeSIG, zeros(18), []byte{0xc0, 12}, zeros(65000)),
			answer(typeSIG, zeros(18), []byte{0xc0, 12}, zeros(512)),
		},
		{"oversized_signature", answer(typeDNSKEY, zeros(40000)), answer(TypeNULL, zeros(40000))},
		{"name_over_255", answer(TypeCNAME, long(254)), answer(TypeCNAME, long(253))},
		{"name_over_255", answer(TypeMX, zeros(2), pointed), answer(TypeMX, zeros(2), []byte{1, 'm', 0xc0, 12})},
		{
			"name_over_255",
			answer(typeRRSIG, zeros(18), pointed, zeros(64)),
			answer(typeRRSIG, zeros(18), long(253), zeros(64)),
		},
		{"invalid_pointer", answer(TypePTR, []byte{0xc0, 43}), answer(TypePTR, []byte{0xc0, 31})},
		{"invalid_pointer", answer(TypeNS, []byte{0xc0, 4}), answer(TypeNS, []byte{0})},
		{
			"invalid_pointer",
			answer(typeNSEC, []byte{0xc0, 43}),
			answer(typeNSEC, labels("a.example.com"), []byte{0, 1, 0x40}),
		},
		{"record_overrun", answer(TypeCNAME, []byte{9, 'a', 'b'}), answer(TypeCNAME)},
		{"record_overrun", answer(TypeCNAME, []byte{0xff, 0xff}), answer(TypeCNAME, []byte{0xc0, 14})},
		{"record_overrun", answer(TypeSOA, zeros(12)), answer(TypeSOA, zeros(22))},
		{"record_overrun", answer(TypeTXT, []byte{200, 'v'}), answer(TypeTXT, []byte{1, 'v', 0})},
		{"invalid_option", answer(TypeOPT, []byte{0, 8, 0xff, 0xff, 0}), answer(TypeOPT, []byte{0, 12, 0, 1, 0})},
		{"invalid_address_length", answer(TypeAAAA, zeros(300)), answer(TypeAAAA, zeros(16))},
		{
			"excessive_iterations",
			answer(typeNSEC3, []byte{1, 0, 0xff, 0xff, 0, 0}),
			answer(typeNSEC3, []byte{1, 0, 0, 150, 0, 0}),
		},
		{"tkey_missing", tkey(TypeNULL), tkey(typeTKEY)},
	} {
		for i, b := range [][]byte{c.crafted, c.unusual} {
			d := prototest.New(New(true))
			d.Feed(flow.ToClient, b)
			got := slices.DeleteFunc(d.Live.List[0].Base().Anomalies, func(a string) bool {
				return !slices.Contains(malformationNames[:], a)
			})
			if !slices.Equal(got, []string{c.want}[i:]) {
				t.Errorf("%s, message %d (%.60x): %v", c.want, i, b[31:], got)
			}
		}
		if !slices.Contains(Anomalies, c.want) {
			t.Errorf("%s is not in Anomalies", c.want)
		}
	}
}

func TestCheckingRecordsAllocatesNothing(t *testing.T) {
	b := message(7, 0x8180, 1, 1, 0, 0).question("example.com", TypeA).record(typeRRSIG, 60,
		slices.Concat(make([]byte, 18), labels("example.com"))...).b
	p, at := parser{msg: b}, len(b)-31
	if n := testing.AllocsPerRun(10, func() {
		p.checkRecord(&Record{Type: typeRRSIG, Raw: b[at:]}, at)
	}); n != 0 || p.malformations != 0 {
		t.Errorf("%v allocations, flaws %b", n, p.malformations)
	}
}
