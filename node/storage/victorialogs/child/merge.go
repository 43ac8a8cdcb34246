package child

import (
	"context"
	"flag"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/VictoriaMetrics/VictoriaLogs/app/vlstorage"
	"github.com/VictoriaMetrics/VictoriaMetrics/lib/flagutil"

	"fengsui/node/storage/victorialogs/cluster"
)

// merger is the HTTP handler of a VictoriaLogs engine that has no storage of its own. It queries the storage nodes that
// each request names, and merges their responses.
type merger struct {
	next http.Handler

	mu      sync.Mutex
	nodes   string // as the last request named them
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// isMerger reports whether this process runs as a merger. Only a merger is started with a TLS key for connecting to
// storage nodes.
func isMerger() bool { return len(*arrayFlag("storageNode.tlsKeyFile")) > 0 }

func arrayFlag(name string) *flagutil.ArrayString {
	return flag.Lookup(name).Value.(*flagutil.ArrayString)
}

// ServeHTTP implements http.Handler.
func (m *merger) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	nodes := r.Header.Get(cluster.NodesHeader)
	if nodes == "" {
		http.Error(w, "no storage node is named", http.StatusServiceUnavailable)
		return
	}
	nodesCtx := m.useNodes(nodes)
	defer m.running.Done()
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(nodesCtx, cancel)()
	// When the list of nodes changes, also abort blocked writes, so that a slow client cannot delay the change.
	defer context.AfterFunc(nodesCtx, func() { _ = http.NewResponseController(w).SetWriteDeadline(time.Now()) })()
	abortOnLateError(m.next).ServeHTTP(w, r.WithContext(ctx))
	if nodesCtx.Err() != nil { // abort, because VictoriaLogs ends a cancelled search as if it were complete
		panic(http.ErrAbortHandler)
	}
}

// useNodes registers a request, and switches the VictoriaLogs library to the given storage nodes ("address=token,...")
// if they have changed. The library has one list for the whole process, so running searches are canceled first. The
// returned context ends at the next change of nodes.
func (m *merger) useNodes(nodes string) context.Context {
	m.mu.Lock()
	defer m.mu.Unlock()
	if nodes != m.nodes {
		if m.cancel != nil {
			m.cancel()
			m.running.Wait()
			vlstorage.Stop()
		}
		addresses := arrayFlag("storageNode")
		tokens := arrayFlag("storageNode.bearerToken")
		*addresses, *tokens = nil, nil
		for node := range strings.SplitSeq(nodes, ",") {
			address, token, _ := strings.Cut(node, "=")
			*addresses, *tokens = append(*addresses, address), append(*tokens, token)
		}
		vlstorage.Init()
		m.nodes = nodes
		m.ctx, m.cancel = context.WithCancel(context.Background())
	}
	m.running.Add(1)
	return m.ctx
}

// abortOnLateError aborts the connection when a handler fails after it has begun its response. The library would
// otherwise append the error to the rows.
func abortOnLateError(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		watched := &lateErrorWriter{ResponseWriter: w}
		next.ServeHTTP(watched, r)
		if watched.failed {
			panic(http.ErrAbortHandler)
		}
	})
}

// lateErrorWriter takes a status that is written after the body has begun as the sign of a failure. It discards the
// rest of the response, which is the text of the error.
type lateErrorWriter struct {
	http.ResponseWriter
	begun, failed bool
}

// WriteHeader implements http.ResponseWriter.
func (w *lateErrorWriter) WriteHeader(code int) {
	w.failed = w.failed || w.begun
	if !w.failed {
		w.ResponseWriter.WriteHeader(code)
	}
}

// Write implements http.ResponseWriter.
func (w *lateErrorWriter) Write(b []byte) (int, error) {
	w.begun = true
	if w.failed {
		return 0, http.ErrAbortHandler
	}
	return w.ResponseWriter.Write(b)
}
