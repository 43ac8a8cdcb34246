package trial

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"fengsui/capture/logs/sqltable/sqltest"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

// shop is a small application on a real database. It writes a log by a clock that the test sets, and what it says to
// the database is captured.
type shop struct {
	t        *testing.T
	web      *httptest.Server
	database *sqltest.Server
	logged   int // bytes of the database's log before the shop opened
	clients  map[string]*http.Client

	mu  sync.Mutex
	db  *pgx.Conn
	now time.Time
	log []byte

	wire    sync.Mutex
	capture *packettest.Capture
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func openShop(t *testing.T, database *sqltest.Server) *shop {
	s := &shop{
		t:        t,
		database: database,
		logged:   len(must(os.ReadFile(database.Log))),
		clients:  map[string]*http.Client{},
		capture:  packettest.NewCapture(),
	}
	s.clock(10)
	s.db = s.connect("shop_app")
	mux := http.NewServeMux()
	for route, sql := range map[string]string{ // it trusts its callers, as too many do
		"GET /customers/{x}":        "SELECT * FROM customers WHERE id = %s",
		"GET /api/customers/{x}":    "SELECT * FROM customers WHERE id = %s",
		"GET /admin/cards/{x}":      "SELECT card FROM customers WHERE id = %s",
		"GET /customers/export/{x}": "SELECT * FROM customers WHERE id <= %s",
		"POST /customers/{x}":       "UPDATE customers SET points = points + 1 WHERE id = %s",
	} {
		mux.HandleFunc(route, func(_ http.ResponseWriter, r *http.Request) {
			s.serve(r, fmt.Sprintf(sql, r.PathValue("x")))
		})
	}
	s.web = httptest.NewServer(mux)
	t.Cleanup(s.web.Close)
	return s
}

func (s *shop) serve(r *http.Request, sql string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	done, err := s.db.Exec(r.Context(), sql)
	if err != nil {
		s.t.Errorf("%s: %v", sql, err)
	}
	account, _, _ := r.BasicAuth()
	s.log = append(append(s.log, must(json.Marshal(map[string]any{
		"time":   s.now,
		"app":    "shop",
		"user":   account,
		"ip":     netip.MustParseAddrPort(r.RemoteAddr).Addr(),
		"method": r.Method,
		"path":   r.RequestURI,
		"status": 200,
		"rows":   done.RowsAffected(),
	}))...), '\n')
}

// clock sets the hour of a Monday in Beijing.
func (s *shop) clock(hour int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = time.Date(2026, 3, 2, hour-8, 0, 0, 0, time.UTC)
}

// ask makes a request so many times within a span, as "account@address".
func (s *shop) ask(who, request string, times int, span time.Duration) {
	account, address, _ := strings.Cut(who, "@")
	if s.clients[address] == nil {
		s.clients[address] = &http.Client{
			Transport: &http.Transport{
				DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}).DialContext,
			},
		}
	}
	method, path, _ := strings.Cut(request, " ")
	for range times {
		r := must(http.NewRequestWithContext(s.t.Context(), method, s.web.URL+path, nil))
		r.SetBasicAuth(account, "")
		answer, err := s.clients[address].Do(r)
		if err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusOK {
			s.t.Fatalf("%s: %v, %v", request, answer, err)
		}
		s.mu.Lock()
		s.now = s.now.Add(span / time.Duration(times))
		s.mu.Unlock()
	}
}

func (s *shop) connect(account string) *pgx.Conn {
	cfg := must(pgx.ParseConfig(fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable", account, s.database.Address)))
	cfg.DialFunc = func(_ context.Context, _, address string) (net.Conn, error) { return s.dial(address), nil }
	return must(pgx.ConnectConfig(s.t.Context(), cfg))
}

// sql speaks to the database past the shop.
func (s *shop) sql(account, sql string) {
	if db := s.connect(account); strings.HasPrefix(sql, "COPY") {
		must(db.PgConn().CopyTo(s.t.Context(), io.Discard, sql))
	} else {
		must(db.PgConn().ExecParams(s.t.Context(), sql, nil, nil, nil, nil).Close())
	}
}

// dial opens a connection whose bytes go into the capture.
func (s *shop) dial(address string) net.Conn {
	conn := must(new(net.Dialer).DialContext(s.t.Context(), "tcp", address))
	s.t.Cleanup(func() { _ = conn.Close() })
	s.wire.Lock()
	defer s.wire.Unlock()
	return tapped{
		conn,
		&s.wire,
		s.capture.TCP(netip.MustParseAddrPort(conn.LocalAddr().String()), netip.MustParseAddrPort(address)).Handshake(),
	}
}

type tapped struct {
	net.Conn
	mu   *sync.Mutex
	talk *packettest.Conversation
}

func (ta tapped) note(dir packet.Direction, b []byte) {
	ta.mu.Lock()
	defer ta.mu.Unlock()
	ta.talk.Send(dir, b)
}

func (ta tapped) Write(b []byte) (int, error) {
	ta.note(packet.ToServer, b)
	return ta.Conn.Write(b)
}

func (ta tapped) Read(b []byte) (int, error) {
	n, err := ta.Conn.Read(b)
	ta.note(packet.ToClient, b[:n])
	return n, err
}

// files are the three witnesses: the shop's log, the traffic, and the database's log.
func (s *shop) files() (paths []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wire.Lock()
	defer s.wire.Unlock()
	for _, content := range [][]byte{
		s.log,
		s.capture.Pcap(binary.LittleEndian, false),
		must(os.ReadFile(s.database.Log))[s.logged:],
	} {
		path := filepath.Join(s.t.TempDir(), "witness")
		paths = append(paths, must(path, os.WriteFile(path, content, 0o600)))
	}
	return paths
}
