package egress_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/egress/egresstest"
)

func get(ctx context.Context, o egress.Options, address string) (status int, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0, err
	}
	response, err := egress.NewClient(o).Do(r)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}

func TestRemoteGuard(t *testing.T) {
	for text, refused := range map[string]bool{
		"169.254.169.254":        true,
		"::ffff:100.100.100.200": true,
		"fe80::1%eth0":           true,
		"::1":                    true,
		"224.0.0.1":              true,
		"10.251.252.253":         false,
		"198.51.100.7":           false,
	} {
		if err := egress.Remote(false).Check(netip.MustParseAddr(text)); errors.Is(err, egress.ErrRefused) != refused {
			t.Errorf("%s: %v, want refused: %v", text, err, refused)
		}
	}
}

func TestGuardJudgesWhatANameResolvesTo(t *testing.T) {
	ctx := egresstest.Context(t.Context(), egresstest.Hosts{
		"own.test":      "127.0.0.1",
		"metadata.test": "169.254.169.254",
		"inner.test":    "10.251.252.253",
	})
	for name, want := range map[string]error{
		"own.test":      egress.ErrRefused,
		"metadata.test": egress.ErrRefused,
		"inner.test":    egresstest.ErrStopped,
	} {
		if _, err := get(ctx, egress.Options{Guard: egress.Remote(false)}, "http://"+name); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", name, err, want)
		}
	}
}

func TestRedirectsAreFollowedOnlyOnRequest(t *testing.T) {
	mux := http.NewServeMux()
	mux.Handle("/old", http.RedirectHandler("/new", http.StatusFound))
	mux.Handle("/loop", http.RedirectHandler("/loop", http.StatusFound))
	mux.HandleFunc("/new", func(http.ResponseWriter, *http.Request) {})
	server := httptest.NewServer(mux)
	defer server.Close()
	ctx, follow := egresstest.Context(t.Context(), nil, server.Listener.Addr()),
		egress.Options{Redirect: egress.FollowRedirects}
	if status, err := get(ctx, egress.Options{}, server.URL+"/old"); status != http.StatusFound {
		t.Errorf("by default: %d, %v", status, err)
	}
	if status, err := get(ctx, follow, server.URL+"/old"); status != http.StatusOK {
		t.Errorf("following: %d, %v", status, err)
	}
	if _, err := get(ctx, follow, server.URL+"/loop"); err == nil {
		t.Error("a loop of redirects gave no error")
	}
}

func TestWhatEachGuardAllows(t *testing.T) {
	guards := [4]egress.Guard{egress.Remote(false), nil, egress.Remote(true), func(netip.Addr) error { return nil }}
	for want, addresses := range map[[4]bool]string{
		{true, true, true, true}:   "198.51.100.7 2001:db8::7 10.251.3.77 100.77.3.77 fd77::77",
		{false, true, true, true}:  "127.0.0.1 127.7.7.7 ::1 ::ffff:127.0.0.1",
		{false, false, true, true}: "169.254.7.7 fe80::77%eth0 0.0.0.0 ::",
		{}:                         "169.254.169.254 ::ffff:100.100.100.200 fd00:ec2::254 fe80::a9fe:a9fe%eth0 224.0.0.1 ff02::1 255.255.255.255 0.0.0.7",
	} {
		for text := range strings.FieldsSeq(addresses) {
			for i, g := range guards {
				if err := g.Check(netip.MustParseAddr(text)); errors.Is(err, egress.ErrRefused) == want[i] {
					t.Errorf("guard %d, %s: %v, want allowed: %v", i, text, err, want[i])
				}
			}
		}
	}
}

func TestARefusedAddressOfANameIsSkipped(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	ctx := egresstest.Context(t.Context(), egresstest.Hosts{"both.test": "169.254.169.254 127.0.0.1"},
		server.Listener.Addr())
	if status, err := get(ctx, egress.Options{},
		strings.Replace(server.URL, "127.0.0.1", "both.test", 1)); status != http.StatusNotFound {
		t.Errorf("%d, %v", status, err)
	}
}

func TestIPv6FormsOfAnAddressAreJudgedLikeIt(t *testing.T) {
	for _, form := range []string{
		// mapped, compatible, translated
		"::ffff:%02x%02x:%02x%02x", "::%02x%02x:%02x%02x", "::ffff:0:%02x%02x:%02x%02x",
		"64:ff9b::%02x%02x:%02x%02x", "64:ff9b:1::%02x%02x:%02x%02x", // NAT64 with a /96
		// with a /64, /56 and /48
		"64:ff9b:1:0:%02x:%02x%02x:%02x00:0", "64:ff9b:1:%02x:%02x:%02x%02x::", "64:ff9b:1:%02x%02x:%02x:%02x00::",
		"2002:%02x%02x:%02x%02x::1", "2001:0:%02x%02x:%02x%02x::39cc:9bf8", // 6to4, a Teredo server
		"2001:0:c633:6407::%02x%02x:%02x%02x", // a Teredo client
	} {
		for text, refused := range map[string]bool{
			"169.254.169.254": true,
			"100.100.100.200": true,
			"127.0.0.1":       true,
			"169.254.7.7":     true,
			"198.51.100.7":    false,
			"10.251.3.77":     false,
		} {
			b := netip.MustParseAddr(text).As4()
			if strings.HasPrefix(form, "2001:0:c633") {
				b = [4]byte{^b[0], ^b[1], ^b[2], ^b[3]}
			}
			a := netip.MustParseAddr(fmt.Sprintf(form, b[0], b[1], b[2], b[3]))
			if err := egress.Remote(false).Check(a); errors.Is(err, egress.ErrRefused) != refused {
				t.Errorf("%s as %s: %v, want refused: %v", text, a, err, refused)
			}
		}
	}
}
