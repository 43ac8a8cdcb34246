package protocol

import (
	"bytes"
	"testing"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestOnlyTheOwnSiteOrders(t *testing.T) {
	top, key, from := must(gmcrypto.GenerateKey()), must(gmcrypto.GenerateKey()), time.Now().Add(-time.Hour)
	root := must(identity.NewRoot(top, "440100", "", from, 48*time.Hour))
	county := func(code identity.Site) []*identity.Certificate {
		return []*identity.Certificate{
			must(identity.IssueSite(top, root, code, "", key.Public(), from, 24*time.Hour)), root,
		}
	}
	own, order := county("440106"), &Order{Host: "web", Nonce: "now", Action: DoRelease}
	changed := must(order.Sign(key, own))
	changed.Order = bytes.Replace(changed.Order, []byte(DoRelease), []byte(DoIsolate), 1)
	for name, s := range map[string]*Signed{
		"good":          must(order.Sign(key, own)),
		"changed":       changed,
		"a neighbour's": must(order.Sign(key, county("440111"))),
		"another tree's": must(order.Sign(key,
			[]*identity.Certificate{must(identity.NewRoot(key, "440106", "", from, 48*time.Hour))})),
		"for another host": must((&Order{Host: "db", Nonce: "now"}).Sign(key, own)),
		"played again":     must((&Order{Host: "web", Nonce: "then"}).Sign(key, own)),
		"empty":            {},
	} {
		if _, err := s.Open(root.Fingerprint(), "440106", "web", "now"); (err == nil) != (name == "good") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzReport(f *testing.F) {
	var seed bytes.Buffer
	_ = Write(&seed, Report{
		Nonce:    "\x1b",
		Findings: &Findings{Libraries: []SignatureFile{{}}},
		Sample:   &Sample{Content: []byte("x")},
		Outcome:  &Outcome{},
	})
	f.Add(seed.Bytes())
	f.Add([]byte(Token{Secret: "s"}.Text()))
	f.Fuzz(func(t *testing.T, frame []byte) {
		_, _ = ParseToken(string(frame))
		var r Report
		if Read(bytes.NewReader(frame), FrameMax, &r) != nil {
			return
		}
		if r.Sanitize(); bytes.ContainsAny([]byte(r.Nonce), "\x1b\n") || len(r.Changes) > ListMax {
			t.Errorf("not tamed: %+v", r)
		}
	})
}
