package acts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/cascadetest"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const province, city, county, sibling = "440000", "440100", "440106", "440111"

func spec() fsm.Spec {
	return fsm.Spec{Name: "acts", Kinds: Kinds(), Table: &Table{quotaBytes: 64 << 10}}
}

type site struct {
	*Log
	t     *testing.T
	state *fsm.FSM
	line  *cascadetest.Link
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSite(t *testing.T, code identity.Site, parent *site) *site {
	return openSite(t, spec(), code, parent)
}

func openSite(t *testing.T, of fsm.Spec, code identity.Site, parent *site) *site {
	table := fsmtest.OpenTable(t, of)
	s := &site{t: t, state: table.Site.FSM, Log: &Log{
		Site:   code,
		Ledger: table.Handle,
		Sealer: must(gmcrypto.NewSealer(fmt.Appendf(nil, "%16s", code))),
		Logger: slog.New(slog.DiscardHandler),
	}}
	_, s.Lasting = of.Table.(*LastingTable)
	if parent != nil {
		s.line = cascadetest.NewLink(func(ctx context.Context, c net.Conn) error {
			return parent.Serve(ctx, c, identity.Peer{Site: code})
		})
		var running sync.WaitGroup
		running.Go(func() { _ = s.Uplink(t.Context(), parent.Site, s.line.Open) })
		t.Cleanup(func() { s.line.Close(); running.Wait() })
	}
	return s
}

func newTree(t *testing.T) []*site {
	top := newSite(t, province, nil)
	middle := newSite(t, city, top)
	return []*site{top, middle, newSite(t, county, middle), newSite(t, sibling, middle)}
}

func at(home identity.Site) Case { return Case{Topic: "test", Home: home, Key: "k"} }

func settle() { <-time.After(10 * time.Second) }

func (s *site) say(c Case, text string) {
	synctest.Wait()
	must(s.Append(s.t.Context(), "say", Draft{
		Case:    c,
		Seen:    must(s.Read(c))[0],
		Body:    []byte(text),
		Expires: time.Now().Add(time.Hour),
	}))
}

func (s *site) heard(c Case) string {
	var words []string
	for _, a := range must(s.Read(c))[0] {
		words = append(words, string(a.Body))
	}
	return strings.Join(words, " ")
}

func TestSitesAgreeWhateverWasCut(t *testing.T) {
	for seed := range uint64(3) {
		synctest.Test(t, func(t *testing.T) {
			rng, sites, said := rand.New(rand.NewPCG(seed, 0)), newTree(t), map[identity.Site]int{}
			for i := range 80 {
				switch who, home := sites[rng.IntN(4)], sites[1+rng.IntN(3)]; {
				case who.Site.Contains(home.Site):
					who.say(at(home.Site), fmt.Sprint(i))
					said[home.Site]++
				case rng.IntN(2) == 0:
					home.line.Cut()
				default:
					home.line.Mend()
					<-time.After(time.Duration(rng.IntN(3000)) * time.Millisecond)
				}
			}
			for _, s := range sites[1:] {
				s.line.Mend()
			}
			settle()
			for home, n := range said {
				for _, s := range sites {
					want := sites[0].heard(at(home))
					if len(strings.Fields(want)) != n {
						t.Fatalf("seed %d: of %d acts the province has %q", seed, n, want)
					}
					if !s.Site.Contains(home) {
						want = ""
					}
					if got := s.heard(at(home)); got != want || s.Refused() > 0 {
						t.Errorf("seed %d: of %s, %s has %q, want %q; it refused %d", seed, home, s.Site, got, want,
							s.Refused())
					}
				}
			}
		})
	}
}

func TestARestoredSiteGetsAllBack(t *testing.T) {
	for restored := range 3 {
		synctest.Test(t, func(t *testing.T) {
			sites := newTree(t)[:3]
			sites[0].say(at(county), "before")
			settle()
			backup := fsmtest.Snapshot(t, sites[restored].state)
			for _, s := range sites {
				s.say(at(county), s.Site.String())
				settle()
			}
			sites[1].line.Cut()
			sites[2].line.Cut()
			settle()
			fsmtest.Restore(t, sites[restored].state, backup)
			for _, word := range strings.Fields("a b c d") { // its log grows over the places that the others have taken
				sites[restored].say(at(county), word)
			}
			sites[1].line.Mend()
			sites[2].line.Mend()
			settle()
			for _, s := range sites {
				if got := s.heard(at(county)); got != "before 440000 440100 440106 a b c d" {
					t.Errorf("%s restored: %s has %q", sites[restored].Site, s.Site, got)
				}
			}
		})
	}
}

// claim sends acts to the parent as a broken or hostile child would.
func (s *site) claim(list ...*wire.Act) {
	c := wire.NewConn(must(s.line.Open(s.t.Context())))
	err := errors.Join(c.Write(&wire.ActsFrame{Body: &wire.ActsFrame_Hello{Hello: &wire.ActsHello{Version: 1}}}),
		c.Read(&wire.ActsFrame{}))
	for page := range slices.Chunk(list, wire.PageActsMax) {
		err = errors.Join(err, c.Write(&wire.ActsFrame{
			Body: &wire.ActsFrame_Page{
				Page: &wire.ActsPage{Acts: page, Reached: &wire.LogPlace{Seq: 1, Head: make([]byte, 32)}},
			},
		}))
	}
	settle()
	if err = errors.Join(err, c.Close()); err != nil {
		s.t.Fatal(err)
	}
}

func forged(origin, home, text string) *wire.Act {
	return &wire.Act{
		Topic:   "test",
		Home:    home,
		Key:     "k",
		Origin:  origin,
		At:      math.MaxInt64,
		Order:   math.MaxInt64,
		Expires: math.MaxInt64,
		Body:    []byte(text),
	}
}

func TestALyingCountySpeaksOnlyForItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sites := newTree(t)
		sites[2].claim(forged(province, county, "x"), forged(city, county, "x"), forged(sibling, sibling, "x"),
			forged(county, sibling, "x"), forged(county, city, "x"),
			forged(county, county, "last"))
		sites[0].say(at(county), "later")
		settle()
		for _, s := range sites[:2] {
			if got := s.heard(at(county)) + s.heard(at(sibling)) + s.heard(at(city)); got != "last later" {
				t.Errorf("%s has %q", s.Site, got)
			}
		}
		if n := sites[1].Refused(); n != 5 {
			t.Errorf("the city refused %d", n)
		}
	})
}

