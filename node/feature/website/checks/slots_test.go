package checks

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"fengsui/node/feature/website/fetch"
)

func TestFewPagesAreParsedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const pages = 64
		var parsing, read atomic.Int32
		site, goOn := &url.URL{Scheme: "http", Host: "portal.example", Path: "/"}, make(chan struct{})
		l := Checker{Client: fetch.Client{Website: site}, Parsers: NewParsers(), Listed: func(string) bool {
			parsing.Add(1)
			<-goOn
			return false
		}}
		page := &fetch.Answer{URL: site, Status: http.StatusOK, Body: []byte("<title>portal</title>")}
		var all sync.WaitGroup
		for range pages {
			all.Go(func() {
				if l.Read(t.Context(), page).Page.Title == "portal" {
					read.Add(1)
				}
			})
		}
		if synctest.Wait(); parsing.Load() != maxConcurrentParses || l.Parsers.Waits() != pages-maxConcurrentParses {
			t.Errorf("%d pages are parsed, and %d wait", parsing.Load(), l.Parsers.Waits())
		}
		stopped, stop := context.WithCancel(t.Context())
		stop()
		if v := l.Read(stopped, page); v.Outline != nil || v.Signs != nil {
			t.Errorf("a page that was not parsed is judged: %+v", v)
		}
		close(goOn)
		if all.Wait(); read.Load() != pages {
			t.Errorf("%d pages were read", read.Load())
		}
	})
}
