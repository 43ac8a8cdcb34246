package integration

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// simEngine is a real engine of the event store, for all machines of a simulated tree. It must be started outside the
// bubble. The simulated clock stands still while a node waits for it, so no connection may outlast its request.
type simEngine struct {
	url       string
	transport *http.Transport
	machines  sync.Map    // *simNode by address
	isStale   atomic.Bool // some rows cannot be searched yet
	flushing  sync.Mutex
}

func startSimEngine(t *testing.T) *simEngine {
	// The path of a socket has at most 107 bytes, which t.TempDir may exceed.
	dir := sure(os.MkdirTemp("", "engine"))
	socket := filepath.Join(dir, "socket")
	cmd := exec.Command(sure(os.Executable()), engineWord, socket, "-storageDataPath=data", "-retentionPeriod=100y",
		"-memory.allowedBytes=256MB", "-storage.minFreeDiskSpaceBytes=1", "-search.maxQueryLen=4MB", "-defaultMsgValue=-")
	stdin := sure(cmd.StdinPipe())
	stdout := sure(cmd.StdoutPipe())
	sure(0, cmd.Start())
	e := &simEngine{transport: &http.Transport{
		DisableCompression: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		},
	}}
	front := httptest.NewUnstartedServer(e)
	front.Config.SetKeepAlivesEnabled(false)
	front.Config.ReadHeaderTimeout = 300 * time.Millisecond // a cancelled request leaves its new connection unused
	front.Start()
	e.url = front.URL
	t.Cleanup(func() {
		front.Close()
		e.transport.CloseIdleConnections()
		sure(0, stdin.Close())
		sure(0, cmd.Wait())
		sure(0, os.RemoveAll(dir))
	})
	if line, err := bufio.NewReader(stdout).ReadString('\n'); err != nil {
		t.Fatalf("the engine has printed %q and ended: %v", line, err)
	}
	return e
}

// addMachine returns the URL of a machine's store.
func (e *simEngine) addMachine(n *simNode) string {
	e.machines.Store(n.cfg.Listen, n)
	return e.url + "/" + n.cfg.Site + "/" + n.cfg.Listen
}

// ServeHTTP passes a request to the engine. A full disk takes no new ones.
func (e *simEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	parts := strings.SplitN(r.URL.Path, "/", 4)
	path := "/" + parts[3]
	machine, _ := e.machines.Load(parts[2])
	switch {
	case path == "/flags":
		fmt.Fprintln(w, `-retentionPeriod="100y"`)
		return
	case strings.HasPrefix(path, "/insert/") && machine.(*simNode).isDiskFull.Load():
		http.Error(w, "the disk is full", http.StatusTooManyRequests)
		return
	case strings.HasPrefix(path, "/insert/"):
		path = "/internal/insert" // the same rows, under the name that the embedded engine has for them
		defer e.isStale.Store(true)
	case strings.HasPrefix(path, "/select/"):
		e.flush(r.Context())
	}
	proxy := httputil.ReverseProxy{
		Transport: e.transport,
		Rewrite: func(p *httputil.ProxyRequest) {
			p.Out.URL.Scheme, p.Out.URL.Host = "http", "engine"
			p.Out.URL.Path = path
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	}
	proxy.ServeHTTP(w, r)
}

// flush makes all rows searchable. The engine does that after a real second, which is minutes in a simulation.
func (e *simEngine) flush(ctx context.Context) {
	e.flushing.Lock()
	defer e.flushing.Unlock()
	if !e.isStale.Swap(false) {
		return
	}
	request := sure(http.NewRequestWithContext(context.WithoutCancel(ctx), http.MethodPost, "http://engine/internal/force_flush", nil))
	response, err := e.transport.RoundTrip(request)
	sure(0, err)
	defer response.Body.Close()
	sure(io.Copy(io.Discard, response.Body))
}
