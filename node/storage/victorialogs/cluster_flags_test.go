package victorialogs

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
)

// serveFlags starts a stand-in for an engine that answers /flags with these lines, and returns its host:port.
func serveFlags(t *testing.T, status int, lines ...string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		for _, line := range lines {
			_, _ = io.WriteString(w, line+"\n")
		}
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func askCluster(t *testing.T, address string) *Store {
	s, err := New(Config{Node: "440106/n1", URL: "http://" + address, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	_ = s.CheckCluster(t.Context()) // the callers look at its parts
	return s
}

func TestRetentionIsReadAsTheEngineReadsIt(t *testing.T) {
	for value, wantDays := range map[string]int{
		"": 7, "8w": 56, "6": 186, "6M": 186, "0.5": 15, "1y": 365, "1Y": 365, "400D": 400, "1y30d": 395, "2y-30d": 700,
		"9600h": 400, "1.5y": 547, "86400s": 1, "1e1": 310,
	} {
		var lines []string
		if value != "" {
			lines = append(lines, fmt.Sprintf("-retentionPeriod=%q", value))
		}
		s := askCluster(t, serveFlags(t, http.StatusOK, lines...))
		if days := wholeDays(s.States()[event.ClassLog].Retention); days != wantDays {
			t.Errorf("%q: the status says %d days, want %d", value, days, wantDays)
		}
		if err := s.FindShortRetention(); (err != nil) != (wantDays < 366) || s.FindRetentionDoubt() != nil {
			t.Errorf("%q: problems %v and %v, want one only below 366 days", value, err, s.FindRetentionDoubt())
		}
	}
}

func TestDeletingByDiskUsageIsAShortRetention(t *testing.T) {
	for _, flag := range []string{`-retention.maxDiskSpaceUsageBytes="100GiB"`, `-retention.maxDiskUsagePercent="80"`} {
		s := askCluster(t, serveFlags(t, http.StatusOK, `-retentionPeriod="2y"`, flag))
		name, _, _ := strings.Cut(flag, "=")
		if got := fmt.Sprint(s.FindShortRetention()); !strings.HasSuffix(got, "without "+name) {
			t.Errorf("FindShortRetention() = %s, want it to name %s", got, name)
		}
	}
}

func TestDoubtsAboutRetentionAreReported(t *testing.T) {
	const long = `-retentionPeriod="2y"`
	for _, c := range []struct {
		status int
		line   string
		want   string
	}{
		{http.StatusOK, `-retention.maxDiskSpaceUsageBytes="0KB"`, "<nil>"},
		{http.StatusOK, `-retention.maxDiskUsagePercent="0"`, "<nil>"},
		{http.StatusOK, `-auth.config="auth.yml"`, "answered by a proxy"},
		{http.StatusOK, `<html>`, "line 2 of /flags"},
		{http.StatusUnauthorized, long, "status 401"},
	} {
		s := askCluster(t, serveFlags(t, c.status, long, c.line))
		if got := fmt.Sprint(s.FindRetentionDoubt()); !strings.Contains(got, c.want) || s.FindShortRetention() != nil {
			t.Errorf("%s: doubt %s and problem %v, want only %q", c.line, got, s.FindShortRetention(), c.want)
		}
	}
}

func TestTheShortestRetentionBehindFrontEndsCounts(t *testing.T) {
	frontOf := func(addresses ...string) string {
		return serveFlags(t, http.StatusOK, fmt.Sprintf("-storageNode=%q", strings.Join(addresses, ",")))
	}
	long := serveFlags(t, http.StatusOK, `-retentionPeriod="2y"`)
	short := serveFlags(t, http.StatusOK, `-retentionPeriod="30d"`)
	s := askCluster(t, frontOf(serveFlags(t, http.StatusForbidden), long, frontOf(long, short)))
	if got := fmt.Sprint(s.FindShortRetention()); !strings.Contains(got, short+" keeps events for 30 days") {
		t.Errorf("FindShortRetention = %s, want the engine with 30 days", got)
	}
}

// The engine would acknowledge an older row, and drop it.
func TestRowsGetATimeThatTheClusterAccepts(t *testing.T) {
	now := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for line, accepted := range map[string]time.Duration{
		`-retentionPeriod="30d"`: 30 * 24 * time.Hour, `-maxBackfillAge="1h"`: time.Hour,
	} {
		var encoder rowEncoder
		encoder.setClock(now, askCluster(t, serveFlags(t, http.StatusOK, line)).clients[0].class.insertRetention())
		if age := now.Sub(time.Unix(0, encoder.oldestAccepted)); age >= accepted || age < accepted*9/10 {
			t.Errorf("%s: rows keep their time up to an age of %v, want just below %v", line, age, accepted)
		}
	}
}

func TestParseFlagsReadsWhatTheEngineWrites(t *testing.T) {
	random := testenv.Random(t)
	for range 200 {
		days, hours := 1+random.IntN(3000), random.IntN(24)
		flags, err := parseFlags(fmt.Sprintf("-other=%q\n-retentionPeriod=\"%dd%dh\"\n", "a=\"b\"\n", days, hours))
		if want := time.Duration(24*days+hours) * time.Hour; err != nil || flags.Retention != want {
			t.Fatalf("parseFlags = %+v, %v; want a retention of %v", flags, err, want)
		}
	}
}

func FuzzParseFlags(f *testing.F) {
	f.Add("-retentionPeriod=\"1y2d\"\n-storageNode=\"a:1,b:2\"\n-storageNode.tls=\"true\"\n")
	f.Fuzz(func(t *testing.T, text string) {
		flags, _ := parseFlags(text)
		if flags.AcceptedAge > flags.Retention {
			t.Errorf("rows are accepted for %v, longer than they are kept (%v)", flags.AcceptedAge, flags.Retention)
		}
	})
}
