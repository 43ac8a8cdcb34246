package push

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"path"
	"strings"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// These are the server's timeouts. The limits on one request are in body.go and cost.go, and those on all requests
// together in limiter.go.
const (
	headerTimeout   = 10 * time.Second
	readTimeout     = 5 * time.Minute
	responseTimeout = 30 * time.Second
	idleTimeout     = 2 * time.Minute
	retryAfter      = "5" // seconds
)

// errMalformed is wrapped by errors that make a whole request unreadable.
var errMalformed = errors.New("the request cannot be read")

type server struct {
	intake   logs.Intake // delivers the logs to the node
	tokens   tokens
	http     *http.Server
	limiter  limiter
	retries  retryFilter   // prevents duplicate logs when a sender times out and retries
	requests logs.Requests // the requests whose logs are being stored, for which a shutdown waits
	readers  sync.Pool     // *event.Reader
}

func newServer(intake logs.Intake, t tokens) *server {
	s := &server{intake: intake, tokens: t, limiter: limiter{byAddr: map[netip.Addr]usage{}}}
	s.readers.New = func() any { return &event.Reader{} }
	s.http = &http.Server{
		Handler:           s,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       readTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    64 << 10,
	}
	return s
}

func (s *server) run(ctx context.Context, l net.Listener) error {
	// Report the bound address to the node.
	s.intake.Listening(l.Addr())
	ended := make(chan error, 1)
	go func() {
		limited := logs.LimitConnections(s.intake, l)
		if s.http.TLSConfig != nil {
			ended <- s.http.ServeTLS(limited, "", "")
		} else {
			ended <- s.http.Serve(limited)
		}
	}()
	select {
	case err := <-ended:
		return fmt.Errorf("serve logs over HTTP: %w", err)
	case <-ctx.Done():
	}
	s.requests.Stop(ctx, s.http)
	if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("end logs over HTTP: %w", err)
	}
	return nil
}

// request holds the state of one HTTP request while it is read and stored. Its logs are first staged, that is,
// collected in memory, and are stored only once the whole body has been read. Its reservation is its part of the
// server's limits on concurrent requests.
type request struct {
	*http.Request
	server      *server
	staged      staged
	sender      *logs.Sender
	body        *body
	reader      *event.Reader
	reservation reservation
	// sharedLabelBytes limits the work for labels that are sent once for many log lines. It sums their size once for
	// each line.
	sharedLabelBytes int64
	// accepted, rejected and truncated count the request's logs.
	accepted    int
	rejected    int
	truncated   int
	bulkResults []byte // JSON results of the items of an Elasticsearch bulk request

	bulkHasErrors bool // at least one bulk item was rejected
}

// protocolHandler reads the requests and writes the responses of one log protocol.
type protocolHandler struct {
	read    func(*request) error
	respond func(http.ResponseWriter, *request)
}

// handlerFor returns the handler for a request's method and path, or nil if they do not accept logs.
func handlerFor(r *http.Request) *protocolHandler {
	if r.Method != http.MethodPost && r.Method != http.MethodPut {
		return nil
	}
	switch p := path.Clean("/" + r.URL.Path); {
	case p == "/":
		return &protocolHandler{readJSONLines, respondCounts}
	case strings.HasSuffix(p, "/_bulk"):
		return &protocolHandler{readBulk, respondBulk}
	case p == "/loki/api/v1/push":
		return &protocolHandler{readLoki, respondNoContent}
	case p == "/v1/logs":
		return &protocolHandler{readOTLPLogs, respondOTLP}
	case p == "/v1/metrics":
		return &protocolHandler{readOTLPMetrics, respondOTLPMetrics}
	case p == "/services/collector/raw", strings.HasPrefix(p, "/services/collector/raw/"):
		return &protocolHandler{readTextLines, respondSplunk}
	case p == "/services/collector", strings.HasPrefix(p, "/services/collector/event"):
		return &protocolHandler{readSplunk, respondSplunk}
	case isDocumentPath(r):
		return &protocolHandler{readJSONLines, respondDocument}
	}
	return nil
}

