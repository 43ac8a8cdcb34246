package fetch

import (
	"compress/gzip"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"time"

	"fengsui/node/infra/egress/egresstest"
)

func TestHostileSites(t *testing.T) {
	leads := func(to string) http.HandlerFunc { return http.RedirectHandler(to, http.StatusFound).ServeHTTP }
	for name, c := range map[string]struct {
		site http.HandlerFunc
		want error
	}{
		"redirects for ever":       {leads("/again"), ErrRedirects},
		"leads to another service": {leads("http://127.0.0.1:22/"), ErrNotPublic},
		"leads to the cloud":       {leads("http://[::ffff:169.254.169.254]/"), ErrNotPublic},
		"never ends": {func(w http.ResponseWriter, r *http.Request) {
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		}, ErrTimeout},
		"is a bomb without end": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Encoding", "gzip")
			z, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
			for err := error(nil); err == nil; {
				_, err = z.Write(make([]byte, 1<<20))
			}
		}, ErrTooLarge},
		"wants its cookie back": {func(w http.ResponseWriter, r *http.Request) {
			if len(r.Cookies()) == 0 {
				w.Header().Set("Set-Cookie", "human=1")
				leads("/")(w, r)
			}
		}, nil},
	} {
		server := httptest.NewServer(c.site)
		site, _ := ParseURL(server.URL)
		client := Client{Network: &Network{Loopback: true, Timeout: time.Minute}, Website: site}
		if errors.Is(c.want, ErrTimeout) {
			client.Timeout = 50 * time.Millisecond
		}
		if a := client.Get(egresstest.Context(t.Context(), nil, server.Listener.Addr()), site,
			nil); !errors.Is(a.Err, c.want) || len(a.Body) > BodyMax+1 {
			t.Errorf("a site that %s: %v after %d bytes, want %v", name, a.Err, len(a.Body), c.want)
		}
		server.Close()
	}
}

func TestGuard(t *testing.T) {
	n := Network{IsInternal: netip.MustParsePrefix("59.255.0.0/16").Contains}
	public, inner, never := [3]bool{true, true, true}, [3]bool{false, false, true}, [3]bool{}
	for address, want := range map[string][3]bool{
		"203.0.113.77":          public,
		"2001:db8::77":          public,
		"10.251.3.77":           inner,
		"59.255.1.1":            inner,
		"100.77.3.77":           inner,
		"fd77::77":              inner,
		"::ffff:192.168.251.77": inner,
		"127.0.0.1":             never,
		"::1":                   never,
		"0.0.0.0":               never,
		"169.254.169.254":       never,
		"100.100.100.200":       never,
		"fe80::1%lo":            never,
		"64:ff9b::a00:1":        never,
		"224.0.0.1":             never,
	} {
		a := netip.MustParseAddr(address)
		if got := [3]bool{
			n.checkAddress(a, false, true) == nil,
			n.checkAddress(a, true, false) == nil,
			n.checkAddress(a, true, true) == nil,
		}; got != want {
			t.Errorf("%s is open to a page's request, a website, one that is inside: %v, want %v", address, got, want)
		}
	}
}
