package fsm_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"fengsui/internal/testenv"
)

func otherPut(body string) chain { return chain{Kind: kindOther, Body: body} }

// kindOther belongs to a second table with the same rules.
const kindOther uint16 = 100

type other struct{}

func (other) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	own := *c
	own.Kind = kindPut
	if string(c.Body) == "panic" {
		own.Kind = kindPanic
	}
	if want, ok := strings.CutPrefix(string(c.Body), "if "); ok { // reads the first table
		if tx.Read("kv").Get([]byte(want)) == nil {
			return nil, fmt.Errorf("no %s there", want)
		}
		own.Body = []byte("saw=" + want)
	}
	return kv{}.Apply(tx, &own)
}

func twoTables() []fsm.Spec {
	return []fsm.Spec{kvSpec(), {Name: "other", Kinds: []uint16{kindOther}, Table: other{}}}
}

func TestFollowUps(t *testing.T) {
	deep := func(n int) chain {
		x := chain{Key: "leaf"}
		for i := range n {
			x = chain{Key: fmt.Sprint("level", i), Then: []chain{x}}
		}
		return x
	}
	wide := func(n int, each chain) chain {
		x := chain{Key: "wide"}
		for range n {
			x.Then = append(x.Then, each)
		}
		return x
	}
	for name, c := range map[string]struct {
		do   chain
		want error
	}{
		"two tables":         {chain{Key: "a", Then: []chain{otherPut("b=1"), {Key: "c"}}}, nil},
		"sees what was done": {chain{Key: "a", Then: []chain{otherPut("if a")}}, nil},
		"refused": {
			chain{Key: "a", Then: []chain{otherPut("b=1"), otherPut("no")}}, &ledger.Refusal{Code: 7},
		},
		"refused for what it saw": {
			chain{Key: "a", Then: []chain{otherPut("if b")}}, &ledger.Refusal{Text: "no b there"},
		},
		"refused below": {
			chain{Key: "a", Then: []chain{{Key: "b", Then: []chain{otherPut("no")}}}},
			&ledger.Refusal{Code: 7},
		},
		"panic below": {
			chain{Key: "a", Then: []chain{otherPut("panic")}}, &ledger.Refusal{Code: ledger.CodePanic},
		},
		"unknown kind": {
			chain{Key: "a", Then: []chain{{Kind: 999}}}, &ledger.Refusal{Code: ledger.CodeUnknownKind},
		},
		"as deep as may be": {deep(4), nil},
		"too deep":          {deep(5), &ledger.Refusal{Code: ledger.CodeFollowUps}},
		"as many as may be": {wide(16, wide(3, otherPut("b=1"))), nil},
		"too many of one":   {wide(17, otherPut("b=1")), &ledger.Refusal{Code: ledger.CodeFollowUps}},
		"too many together": {wide(13, wide(4, otherPut("b=1"))), &ledger.Refusal{Code: ledger.CodeFollowUps}},
		"too large together": {
			wide(2, otherPut("b="+strings.Repeat("x", 600_000))),
			&ledger.Refusal{Code: ledger.CodeFollowUps},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := fsmtest.Open(t, twoTables()...)
			fsmtest.Apply(t, f, put("first", "1"))
			before := fsmtest.Hash(t, f)
			entry := fsmtest.Entry(t, 2, put("x", "1"), c.do.command(), put("x", "2"))
			got := f.ApplyBatch([]*raft.Log{entry})[0].([]ledger.Result)
			if got[0].Err != nil || string(got[2].Value) != "1" {
				t.Errorf("its neighbours answered %v and %v", got[0], got[2])
			}
			if c.want == nil {
				if got[1].Err != nil || string(got[1].Value) != c.do.Key {
					t.Fatalf("answered %v", got[1])
				}
				return
			}
			if !errors.Is(got[1].Err, c.want) {
				t.Fatalf("answered %v, want %v", got[1].Err, c.want)
			}
			if fsmtest.Apply(t, f, command(kindDelete, "x")); fsmtest.Hash(t, f) != before {
				t.Error("a refused command has left something")
			}
		})
	}
}

