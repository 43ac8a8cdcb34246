package topology

import (
	"encoding/json"
	"testing"

	"fengsui/gmcrypto/identity"
)

func sample() *Document {
	return &Document{Version: 3, Top: "440000", Places: map[identity.Site]Place{
		"440106": {Parent: "440300", Backup: "440400", Past: []identity.Site{"440500"}},
		"440111": {Parent: "440100", Next: "440300"},
	}}
}

func TestWhoStandsBelowWhom(t *testing.T) {
	const never, carried, carries, contains = 0, 1, 2, 3
	for _, x := range []struct {
		a, b identity.Site
		want int
	}{
		{"440106", "440106", contains},
		{"440300", "440106", contains},
		{"440300", "44010601", contains},
		{"440106", "44010601", contains},
		{"440000", "440106", contains},
		{"440100", "440111", contains},
		{"440100", "440105", contains},
		{"440400", "440106", carries},
		{"440300", "440111", carries},
		{"440100", "44010601", carried},
		{"440500", "440106", carried},
		{"440300", "440105", never},
		{"440303", "440106", never},
		{"440106", "440300", never},
	} {
		c := sample()
		have := [3]bool{c.EverCarried(x.a, x.b), c.Carries(x.a, x.b), c.Contains(x.a, x.b)}
		if want := [3]bool{x.want >= carried, x.want >= carries, x.want >= contains}; have != want {
			t.Errorf("%s carried, carries, contains %s: %v, want %v", x.a, x.b, have, want)
		}
		if (*Lineage)(nil).Contains(x.a, x.b) != x.a.Contains(x.b) {
			t.Errorf("without a chart, %s and %s do not go by their codes", x.a, x.b)
		}
	}
}

func FuzzParse(f *testing.F) {
	good, err := json.Marshal(sample())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(good)
	f.Add([]byte(`{"top":"440000","places":{"440100":{"parent":"440000","backup":"440106"}}}`))
	f.Add([]byte(`{"top":"440000","places":{"440106":{"parent":"110100"}}}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		c, _ := Parse(body)
		for _, site := range c.Sites() {
			for _, way := range c.UplinkTargets(site) {
				if c.EverCarried(site, way.Site) || !c.Contains(c.Top, site) {
					t.Errorf("by way of %s, %s is in a loop or out of the tree", way.Site, site)
				}
			}
		}
	})
}
