package assertion

import (
	"testing"
	"time"

	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

type holder struct {
	*gmcrypto.PrivateKey
	chain []*identity.Certificate
}

func (h holder) Chain() (raw [][]byte) {
	for _, c := range h.chain {
		raw = append(raw, c.Raw())
	}
	return raw
}

func (h holder) pass(tb testing.TB, from, to identity.Site, at time.Time) string {
	text, err := (&Pass{From: from, To: to, Name: "chen", Issued: at}).Sign(h)
	if err != nil {
		tb.Fatal(err)
	}
	return text
}

func TestOnlyASiteAboveVouches(t *testing.T) {
	root, now := linktest.Root(t, "440000"), time.Now()
	city := root.Child(t, "440100")
	of, node := func(ca *linktest.CA) holder { return holder{ca.Key, ca.Chain} }, city.Node(t, "n1")
	for what, x := range map[string]struct {
		text string
		good bool
	}{
		"the city":                 {of(city).pass(t, "440100", "440106", now), true},
		"the province":             {of(root).pass(t, "440000", "440106", now), true},
		"the city as the province": {of(city).pass(t, "440000", "440106", now), false},
		"another city":             {of(root.Child(t, "440300")).pass(t, "440300", "440106", now), false},
		"another tree":             {of(linktest.Root(t, "440000")).pass(t, "440000", "440106", now), false},
		"a node":                   {holder{node.Key, node.Chain()}.pass(t, "440100", "440106", now), false},
		"another key":              {holder{node.Key, city.Chain}.pass(t, "440100", "440106", now), false},
		"for another county":       {of(city).pass(t, "440100", "440111", now), false},
		"old":                      {of(city).pass(t, "440100", "440106", now.Add(-2*TTL)), false},
		"not yet made":             {of(city).pass(t, "440100", "440106", now.Add(2*TTL)), false},
	} {
		if _, err := Verify(x.text, "440106", nil, identity.NewTrust(root.Chain[0]), now); (err == nil) != x.good {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func FuzzVerify(f *testing.F) {
	root, now := linktest.Root(f, "440000"), time.Now()
	f.Add(holder{root.Key, root.Chain}.pass(f, "440000", "440106", now))
	f.Add(Prefix + "eyJwYXNzIjoiZTMwPSJ9") // without a chain
	f.Fuzz(func(t *testing.T, text string) {
		if p, err := Verify(text, "440106", nil, identity.NewTrust(root.Chain[0]),
			now); err == nil && p.Name != "chen" {
			t.Errorf("nobody has signed %+v", p)
		}
	})
}
