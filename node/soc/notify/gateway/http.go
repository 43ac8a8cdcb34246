package gateway

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"sync/atomic"
	"time"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/httpreply"
)

const (
	jsonType         = "application/json"
	maxResponseBytes = 64 << 10
)

// call sends a POST with body, or a GET if body is empty, and returns the response body, also with the error for a status.
func (g *Gateway) call(ctx context.Context, address string, header http.Header, body []byte) (httpreply.Reply, error) {
	method := http.MethodPost
	if len(body) == 0 {
		method = http.MethodGet
	}
	var handshakeFailed atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		TLSHandshakeDone: func(_ tls.ConnectionState, err error) { handshakeFailed.Store(err != nil) },
	})
	r, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return httpreply.Reply{}, fmt.Errorf("%w: the address is not a valid URL", ErrRefused)
	}
	r.Header = header
	proxy, err := g.proxyURL()
	if err != nil {
		return httpreply.Reply{}, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	// The empty TLS server name is filled in from the URL of the gateway or of the proxy.
	tlsConfig := g.tlsConfig("")
	if g.LegacyTLS {
		tlsConfig = g.serverTLSConfig(r.URL.Hostname())
	}
	// The guard refuses addresses on this machine and on its link, unless g.Local is set.
	client := egress.NewClient(egress.Options{
		Guard:          egress.Remote(g.Local),
		Proxy:          http.ProxyURL(proxy),
		TLS:            tlsConfig,
		MaxHeaderBytes: maxResponseBytes,
	})
	// RoundTrip does not follow redirects. A redirect is rejected below by its status code, regardless of its Location.
	resp, err := client.Transport.RoundTrip(r)
	// The handshake may have been with the proxy, if that uses TLS.
	if err != nil && handshakeFailed.Load() && (proxy == nil || proxy.Scheme == "http") {
		err = g.explainHandshake(err, r.URL.Hostname())
	}
	if err != nil {
		return httpreply.Reply{}, g.describeFailure(err)
	}
	defer resp.Body.Close()
	body, err = io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	reply := httpreply.Decode(resp.Header.Get("Content-Type"), body)
	if resp.StatusCode/100 != 2 {
		// A proxy can answer in the gateway's place only if the request is not inside a TLS tunnel.
		return reply, g.statusError(resp.StatusCode, proxy != nil && r.URL.Scheme == "http")
	}
	if err != nil {
		return httpreply.Reply{}, g.describeFailure(err)
	}
	return reply, nil
}

// statusError returns the error for a response that does not have a 2xx status.
func (g *Gateway) statusError(code int, mayBeFromProxy bool) error {
	if mayBeFromProxy && code == http.StatusProxyAuthRequired {
		return g.describeFailure(&egress.ProxyError{Proxy: g.ProxyHost(), Status: code})
	}
	err := fmt.Errorf("the gateway answers %d", code)
	if mayBeFromProxy {
		err = fmt.Errorf("the proxy %s or the gateway answers %d", g.ProxyHost(), code)
	}
	switch {
	// A chat robot rejects messages for a while once its rate limit is exceeded.
	case code == http.StatusTooManyRequests && g.IsRobot():
		return fmt.Errorf("%w: %w", ErrRateLimited, err)
	case isTemporaryStatus(code):
		return err
	}
	return fmt.Errorf("%w: %w", ErrRefused, err)
}

// isTemporaryStatus reports whether a request that failed with an HTTP status is worth repeating.
func isTemporaryStatus(code int) bool {
	return code >= 500 || code == http.StatusTooManyRequests || code == http.StatusRequestTimeout
}

// sign returns the HMAC of text. It uses SHA-256 rather than SM3, because DingTalk requires it and every webhook
// receiver can verify it.
func (g *Gateway) sign(text string) []byte {
	mac := hmac.New(sha256.New, []byte(g.Secret))
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

func (g *Gateway) sendWebhook(ctx context.Context, id string, body []byte) error {
	header := http.Header{"Content-Type": {jsonType}, "Idempotency-Key": {id}}
	if now := strconv.FormatInt(time.Now().Unix(), 10); g.Secret != "" {
		header.Set("X-Fengsui-Timestamp", now)
		header.Set("X-Fengsui-Signature", "sha256="+hex.EncodeToString(g.sign(now+"."+string(body))))
	}
	reply, err := g.call(ctx, g.Address, header, body)
	if err != nil {
		return err
	}
	return reply.Check(g.Expect)
}
