package attest

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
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

type memory map[string]record

type record struct {
	data []byte
	put  time.Time
}

func (m memory) Get(id string) ([]byte, bool, error) { r, ok := m[id]; return r.data, ok, nil }
func (memory) Sync(context.Context)                  {}

func (m memory) Put(_ context.Context, id, _ string, data []byte) error {
	m[id] = record{data, time.Now()}
	return nil
}

func (m memory) List(prefix string) (map[string]time.Time, error) {
	found := map[string]time.Time{}
	for id, r := range m {
		if strings.HasPrefix(id, prefix) {
			found[id] = r.put
		}
	}
	return found, nil
}

type site struct {
	*Service
	key   *gmcrypto.PrivateKey
	chain []*identity.Certificate
}

func (s *site) Sign(l gmcrypto.Label, msg []byte) ([]byte, error) { return s.key.Sign(l, msg) }

func (s *site) Chain() (list [][]byte) {
	for _, c := range s.chain {
		list = append(list, c.Raw())
	}
	return list
}

func newSite(code identity.Site, parent *site) *site {
	s := &site{key: must(gmcrypto.GenerateKey())}
	s.Service = New(Config{
		Site: code, Signer: s, Store: memory{}, Logger: slog.New(slog.DiscardHandler),
	})
	s.certify(parent)
	return s
}

func (s *site) certify(parent *site) {
	if parent == nil {
		s.chain = []*identity.Certificate{must(identity.NewRoot(s.key, s.cfg.Site, "", time.Now(), 30*day))}
	} else {
		s.chain = append([]*identity.Certificate{
			must(identity.IssueSite(parent.key, parent.chain[0], s.cfg.Site, "", s.key.Public(), time.Now(), 30*day)),
		}, parent.chain...)
	}
	s.cfg.Trust = identity.NewTrust(s.chain[len(s.chain)-1])
}

func (s *site) items(n int) (items []Item) {
	for i := range n {
		items = append(items, Item{Origin: s.cfg.Site, Digest: gmcrypto.SM3(fmt.Append(nil, i)), Own: true})
	}
	return items
}

// pass sends items to a neighbour, through change if there is one.
func (s *site) pass(to *site, items []Item, change func(*Item)) []Item {
	chains := must(s.Send(context.Background(), Acts, items))
	for i := range items {
		items[i].Own = false
	}
	if change != nil {
		change(&items[0])
	}
	must(0, to.Receive(context.Background(), Acts, s.cfg.Site, chains, items))
	return items
}

func outcome(it Item) string {
	switch {
	case it.Refused:
		return "refused"
	case it.Proof == nil:
		return "unsigned"
	}
	return "signed"
}

func TestWhatARelayCanDo(t *testing.T) {
	strip := func(it *Item) { it.Proof = nil }
	for name, c := range map[string]struct {
		arrange func(province, city, county *site)
		change  func(*Item)
		want    string
	}{
		"pass on":                 {want: "signed"},
		"alter":                   {change: func(it *Item) { it.Digest[0]++ }, want: "refused"},
		"cut the proof":           {change: func(it *Item) { it.Proof = it.Proof[:len(it.Proof)-1] }, want: "refused"},
		"name an unknown key":     {change: func(it *Item) { it.Proof[1]++ }, want: "refused"},
		"strip":                   {change: strip, want: "refused"},
		"certificates have ended": {func(_, _, _ *site) { <-time.After(60 * day) }, nil, "signed"},
	} {
		synctest.Test(t, func(t *testing.T) {
			province := newSite("440000", nil)
			city := newSite("440100", province)
			county := newSite("440106", city)
			if c.arrange != nil {
				c.arrange(province, city, county)
			}
			for i, it := range city.pass(province, county.pass(city, county.items(37), nil), c.change) {
				if got := outcome(it); i == 0 && got != c.want || i > 0 && got != "signed" {
					t.Errorf("%s: item %d is %s", name, i, got)
				}
			}
			if refusal := province.LastRefusal(); (refusal != "") != (c.want == "refused") {
				t.Errorf("%s: the status is %q", name, refusal)
			}
		})
	}
}

