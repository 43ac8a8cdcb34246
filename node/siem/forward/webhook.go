package forward

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/httpreply"
	"fengsui/node/infra/redact"
)

const maxResponseBytes = 1 << 20

// Webhook returns a Transport that posts messages to a URL, one per line. A non-empty token is sent as a bearer token.
// If expect is not empty, only a response that contains it confirms a delivery.
func Webhook(url, token, expect string, tlsConfig *tls.Config) Transport {
	// The client does not follow redirects. A redirect could send events to an unconfigured address, or turn the POST
	// into a GET that succeeds and loses them.
	return &webhook{url: url, token: token, expect: expect, client: egress.NewClient(egress.Options{
		// The argument true allows local addresses too. Only the operator can set the URL, in the configuration file.
		Guard: egress.Remote(true),
		TLS:   tlsConfig, Proxy: http.ProxyFromEnvironment, KeepAlive: true, HTTP2: tlsConfig == nil,
	})}
}

type webhook struct {
	url, token, expect string
	client             *http.Client
}

// Send implements Transport. It returns the undelivered messages, which are all or none. An error wraps ErrRefused if
// the receiver has rejected the messages permanently.
func (w *webhook) Send(ctx context.Context, messages [][]byte) ([][]byte, error) {
	undelivered, err := w.post(ctx, messages)
	if err != nil {
		err = redact.Error(err, append(redact.ListURLSecrets(w.url), w.token)...)
	}
	return undelivered, err
}

func (w *webhook) post(ctx context.Context, messages [][]byte) ([][]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, w.url,
		bytes.NewReader(append(bytes.Join(messages, []byte("\n")), '\n')))
	if err != nil {
		return messages, fmt.Errorf("ask %s: %w", redact.URL(w.url), err)
	}
	r.Header.Set("Content-Type", "application/x-ndjson")
	if w.token != "" {
		r.Header.Set("Authorization", "Bearer "+w.token)
	}
	resp, err := w.client.Do(r)
	if err != nil {
		return messages, fmt.Errorf("post events: %w", err)
	}
	defer resp.Body.Close()
	body, readErr := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	// The server's own reason phrase may repeat a key.
	status := fmt.Sprint(resp.StatusCode, " ", http.StatusText(resp.StatusCode))
	switch resp.StatusCode {
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		return messages, fmt.Errorf("%s answers %s: %w", redact.URL(w.url), status, ErrRefused)
	}
	if resp.StatusCode/100 != 2 {
		return messages, fmt.Errorf("%s answers %s", redact.URL(w.url), status)
	}
	if readErr != nil {
		return messages, fmt.Errorf("post events: %w", readErr)
	}
	// A refusal in the body may be due to a wrong token or a full queue, so the messages wait and are not dropped.
	if err := httpreply.Decode(resp.Header.Get("Content-Type"), body).Check(w.expect); err != nil {
		return messages, fmt.Errorf("post events: %w", err)
	}
	return nil, nil
}

// Close implements Transport.
func (w *webhook) Close() { w.client.CloseIdleConnections() }
