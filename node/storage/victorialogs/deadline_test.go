package victorialogs

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"fengsui/capture/event"
)

// The engine stops a search when its request is closed, and only then.
func TestTheEndOfASearchClosesItsRequest(t *testing.T) {
	for _, hasRow := range []bool{false, true} {
		ctx, endSearch := context.WithCancelCause(t.Context())
		isClosed := make(chan struct{})
		engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			if hasRow {
				_, _ = io.WriteString(w, `{"n":"1"}`+"\n")
				_ = http.NewResponseController(w).Flush()
			} else {
				endSearch(context.DeadlineExceeded)
			}
			<-r.Context().Done()
			close(isClosed)
		}))
		t.Cleanup(engine.Close)
		s, err := New(Config{Node: "440106/n1", URL: engine.URL, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		s.clients[event.ClassLog].remote.tenant.Store(&tenant{})
		gotRow := false
		err = s.Query(ctx, event.ClassLog, Query{Query: "*"}, func(Row) error {
			gotRow = true
			endSearch(context.DeadlineExceeded)
			return nil
		})
		if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, ErrDown) || gotRow != hasRow {
			t.Errorf("got %v and a row: %t, want the deadline's error and a row: %t", err, gotRow, hasRow)
		}
		<-isClosed
	}
}
