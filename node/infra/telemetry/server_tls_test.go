package telemetry

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestMetricsWithTLSRefusePlainHTTP(t *testing.T) {
	// This server only supplies a certificate, and a client that trusts it.
	trusted := httptest.NewTLSServer(nil)
	defer trusted.Close()
	server, err := Listen("127.0.0.1:0", trusted.TLS.Clone(), NewRegistry(), NewHealth())
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error)
	go func() { done <- server.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil {
			t.Errorf("Run() = %v, want nil", err)
		}
	})
	for _, path := range []string{"/metrics", "/healthz"} {
		for scheme, want := range map[string]bool{"https://": true, "http://": false} {
			url := scheme + server.Addr().String() + path
			response, err := trusted.Client().Get(url)
			if err == nil {
				_ = response.Body.Close()
			}
			if got := err == nil && response.StatusCode == http.StatusOK; got != want {
				t.Errorf("%s: got served = %t (%v), want %t", url, got, err, want)
			}
		}
	}
}
