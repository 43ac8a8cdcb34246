package threatintel

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"fengsui/analyze/document/table"
	"fengsui/analyze/intel/claim"
	"fengsui/node/storage/docstore"
)

func TestReplacingNeedsACompleteReading(t *testing.T) {
	s := newSite(t)
	s.take("cert", "a.example\nb.example", false)
	for _, content := range []string{
		"a.example\nb..example",
		"value,name,tags\na.example,\"x,y\nc.example,x,y\n",
		"value,expires\na.example,\nb.example,soon",
	} {
		_, err := s.Import(t.Context(), Import{Source: "cert", Content: []byte(content), Replace: true})
		if !errors.Is(err, docstore.ErrInvalid) || !strings.Contains(err.Error(), "not read completely") {
			t.Errorf("%q: %v", content, err)
		}
	}
	s.is("b.example", claim.Active)
	if u := s.take("cert", "a.example", true); u.Removed != 1 || u.Rows != 1 {
		t.Errorf("%+v", u)
	}
}

func TestAFeedWithABadLineAddsAndRemovesNothing(t *testing.T) {
	s := newSite(t)
	var body atomic.Value
	s.feed(KindURL, serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, body.Load()) }))
	f := func(content string, added, removed int, incomplete bool) {
		t.Helper()
		body.Store(content)
		if u := must(s.Pull(t.Context(),
			KindURL)); u.New != added || u.Removed != removed || u.Incomplete != incomplete {
			t.Errorf("%q: %+v", content, u)
		}
	}
	f("a.example\nb.example", 2, 0, false)
	f("a.example\nc.example\nb..example", 1, 0, true)
	s.is("b.example", claim.Active)
	f("a.example\nc.example", 0, 1, false)
}

func TestAPreviewShowsColumnsToMap(t *testing.T) {
	s := newSite(t)
	in := Import{Source: "cert", Content: []byte("单位,对端\n某局,bad.example\n"), DryRun: true}
	if u := must(s.Import(t.Context(), in)); u.Refusal == "" || len(u.Table.Columns) != 2 || len(u.Table.Fields) == 0 {
		t.Errorf("%+v", u)
	}
	in.DryRun = false
	if _, err := s.Import(t.Context(), in); !errors.Is(err, docstore.ErrInvalid) {
		t.Error(err)
	}
	in.Columns = table.Mapping{"对端": "value"}
	if u := must(s.Import(t.Context(), in)); u.New != 1 || u.Table == nil {
		t.Errorf("%+v", u)
	}
}

func TestMarkedValuesDoNotLeave(t *testing.T) {
	s := newSite(t)
	must(s.Import(t.Context(), Import{
		Source:  "cert",
		Content: []byte("open.example\nlater.secret.example\ntagged.secret.example"),
		Share:   true,
	}))
	if u := s.take("cert", "value,tlp\nlater.secret.example,TLP RED\nnew.secret.example,先问\ntwice.secret.example,内部\n",
		false); u.Removed != 1 || u.New != 0 {
		t.Errorf("%+v", u)
	}
	s.decide(Tag, "tagged.secret.example", claim.Profile{Tags: []string{"不得共享"}})
	s.decide(Add, "hand.secret.example", claim.Profile{Tags: []string{"TLP：RED"}})

	stored := claim.Claim{
		Value:   "old.secret.example",
		Profile: claim.Profile{Kind: "domain", Confidence: 75, Tags: []string{"tlp:tlp：red"}},
	}
	// as the first release read that mark
	must(s.update(t.Context(), must(s.sourceDocOrNew("cert")), &delivery{claims: []claim.Claim{stored}}))
	check(s.refresh())

	if x := must(s.Export(t.Context(),
		Export{Format: "csv"})); x.Indicators != 1 || strings.Contains(string(x.Content), "secret") {
		t.Errorf("%s", x.Content)
	}
	if marked, _, err := s.Marked(); err != nil || len(marked) != 1 || marked[0].Value != "open.example" {
		t.Errorf("%+v, %v", marked, err)
	}
}
