package egress_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"sync/atomic"
	"testing"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/egress/egresstest"
)

// The proxy forwards nothing: it answers by itself.
func TestBehindAProxyTheTargetIsJudged(t *testing.T) {
	var asked atomic.Int64
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked.Add(1); r.URL.Path == "/hop" {
			http.Redirect(w, r, "http://metadata.test/", http.StatusFound)
		}
	}))
	defer proxy.Close()
	hosts := egresstest.Refused()
	hosts["public.test"], hosts["mixed.test"] = "198.51.100.7", "198.51.100.7 169.254.169.254"
	ctx := egresstest.Context(t.Context(), hosts, proxy.Listener.Addr())
	o := egress.Options{
		Proxy:    func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) },
		Redirect: egress.FollowRedirects,
	}

	refused := []string{
		"mixed.test", "metadata.test.", "169.254.169.254",
		"169.254.169.254.", "[64:ff9b::a9fe:a9fe]", "0.0.0.0", "１６９.２５４.１６９.２５４",
		"2852039166", "0xA9FEA9FE", "0251.0376.0251.0376",
		"169.254.43518", "Metadata.Google.Internal", "metadata.tencentyun.com",
	}
	for name := range egresstest.Refused() {
		refused = append(refused, name)
	}
	for _, host := range refused {
		for _, scheme := range []string{"http://", "https://"} {
			if _, err := get(ctx, o, scheme+host); !errors.Is(err, egress.ErrRefused) || asked.Swap(0) != 0 {
				t.Errorf("%s%s: %v", scheme, host, err)
			}
		}
	}
	asked.Store(0)
	if _, err := get(ctx, o, "http://public.test/hop"); !errors.Is(err, egress.ErrRefused) || asked.Load() != 1 {
		t.Errorf("a redirect: %v after %d requests", err, asked.Load())
	}
	for _, host := range []string{"public.test", "198.51.100.7", "known-to-the-proxy-alone.test", "163.test"} {
		if status, err := get(ctx, o, "http://"+host); status != http.StatusOK {
			t.Errorf("%s: %d, %v", host, status, err)
		}
	}
}

func TestASilentResolverDelaysOnlyTheFirstProxiedRequest(t *testing.T) {
	var queries atomic.Int64
	silent := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		queries.Add(1)
		return nil, os.ErrDeadlineExceeded
	}}
	ctx := egress.WithHooks(t.Context(), egress.Hooks{Resolver: silent})
	client := egress.NewClient(egress.Options{Proxy: http.ProxyURL(&url.URL{Scheme: "http", Host: "proxy.test"})})
	for _, wantQueries := range []bool{true, false} {
		to, err := client.Transport.(*http.Transport).Proxy(httptest.NewRequestWithContext(ctx, http.MethodGet,
			"http://feed.test/", nil))
		if n := queries.Swap(0); to == nil || (n > 0) != wantQueries {
			t.Errorf("proxy %v, %v after %d queries, want queries: %v", to, err, n, wantQueries)
		}
	}
}
