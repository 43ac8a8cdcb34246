package gateway

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"fengsui/node/infra/egress"
)

const (
	jsonType         = "application/json"
	maxResponseBytes = 64 << 10
)

// call sends a POST with body, or a GET if body is empty, and returns the response body.
func (g *Gateway) call(ctx context.Context, address string, header http.Header, body []byte) ([]byte, error) {
	method := http.MethodPost
	if len(body) == 0 {
		method = http.MethodGet
	}
	r, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("%w: the address is not a valid URL", ErrRefused)
	}
	r.Header = header
	// The guard refuses addresses on this machine and on its link, unless g.Local is set. The empty TLS server name is
	// filled in from the URL.
	client := egress.NewClient(egress.Options{
		Guard:          egress.Remote(g.Local),
		TLS:            g.tlsConfig(""),
		MaxHeaderBytes: maxResponseBytes,
	})
	// RoundTrip does not follow redirects. A redirect is rejected below by its status code, regardless of its Location.
	resp, err := client.Transport.RoundTrip(r)
	if err != nil {
		return nil, sanitizeError(err)
	}
	defer resp.Body.Close()
	// A robot is a WeCom or DingTalk group chat bot, which rejects messages for a while once its rate limit is
	// exceeded. The second case covers temporary failures, which therefore do not wrap ErrRefused.
	switch code := resp.StatusCode; {
	case code == http.StatusTooManyRequests && g.IsRobot():
		return nil, fmt.Errorf("%w: the gateway answers %d", ErrRateLimited, code)
	case code >= 500 || code == http.StatusTooManyRequests || code == http.StatusRequestTimeout:
		return nil, fmt.Errorf("the gateway answers %d", code)
	case code/100 != 2:
		return nil, fmt.Errorf("%w: the gateway answers %d", ErrRefused, code)
	}
	body, err = io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	if err != nil {
		return nil, sanitizeError(err)
	}
	return body, nil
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
	_, err := g.call(ctx, g.Address, header, body)
	return err
}
