package issue

import (
	"fmt"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

func TestConcerns(t *testing.T) {
	f := func(targets []string, site identity.Site, applies, relays bool) {
		t.Helper()
		d := &wire.Document{Issuer: string(province), Targets: targets}
		if Concerns(d, site) != applies || shouldForward(nil, d, site) != relays {
			t.Errorf("targets %v at %s: concerns %v, passes %v", targets, site, Concerns(d, site),
				shouldForward(nil, d, site))
		}
	}
	f(nil, county, true, true)
	f(nil, "330100", false, false)
	f([]string{"440100"}, county, true, true)
	f([]string{"440106"}, city, false, true)
	f([]string{"440106"}, county, true, true)
	f([]string{"440106"}, county2, false, false)
	f([]string{"440106", "440111"}, county2, true, true)
}

func TestWhatANodeMayFallBackOn(t *testing.T) {
	staged := func(id, base uint64) *wire.Terms {
		return &wire.Terms{
			Base:    base,
			Rollout: &wire.Rollout{Id: id, Waves: []*wire.Wave{{Sites: []string{string(county2)}}, {}}},
		}
	}
	for name, c := range map[string]struct {
		terms    []*wire.Terms // of versions 1, 2 …
		progress *wire.Progress
		want     string
	}{
		"before its wave": {[]*wire.Terms{nil, staged(7, 1)}, &wire.Progress{}, "[1]"},
		"in its wave": {
			[]*wire.Terms{nil, staged(7, 1)}, &wire.Progress{Id: 7, Passed: []int64{1}}, "[2 1]",
		},
		"signed anew on the way": {
			[]*wire.Terms{nil, staged(7, 1), staged(7, 1)},
			&wire.Progress{Id: 7, Passed: []int64{1}},
			"[3 2 1]",
		},
		"after a rollback": {
			[]*wire.Terms{nil, staged(7, 1), nil}, &wire.Progress{Id: 7, Passed: []int64{1}}, "[3 1]",
		},
		"a second attempt": {
			[]*wire.Terms{nil, staged(7, 1), staged(9, 1)},
			&wire.Progress{Id: 7, Passed: []int64{1}},
			"[1]",
		},
		"back before the progress": {[]*wire.Terms{nil, staged(7, 1), staged(9, 2)}, &wire.Progress{}, "[2 1]"},
		"not past a withdrawal":    {[]*wire.Terms{nil, {Withdrawn: true}, nil}, &wire.Progress{}, "[3]"},
		"nor past an expiry":       {[]*wire.Terms{nil, {NotAfter: 1}}, &wire.Progress{}, "[]"},
		"for another tier":         {[]*wire.Terms{nil, {Tiers: []uint32{2}}}, &wire.Progress{}, "[]"},
		"for sites of a label":     {[]*wire.Terms{nil, {Sites: []string{string(city)}}}, &wire.Progress{}, "[]"},
	} {
		d := &DocumentInfo{Progress: c.progress}
		for i := len(c.terms); i > 0; i-- {
			h, err := Draft{Terms: c.terms[i-1]}.Header(province)
			if err != nil {
				t.Fatal(err)
			}
			h.Version = uint64(i)
			d.Versions = append(d.Versions, &wire.StoredDocument{Header: h})
		}
		var got []uint64
		for _, v := range d.standingAt(Place{Site: county, Now: time.Unix(1, 0)}).Versions {
			got = append(got, v.Header.Version)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}
