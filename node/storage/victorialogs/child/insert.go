package child

import (
	"bytes"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/VictoriaMetrics/VictoriaLogs/app/vlinsert/insertutil"
	"github.com/VictoriaMetrics/VictoriaLogs/app/vlstorage"
	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"

	"fengsui/node/storage/victorialogs/cluster"
)

// requestMax limits the body of an insert, as the engine (the embedded VictoriaLogs) does.
const requestMax = 64 << 20

var errClosed = errors.New("the engine is stopping")

// withBlocks wraps the engine's handler so that inserts go through blocks, a buffer that collects the rows of each
// stream into full blocks. The buffer is flushed before the engine flushes, merges or takes a snapshot, so that these
// operations include all rows. Before a search, only the rows that have waited longer than maxSearchLag are flushed.
func withBlocks(blocks *blockBuffer, engine http.Handler) http.Handler {
	insert := insertHandler(blocks)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case path == "/insert/blocks":
			insert(w, r)
			return
		case strings.HasPrefix(path, "/internal/force_"), strings.HasPrefix(path, "/internal/partition/"):
			blocks.flush()
		case strings.Contains(path, "/select/"):
			if r.Header.Get(cluster.MayLagHeader) == "" || !blocks.isBusy() {
				blocks.beforeSearch()
			}
		}
		engine.ServeHTTP(w, r)
	})
}

// insertHandler accepts the same requests as the engine's /internal/insert, and responds with the same statuses.
func insertHandler(blocks *blockBuffer) http.HandlerFunc {
	bodies := sync.Pool{New: func() any { return &bytes.Buffer{} }}
	return func(w http.ResponseWriter, r *http.Request) {
		if err := insertutil.CanWriteData(); err != nil {
			http.Error(w, err.Error(), http.StatusTooManyRequests)
			return
		}
		body := bodies.Get().(*bytes.Buffer)
		defer bodies.Put(body)
		body.Reset()
		body.Grow(int(min(max(r.ContentLength, 0), requestMax)) + bytes.MinRead)
		_, err := body.ReadFrom(http.MaxBytesReader(w, r.Body, requestMax))
		if err == nil {
			// With the parameter "ordered", a full block also flushes the rows of all other streams, so that it does
			// not get ahead of older rows. Alerts are sent that way, so that a crash can lose only the newest ones.
			err = blocks.add(body.Bytes(), r.URL.Query().Has("ordered"))
		}
		switch {
		case errors.Is(err, errClosed):
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		case err != nil:
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	}
}

// engineStorage implements rowStorage.
type engineStorage struct{}

func (engineStorage) addRows(rows *logstorage.LogRows) { (&vlstorage.Storage{}).MustAddRows(rows) }

func (engineStorage) flush() {
	vlstorage.RequestHandler(discardResponse{}, &http.Request{
		Method: http.MethodPost,
		URL:    &url.URL{Path: "/internal/force_flush"},
		Form:   url.Values{},
	})
}

// discardResponse lets the engine's HTTP handler be called as a function, because the engine exports no other way to
// flush.
type discardResponse struct{}

func (discardResponse) Header() http.Header         { return http.Header{} }
func (discardResponse) Write(b []byte) (int, error) { return len(b), nil }
func (discardResponse) WriteHeader(int)             {}
