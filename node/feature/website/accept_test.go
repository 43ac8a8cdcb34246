package website

import (
	"errors"
	"testing"

	"fengsui/node/storage/docstore"
)

func TestAnAcceptedFindingIsNeverEvicted(t *testing.T) {
	hideLink := func(host string) string {
		return `<div style="position:absolute;left:-9999px"><a href="http://` + host + `/">不锈钢水箱厂家</a></div>`
	}
	p := newPortal(t)
	p.show("/", home(hideLink("www.hbjx.example")))
	s := watching(t, Entry{URL: p.url})
	acceptAll := func() error {
		row, err := s.Website(Key{ID: portalID})
		check(t, err)
		return s.Accept(t.Context(), portalID, row.AcceptableFindings())
	}
	s.expect("at first", "hidden-link")
	check(t, acceptAll())
	s.expect("accepted", "")

	key := s.post.key.String()
	base, _, err := s.baselineStore.Get(east, key)
	check(t, err)
	base.Page.Marks = nil // later signs have displaced it
	base.Accepted = append(base.Accepted, make([]string, maxAcceptedSigns-1)...)
	check(t, s.baselineStore.Put(key, base))
	s.expect("after many other signs", "")

	p.show("/", home(hideLink("www.other.example")))
	s.expect("another link", "hidden-link")
	if err := acceptAll(); !errors.Is(err, docstore.ErrFull) {
		t.Errorf("Accept beyond the limit = %v, want ErrFull", err)
	}
}
