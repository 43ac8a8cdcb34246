package index

import (
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klauspost/compress/s2"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
)

func TestAnIndexSaysWhatAMapWould(t *testing.T) {
	seed, random := maphash.MakeSeed(), rand.New(rand.NewPCG(1, 2))
	sources, want := make([][]*Table, 3), map[string][]Place{}
	for s := range sources {
		for p := range 4 {
			claims := make([]claim.Claim, p%3*300)
			for row := range claims {
				value := fmt.Sprint(random.IntN(2000), ".example")
				claims[row] = claim.Claim{Value: value, Profile: claim.Profile{Kind: "domain", Name: value[:1]}}
				want[value] = append(slices.DeleteFunc(want[value], func(at Place) bool { return at.Source == s }),
					Place{s, p, row})
			}
			part, _ := Pack(claims)
			table, err := Load(seed, part)
			if err != nil {
				t.Fatal(err)
			}
			sources[s] = append(sources[s], table)
		}
	}
	x := New(seed, sources)
	for i := range 2000 {
		value := fmt.Sprint(i, ".example")
		got := x.Find(nil, intel.Domain, []byte(value))
		if !slices.Equal(got, want[value]) || x.Find(nil, intel.URL, []byte(value)) != nil {
			t.Fatalf("%s is at %v, want %v", value, got, want[value])
		}
		for _, at := range got {
			if c := sources[at.Source][at.Part].Claim(at.Row); c.Name != value[:1] {
				t.Fatalf("%s has the profile %+v", value, c)
			}
		}
	}
	if n := len(slices.Collect(x.All())); n != len(want) {
		t.Errorf("%d values are shown, want %d", n, len(want))
	}
}

func FuzzLoad(f *testing.F) {
	part, _ := Pack([]claim.Claim{
		claim.FromKey("cidr:198.51.0.0/15"),
		claim.FromKey("url:a.example/x"),
		claim.FromKey("url:b.example/"),
	})
	plain, _ := s2.Decode(nil, part[1:])
	f.Add(plain)
	f.Fuzz(func(_ *testing.T, plain []byte) {
		seed := maphash.MakeSeed()
		if table, err := Load(seed, append([]byte{formatVersion}, s2.Encode(nil, plain)...)); err == nil {
			for places := range New(seed, [][]*Table{{table}}).All() {
				table.Claim(places[0].Row)
			}
		}
	})
}
