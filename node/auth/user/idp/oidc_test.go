package idp

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/egress/egresstest"
)

func TestAProvidersRedirectsPassTheAddressGuard(t *testing.T) {
	hosts := egresstest.Refused()
	hosts["link.test"], hosts["inner.test"] = "169.254.7.7", "10.251.3.77"
	for name := range hosts {
		want := egress.ErrRefused
		if name == "inner.test" {
			want = egresstest.ErrStopped
		}
		server := httptest.NewServer(http.RedirectHandler("https://"+name, http.StatusFound))
		if _, err := (&OIDC{Issuer: server.URL}).Begin(egresstest.Context(t.Context(), hosts,
			server.Listener.Addr())); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", name, err, want)
		}
		server.Close()
	}
}