func TestProofsSurviveALateJoinAndANewKey(t *testing.T) {
	province, city := newSite("440000", nil), newSite("440100", nil)
	county := newSite("440106", city)
	held := county.pass(city, county.items(1), nil)
	county.key = must(gmcrypto.GenerateKey())
	county.certify(city)
	held = append(held, county.pass(city, county.items(1), nil)...)
	city.certify(province)
	for i, it := range city.pass(province, held, nil) {
		if got := outcome(it); got != "signed" {
			t.Errorf("item %d is %s", i, got)
		}
	}
}

func TestANeighbourMustSignItsOwnItems(t *testing.T) {
	city := newSite("440100", nil)
	county := newSite("440106", city)
	got := outcome(county.pass(city, county.items(1), func(it *Item) { it.Proof = nil })[0])
	if got != "refused" || city.Refused() != 1 || city.Unsigned() != 1 {
		t.Errorf("the item is %s, with %d refused and %d unsigned, want it refused and counted", got, city.Refused(), city.Unsigned())
	}
}

func TestProofsUnderAFormerRootWaitForThatRoot(t *testing.T) {
	for delay, want := range map[time.Duration]string{0: "signed", rootWait / 2: "signed", 2 * rootWait: "refused"} {
		synctest.Test(t, func(t *testing.T) {
			province, city := newSite("440000", nil), newSite("440100", nil)
			county := newSite("440106", city)
			held := county.pass(city, county.items(1), nil)
			former := []identity.Former{{Site: "440100", Roots: city.chain, Until: time.Now()}}
			city.key = must(gmcrypto.GenerateKey())
			city.certify(province)
			city.cfg.Trust = identity.NewTrust(province.chain...)
			city.cfg.Trust.SetFormer(former)
			clear(city.verified)
			defer time.AfterFunc(delay, func() { province.cfg.Trust.SetFormer(former) }).Stop()
			if got := outcome(city.pass(province, held, nil)[0]); got != want {
				t.Errorf("with the former root after %v, the item is %s, want %s", delay, got, want)
			}
		})
	}
}

func FuzzReceive(f *testing.F) {
	city := newSite("440100", nil)
	county := newSite("440106", city)
	items := county.items(3)
	chains := must(county.Send(f.Context(), Acts, items))
	f.Add(items[0].Proof, chains[0])
	f.Fuzz(func(t *testing.T, proof, chain []byte) {
		// The bubble skips the wait for an unknown root.
		synctest.Test(t, func(t *testing.T) {
			forged := []Item{{Origin: "440106", Proof: proof}}
			err := city.Receive(t.Context(), Acts, "440106", [][]byte{chain}, forged)
			if err != nil || outcome(forged[0]) == "signed" {
				t.Errorf("what was never signed is %s: %v", outcome(forged[0]), err)
			}
		})
	})
}

func BenchmarkPage(b *testing.B) {
	city := newSite("440100", nil)
	county := newSite("440106", city)
	for b.Loop() {
		county.pass(city, county.items(1024), nil)
	}
}

func TestAReplacedKeySignsNothingThatIsDatedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		province := newSite("440000", nil)
		city := newSite("440100", province)
		relay := func(signer *site, dated time.Time) string {
			items := signer.items(1)
			chains := must(signer.Send(t.Context(), Acts, items))
			items[0].Dated = dated
			must(0, province.Receive(t.Context(), Acts, city.cfg.Site, chains, items))
			return outcome(items[0])
		}
		old := newSite("440106", city)
		relay(old, time.Now())
		<-time.After(day)
		beforeChange := time.Now()
		current := newSite("440106", city)
		relay(current, time.Now())
		<-time.After(day)

		for _, c := range []struct {
			name   string
			signer *site
			dated  time.Time
			want   string
		}{
			{"a backlog of the old key", old, beforeChange, "signed"},
			{"a new item of the old key", old, time.Now(), "refused"},
			{"a new item of the current key", current, time.Now(), "signed"},
		} {
			if got := relay(c.signer, c.dated); got != c.want {
				t.Errorf("%s is %s, want %s", c.name, got, c.want)
			}
		}

		// The city's clock was behind when it certified the next key.
		next := newSite("440106", city)
		early := beforeChange.Add(-day)
		next.chain[0] = must(identity.IssueSite(city.key, city.chain[0], "440106", "", next.key.Public(), early, 30*day))
		for range 2 {
			if got := relay(next, time.Now()); got != "signed" {
				t.Errorf("an item of a key with an early certificate is %s, want signed", got)
			}
			<-time.After(day)
		}
	})
}