func TestAFloodCostsNobodyElseAnAct(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sites := newTree(t)
		sites[3].say(at(sibling), "honest")
		settle()
		var flood []*wire.Act
		for i := range 100 {
			flood = append(flood, forged(county, county, fmt.Sprintf("%02000d", i)))
		}
		sites[2].claim(flood...)
		for _, s := range sites[:2] {
			if held := len(s.heard(at(county))); held > 64<<10 || s.heard(at(sibling)) != "honest" {
				t.Errorf("%s holds %d bytes of the flood, and of the sibling %q", s.Site, held, s.heard(at(sibling)))
			}
		}
		if sites[1].Dropped() == 0 {
			t.Error("nothing was counted")
		}
	})
}

func TestTable(t *testing.T) {
	s, now := newSite(t, county, nil), time.Unix(1_800_000_000, 0)
	n := byte(0)
	command := func(text string, seen uint32, after time.Duration) ledger.Command {
		a := forged(county, county, text)
		a.Expires = now.Add(after + time.Hour).UnixNano()
		n++
		body := must(proto.Marshal(&wire.CommandActs{
			Via:  county,
			Acts: []*wire.StoredAct{s.seal(a)},
			Seen: []uint32{seen},
		}))
		return ledger.Command{Kind: KindAppend, Version: 1, At: now.Add(after), ID: [16]byte{n}, Body: body}
	}
	list := []ledger.Command{
		command("first", 0, 0),
		command("first", 0, 0),
		command("at once", 0, 0),
		command("a secret", 1, 2*time.Hour),
	}
	for i, r := range fsmtest.RoundTrip(t, spec(), list...) {
		if (r.Err != nil) != (i == 2) {
			t.Errorf("command %d: %v", i, r.Err)
		}
	}
	fsmtest.Apply(t, s.state, list...)
	if got := s.heard(at(county)); got != "a secret" || bytes.Contains(list[3].Body, []byte(got)) {
		t.Errorf("after the first has expired: %q, which must be sealed", got)
	}
}
