package query

import (
	"log/slog"
	"net"
	"testing"
	"testing/synctest"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
)

func TestAPlatformIsRefusedForWhatItCannotAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hub, err := NewHub(HubConfig{
			Site: city, Searcher: records(city, 1), Logger: slog.New(slog.DiscardHandler),
			Known:   func() ([]Place, error) { return []Place{{county, county}}, nil },
			Foreign: func(identity.Site) Searcher { return records(county, 2) },
		})
		if err != nil {
			t.Fatal(err)
		}
		for name, c := range map[string]struct {
			change func(*wire.Query)
			want   string
		}{
			"rows": {func(*wire.Query) {}, "3 rows of 3; 440100 answered 440106 answered"},
			"rare values": {
				func(q *wire.Query) { q.Figure = &wire.Figure{Field: "value", Top: 1, Rare: true} },
				"1 rows of 1; 440100 answered 440106 refused",
			},
			"all stores": {func(q *wire.Query) { q.Store = StoreAll }, "1 rows of 1; 440100 answered 440106 refused"},
		} {
			q := question(city, true)
			q.Asker = string(city)
			c.change(q)
			answer, err := hub.Ask(t.Context(), q)
			if err != nil {
				t.Fatalf("%s: got %v, want an answer", name, err)
			}
			if got := told(answer); got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
		q := question(county, false)
		q.Grouped = true
		if p := hub.askAttachedChild(t.Context(), q, county); p.missingText != foreignText {
			t.Errorf("statistics: got the reason %q, want %q", p.missingText, foreignText)
		}
	})
}

// Release 0.7.0 discards the statistics of an answer without a revision.
func TestAnAnswerStatesItsRevision(t *testing.T) {
	sender, receiver := net.Pipe()
	defer sender.Close()
	written := make(chan error, 1)
	go func() { written <- writePages(wire.NewConn(sender), question(city, false), nil, nil) }()
	var up wire.QueryUp
	if err := wire.NewConn(receiver).Read(&up); err != nil {
		t.Fatal(err)
	}
	if got, err := up.GetPage().GetRevision(), <-written; err != nil || got != uint32(ability.Current) {
		t.Errorf("got the revision %d and %v, want %d", got, err, ability.Current)
	}
}