func TestFollowUpsCarryTimeAndActorAndAnIDOfTheirOwn(t *testing.T) {
	var seen []ledger.Command
	spy := fsm.Spec{Name: "spy", Kinds: []uint16{50}, Table: spyTable{&seen}}
	f := fsmtest.Open(t, kvSpec(), spy)
	c := chain{Key: "a", Then: []chain{{Kind: 50}, {Kind: 50}}}.command()
	c.Actor, c.Detail, c.Flags = ledger.Actor{Type: ledger.ActorUser, Number: 7, Roles: 3}, []byte("sealed"),
		ledger.FlagReserve
	fsmtest.Apply(t, f, c)
	if len(seen) != 2 || seen[0].ID == seen[1].ID || seen[0].ID == c.ID {
		t.Fatalf("followed by %+v", seen)
	}
	for _, s := range seen {
		if !s.At.Equal(c.At) || s.Actor != c.Actor || string(s.Detail) != "sealed" {
			t.Errorf("followed by %+v", s)
		}
	}
	first := seen
	seen = nil
	fsmtest.Apply(t, fsmtest.Open(t, kvSpec(), spy), c)
	if seen[0].ID != first[0].ID || seen[1].ID != first[1].ID {
		t.Error("another replica gave other ids")
	}
}

type spyTable struct{ seen *[]ledger.Command }

func (s spyTable) Apply(_ *ledger.Tx, c *ledger.Command) ([]byte, error) {
	own := *c
	own.Detail = bytes.Clone(c.Detail)
	*s.seen = append(*s.seen, own)
	return nil, nil
}

func TestAPanicCostsItsCommandAlone(t *testing.T) {
	f := fsmtest.Open(t, kvSpec())
	got := fsmtest.Apply(t, f, put("a", "1"), command(kindPanic, ""), put("a", "2"))
	if !errors.Is(got[1].Err, &ledger.Refusal{Code: ledger.CodePanic}) || string(got[2].Value) != "1" {
		t.Fatalf("results %v", got)
	}
	if s := f.Stats(); s.Panics != 1 || s.Refused != 1 || s.Entries != 3 || f.Err() != nil {
		t.Fatalf("stats %+v, %v", s, f.Err())
	}
}

// mixed is a history in which every way to end a command is frequent.
func mixed(t testing.TB, rng *rand.Rand, entries int) []*raft.Log {
	var logs []*raft.Log
	for i := range entries {
		var cmds []ledger.Command
		for range 1 + rng.IntN(6) {
			key := fmt.Sprintf("key%d", rng.IntN(20))
			var c ledger.Command
			switch rng.IntN(12) {
			case 0:
				c = command(kindPanic, "")
			case 1, 2:
				c = chain{Key: key, Then: []chain{otherPut("a=1"), otherPut("no")}}.command()
			case 3, 4:
				c = chain{Key: key, Then: []chain{otherPut("if key" + fmt.Sprint(rng.IntN(20)))}}.command()
			case 5:
				c = chain{Key: key, Then: []chain{{Kind: kindCount}, otherPut("panic")}}.command()
			case 6:
				c = command(kindPut, "no")
			case 7, 8:
				c = command(kindDelete, key)
			default:
				c = command(kindCount, "")
			}
			cmds = append(cmds, c)
		}
		logs = append(logs, fsmtest.Entry(t, uint64(i)+1, cmds...))
	}
	return logs
}

