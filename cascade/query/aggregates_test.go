package query

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
)

// TestTopListsOfATreeAreThoseOfTheWhole compares what a tree answers with the sum over all its sites, where these have
// much of their own.
func TestTopListsOfATreeAreThoseOfTheWhole(t *testing.T) {
	testenv.Slow(t)
	synctest.Test(t, func(t *testing.T) {
		tr := newTree(t)
		for seed := range uint64(30) {
			r := rand.New(rand.NewPCG(seed, 5))
			zipf := rand.NewZipf(r, 1.05+r.Float64()/4, 10, 3000)
			own := 1 + r.Uint64N(4) // of so many values one is the same everywhere
			total := map[string]uint64{}
			for site, a := range tr.archives {
				a.values = map[string]uint64{}
				for range 3000 + r.IntN(20_000) {
					n := zipf.Uint64()
					v := fmt.Sprint(n)
					if n%own != 0 {
						v += string(site)
					}
					a.values[v]++
					total[v]++
				}
			}
			const k = 10
			q := question(province, true)
			q.Figure = &wire.Figure{Field: "value", Top: k}
			a, err := tr.hubs[province].Ask(t.Context(), q)
			if err != nil || !a.Complete() {
				t.Fatalf("%v, %v", a, err)
			}
			want := AggregateCounts(&wire.Figure{Field: "value", Top: k}, total)
			Trim(want, k)
			for i, v := range a.Figures.Values {
				if v.More != 0 || v.Count != want.Values[i].Count || total[v.Value] != v.Count {
					t.Fatalf("seed %d, place %d: %v, want %v", seed, i+1, v, want.Values[i])
				}
			}
			if len(a.Figures.Values) != k {
				t.Fatalf("seed %d: %d values", seed, len(a.Figures.Values))
			}
		}
	})
}

func TestFiguresSayWhoIsMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTree(t)
		for i, site := range []identity.Site{province, city, county, county2} {
			tr.archives[site].values = map[string]uint64{"a": 10, string(site): uint64(i + 1)}
		}
		tr.links[county].Close()
		synctest.Wait()
		q := question(province, true)
		q.Limit, q.Figure = 0, &wire.Figure{Field: "value", Top: 2}
		a, err := tr.hubs[province].Ask(t.Context(), q)
		if err != nil || a.Complete() || a.Matched != 3+4+6 || len(a.Rows) != 0 {
			t.Fatalf("%+v, %v", a, err)
		}
		if v := a.Figures.Values; v[0].Value != "a" || v[0].Count != 30 || v[1].Value != string(county2) ||
			v[1].Count != 4 {
			t.Errorf("the top of three of four sites: %v", v)
		}
		if i := slices.IndexFunc(a.Sites, func(s *wire.SiteAnswer) bool {
			return s.GetSite() == string(county)
		}); a.Sites[i].GetCompleteness() != wire.Offline {
			t.Errorf("the site that is cut off: %v", a.Sites[i])
		}
		q = question(province, true)
		q.Figure = &wire.Figure{Step: 5}
		if a, err = tr.hubs[province].Ask(t.Context(),
			q); err != nil || len(a.Figures.Steps) != 4 || a.Figures.Steps[0].Count != 3 {
			t.Errorf("by time: %v, %v", a.Figures, err)
		}
	})
}