// ServeHTTP implements http.Handler.
func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	addr := logs.Peer(parseRemoteAddr(r.RemoteAddr))
	senderName, authenticated := s.tokens.authenticate(r)
	// A sender is named after its token or, without one, after its address.
	if senderName == "" {
		senderName = addr.String()
	}
	if !authenticated {
		w.Header().Set("WWW-Authenticate", "Bearer")
		refuse(w, r, s.intake.Sender(senderName, addr), errToken)
		return
	}
	handler := handlerFor(r)
	if handler == nil {
		// The request carries no logs. It may be one of the discovery and health requests that clients make before they
		// send any.
		if !serveClientProbe(w, r) {
			refuse(w, r, s.intake.Sender(senderName, addr), errPath)
		}
		return
	}
	// WithContext copies r. The copy's Body is replaced below, while the server keeps using the original.
	req := &request{
		Request:     r.WithContext(r.Context()),
		server:      s,
		sender:      s.intake.Sender(senderName, addr),
		reservation: reservation{limiter: &s.limiter, addr: addr},
	}
	if err := req.reservation.acquire(usage{requests: 1}); err != nil {
		refuse(w, r, req.sender, err)
		return
	}
	defer req.reservation.release()
	controller := http.NewResponseController(w)
	// pacedBody enforces a minimum transfer rate on the sender.
	paced := &pacedBody{
		ReadCloser:    r.Body,
		setDeadline:   controller.SetReadDeadline,
		finalDeadline: time.Now().Add(readTimeout),
	}
	req.Body, req.reader = paced, s.readers.Get().(*event.Reader)
	defer s.readers.Put(req.reader)
	err := req.read(handler)
	if paced.readErr != nil { // overrides any decoding error, so that the sender retries
		err = fmt.Errorf("the request did not arrive whole: %w", paced.readErr)
	}
	if err == nil {
		// requests.Store runs req.store and keeps a shutdown from interrupting it. An interruption would make the
		// sender repeat the logs.
		err = s.requests.Store(req.store)
	}
	// Without a deadline, a client that never reads would hold its reservation.
	_ = controller.SetWriteDeadline(time.Now().Add(responseTimeout))
	if err != nil {
		refuse(w, r, req.sender, err)
		return
	}
	handler.respond(w, req)
}

// read stages the logs of the whole body. Nothing is stored yet.
func (re *request) read(handler *protocolHandler) error {
	if err := re.checkBackpressure(); err != nil { // fail early if the store is behind
		return err
	}
	if err := re.openBody(); err != nil {
		return err
	}
	defer re.body.close()
	// Skip a byte order mark, except for Loki. A Loki body may be a snappy block, whose length prefix can look like
	// such a mark.
	if !strings.Contains(re.URL.Path, "/loki/") {
		re.body.skipBOM()
	}
	if err := handler.read(re); err != nil {
		return err
	}
	// Refuse a request that has only malformed documents. A bulk request reports its errors per item instead.
	if re.accepted == 0 && re.rejected > 0 && re.bulkResults == nil {
		return fmt.Errorf("%w: nothing in it is a log (a JSON object of at most 1 MiB; for lines of text, send Content-Type: text/plain)",
			errMalformed)
	}
	return nil
}

// nextDocument returns the next document, counting and skipping those that are too long.
func (re *request) nextDocument() ([]byte, error) {
	for {
		doc, err := re.body.readValue()
		if !errors.Is(err, errDocumentTooLong) {
			return doc, err
		}
		re.countMalformed(kindTooLong, doc)
	}
}

// parseRemoteAddr parses the value of http.Request.RemoteAddr.
func parseRemoteAddr(s string) net.Addr {
	a, err := net.ResolveTCPAddr("tcp", s)
	if err != nil {
		return &net.TCPAddr{}
	}
	return a
}

// countMalformed counts a malformed document. The other documents of the request are still accepted.
func (re *request) countMalformed(kind string, doc []byte) {
	re.rejected++
	re.sender.Malformed(kind, doc, time.Now())
}

// tryStageEvent is like stageEvent, but if fill fails, it counts doc as malformed and returns false without an error.
func (re *request) tryStageEvent(doc []byte, fill func(*event.Event) error) (staged bool, err error) {
	var fillErr error
	err = re.stageEvent(func(e *event.Event) error { fillErr = fill(e); return fillErr })
	if fillErr != nil {
		re.countMalformed("JSON", doc)
		return false, nil
	}
	return err == nil, err
}

// stageDocument stages a JSON object as an event.
func (re *request) stageDocument(doc []byte) (staged bool, err error) {
	return re.tryStageEvent(doc, func(e *event.Event) error {
		err := re.reader.Object(e, doc)
		if err == nil {
			setLineAndTime(e, doc)
		}
		return err
	})
}

func respondNoContent(w http.ResponseWriter, _ *request) { w.WriteHeader(http.StatusNoContent) }

func respondCounts(w http.ResponseWriter, req *request) {
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"taken":%d,"malformed":%d}`+"\n", req.accepted, req.rejected)
}
