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

// Limits of the server. What a request may bring is bounded in body.go and cost.go, what all may take in room.go.
const (
	headerTimeout = 10 * time.Second
	readTimeout   = 5 * time.Minute
	answerTimeout = 30 * time.Second
	idleTimeout   = 2 * time.Minute
	retryAfter    = "5" // seconds
)

// errMalformed is wrapped by what is wrong with a request as a whole.
var errMalformed = errors.New("the request cannot be read")

type server struct {
	in       logs.Intake
	tokens   tokens
	http     *http.Server
	room     room
	unheard  unheard
	requests logs.Requests
	readers  sync.Pool // *event.Reader
}

func newServer(in logs.Intake, t tokens) *server {
	s := &server{in: in, tokens: t, room: room{of: map[netip.Addr]share{}}}
	s.readers.New = func() any { return &event.Reader{} }
	s.http = &http.Server{Handler: s, ReadHeaderTimeout: headerTimeout, ReadTimeout: readTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: 64 << 10}
	return s
}

func (s *server) run(ctx context.Context, l net.Listener) error {
	s.in.Listening(l.Addr())
	ended := make(chan error, 1)
	go func() {
		limited := logs.Guard(s.in, l)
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

// request is one body on its way in.
type request struct {
	*http.Request
	s      *server
	staged staged
	from   *logs.Sender
	body   *body
	reader *event.Reader
	seat   seat
	spent  int64
	taken  int
	bad    int
	cut    int
	items  []byte // what the answer says of each document: Elasticsearch

	refused bool // one of the items was
}

// dialect is how one kind of sender speaks.
type dialect struct {
	take   func(*request) error
	answer func(http.ResponseWriter, *request)
}

// dialectOf finds out who speaks; nil when the path is none to send to.
func dialectOf(r *http.Request) *dialect {
	if r.Method != http.MethodPost && r.Method != http.MethodPut {
		return nil
	}
	switch p := path.Clean("/" + r.URL.Path); {
	case p == "/":
		return &dialect{takeLines, answerCount}
	case strings.HasSuffix(p, "/_bulk"):
		return &dialect{takeBulk, answerBulk}
	case p == "/loki/api/v1/push":
		return &dialect{takeLoki, answerNothing}
	case p == "/v1/logs":
		return &dialect{takeOTLP, answerOTLP}
	case p == "/v1/metrics":
		return &dialect{takeMetrics, answerMetrics}
	case p == "/services/collector/raw", strings.HasPrefix(p, "/services/collector/raw/"):
		return &dialect{takeText, answerSplunk}
	case p == "/services/collector", strings.HasPrefix(p, "/services/collector/event"):
		return &dialect{takeSplunk, answerSplunk}
	case isDocument(r):
		return &dialect{takeLines, answerDocument}
	}
	return nil
}

// ServeHTTP implements http.Handler.
func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	addr := logs.Peer(remote(r.RemoteAddr))
	name, known := s.tokens.who(r)
	if name == "" {
		name = addr.String()
	}
	if !known {
		w.Header().Set("WWW-Authenticate", "Bearer")
		refuse(w, r, s.in.Sender(name, addr), errToken)
		return
	}
	d := dialectOf(r)
	if d == nil {
		if !ask(w, r) {
			refuse(w, r, s.in.Sender(name, addr), errPath)
		}
		return
	}
	q := &request{Request: r.WithContext(r.Context()), s: s, from: s.in.Sender(name, addr), seat: seat{room: &s.room, addr: addr}} // a copy: the server goes on using its own Body
	if err := q.seat.take(share{requests: 1}); err != nil {
		refuse(w, r, q.from, err)
		return
	}
	defer q.seat.leave()
	conn := http.NewResponseController(w)
	sent := &paced{ReadCloser: r.Body, deadline: conn.SetReadDeadline, end: time.Now().Add(readTimeout)}
	q.Body, q.reader = sent, s.readers.Get().(*event.Reader)
	defer s.readers.Put(q.reader)
	err := q.read(d)
	if sent.cut != nil { // whatever a decoder made of it, the sender should try again
		err = fmt.Errorf("the request did not arrive whole: %w", sent.cut)
	}
	if err == nil {
		err = s.requests.Store(q.store)
	}
	_ = conn.SetWriteDeadline(time.Now().Add(answerTimeout)) // or who never reads would keep the seat
	if err != nil {
		refuse(w, r, q.from, err)
		return
	}
	d.answer(w, q)
}

// read stages the logs of the whole body. Nothing is stored yet.
func (q *request) read(d *dialect) error {
	if err := q.admit(); err != nil { // spares the work
		return err
	}
	if err := q.open(); err != nil {
		return err
	}
	defer q.body.close()
	if !strings.Contains(q.URL.Path, "/loki/") { // the length of a snappy block may look like the mark
		q.body.skipBOM()
	}
	if err := d.take(q); err != nil {
		return err
	}
	if q.taken == 0 && q.bad > 0 && q.items == nil {
		return fmt.Errorf("%w: nothing in it is a log (a JSON object of at most 1 MiB; for lines of text, send Content-Type: text/plain)", errMalformed)
	}
	return nil
}

// value returns the next document that is not too long.
func (q *request) value() ([]byte, error) {
	for {
		doc, err := q.body.value()
		if !errors.Is(err, errLong) {
			return doc, err
		}
		q.malformed(kindLong, doc)
	}
}

// remote reads the address the server gives as text.
func remote(s string) net.Addr {
	a, err := net.ResolveTCPAddr("tcp", s)
	if err != nil {
		return &net.TCPAddr{}
	}
	return a
}

// malformed counts a document that is none; the others of its request are taken.
func (q *request) malformed(kind string, doc []byte) {
	q.bad++
	q.from.Malformed(kind, doc, time.Now())
}

// attempt is event for a document that may turn out to be none: it is counted then, and false is returned.
func (q *request) attempt(doc []byte, fill func(*event.Event) error) (good bool, err error) {
	var wrong error
	err = q.event(func(e *event.Event) error { wrong = fill(e); return wrong })
	if wrong != nil {
		q.malformed("JSON", doc)
		return false, nil
	}
	return err == nil, err
}

// document gives a JSON object to the node.
func (q *request) document(doc []byte) (good bool, err error) {
	return q.attempt(doc, func(e *event.Event) error {
		err := q.reader.Object(e, doc)
		if err == nil {
			settle(e, doc)
		}
		return err
	})
}

func answerNothing(w http.ResponseWriter, _ *request) { w.WriteHeader(http.StatusNoContent) }

func answerCount(w http.ResponseWriter, q *request) {
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"taken":%d,"malformed":%d}`+"\n", q.taken, q.bad)
}