// TestGroupsDoNotMatter applies one history in groups of every size: a command's result and
// what it leaves may depend on what came before it, and on nothing else.
func TestGroupsDoNotMatter(t *testing.T) {
	testenv.Slow(t)
	rng := testenv.Random(t)
	logs := mixed(t, rng, 150)
	apply := func(size func() int) (string, [32]byte) {
		f := fsmtest.Open(t, twoTables()...)
		var answers strings.Builder
		for rest := logs; len(rest) > 0; {
			n := min(size(), len(rest))
			for _, r := range f.ApplyBatch(rest[:n]) {
				for _, one := range r.([]ledger.Result) {
					fmt.Fprintf(&answers, "%x %v\n", one.Value, one.Err)
				}
			}
			rest = rest[n:]
		}
		return answers.String(), fsmtest.Hash(t, f)
	}
	want, hash := apply(func() int { return 1 })
	if !strings.Contains(want, "has had no effect") || !strings.Contains(want, "refused with 7") {
		t.Fatal("the history has too little in it")
	}
	for name, size := range map[string]func() int{
		"all at once": func() int { return len(logs) },
		"in pairs":    func() int { return 2 },
		"at random":   func() int { return 1 + rng.IntN(16) },
	} {
		got, state := apply(size)
		if got != want {
			t.Errorf("%s: other results", name)
		}
		if state != hash {
			t.Errorf("%s: another state", name)
		}
	}
}

func TestWatchByTopic(t *testing.T) {
	f := fsmtest.Open(t, twoTables()...)
	table, county, town := f.Watch("kv", ""), f.Watch("kv", "440106"), f.Watch("kv", "440111")
	elsewhere := f.Watch("other", "440106")
	fsmtest.Apply(t, f, chain{Key: "a", Wake: []string{"440106"}, Then: []chain{otherPut("no")}}.command())
	if closed(table) || closed(county) {
		t.Fatal("a command that was undone woke somebody")
	}
	fsmtest.Apply(t, f, chain{Key: "a", Wake: []string{"440106"}}.command())
	if !closed(table) || !closed(county) || closed(town) || closed(elsewhere) {
		t.Fatalf("woken: table %v, the topic %v (want true); another %v, the same of another table %v (want false)",
			closed(table), closed(county), closed(town), closed(elsewhere))
	}
	fsmtest.Restore(t, f, fsmtest.Snapshot(t, f))
	if !closed(town) || !closed(elsewhere) {
		t.Fatal("a restore wakes everyone")
	}
	for i := range 5000 { // more than are kept apart: the last ones wake with the table
		town = f.Watch("kv", fmt.Sprint(i))
	}
	fsmtest.Apply(t, f, put("a", "1"))
	if !closed(town) {
		t.Fatal("a topic beyond the limit sleeps for ever")
	}
}

// TestTrail writes down what was asked, with its answer, in the same transaction.
func TestTrail(t *testing.T) {
	specs := twoTables()
	specs[1].Trail = func(c *ledger.Command, answer ledger.Result) *ledger.Command {
		if c.Kind != kindChain && c.Kind != kindPut {
			return nil
		}
		line := command(kindOther, fmt.Sprintf("line%x=%d %v", c.ID[0], c.Kind, answer.Err))
		if string(c.Body) == "a=untold" {
			line.Body = []byte("panic")
		}
		return &line
	}
	f := fsmtest.Open(t, specs...)
	line := func(id byte, c ledger.Command) ledger.Command { c.ID[0] = id; return c }
	got := f.ApplyBatch([]*raft.Log{fsmtest.Entry(t, 1,
		line(1, put("a", "1")),
		line(2, chain{Key: "b", Then: []chain{otherPut("no")}}.command()),
		line(3, put("a", "untold")),
		line(4, put("a", "2")),
		line(5, command(kindDelete, "b")),
	)})[0].([]ledger.Result)
	if got[0].Err != nil || got[1].Err == nil || got[2].Err != nil || string(got[3].Value) != "untold" {
		t.Fatalf("results %v", got)
	}
	lines := map[string]string{}
	err := f.View(func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte("other")).ForEach(func(k, v []byte) error { lines[string(k)] = string(v); return nil })
	})
	want := map[string]string{"line1": "1 <nil>", "line2": "7 putting: refused with 7", "line4": "1 <nil>"}
	if err != nil || !maps.Equal(lines, want) {
		t.Errorf("written down %q, want %q (%v)", lines, want, err)
	}
	if s := f.Stats(); s.Untold != 1 || f.Err() != nil {
		t.Errorf("stats %+v, %v", s, f.Err())
	}
}
