package upstream

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/tlcp"
	"fengsui/node/infra/egress"
	"fengsui/node/infra/redact"
	"fengsui/node/storage/docstore"
)

const (
	pathPrefix       = "/api/v1/platform"
	dialTimeout      = 15 * time.Second
	callTimeout      = 2 * time.Minute
	maxResponseBytes = 64 << 20 // fits the largest policy
	maxProblemBytes  = 64 << 10
	// maxClockLead is how far this node's clock may be ahead of the platform's. Beyond that, a refusal says nothing
	// about the data, because the platform refuses times in its future.
	maxClockLead = 5 * time.Minute
)

// Errors that the platform's responses wrap. After any other error, the outcome of a call is unknown.
var (
	errRejected = errors.New("the platform has rejected it")
	errConflict = errors.New("the platform reports a conflict")
	errNotFound = errors.New("the platform does not know it")
)

// client calls the platform above. secret is the token, or the invitation during registration.
type client struct {
	base   string
	secret string
	http   *http.Client
}

// newClient returns a client for a platform's address. An SM2 certificate in roots selects TLCP, and empty roots select
// those of the system.
func newClient(address, roots, secret string) (*client, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" ||
		u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return nil, docstore.Invalidf("write the platform's address as https://HOST:PORT")
	}
	// Only the node's operator sets the address, so it may be on this machine.
	dialer := egress.Dialer{Guard: egress.Remote(true), Timeout: dialTimeout}
	tlsConfig := &tls.Config{MinVersion: tls.VersionTLS13}
	c := &client{
		base:   strings.TrimSuffix(strings.TrimRight(u.String(), "/"), pathPrefix) + pathPrefix,
		secret: secret,
		http: egress.NewClient(egress.Options{
			Guard: dialer.Guard, TLS: tlsConfig, KeepAlive: true,
			Timeout: callTimeout, DialTimeout: dialTimeout, HandshakeTimeout: dialTimeout,
		}),
	}
	sm2Roots, err := tlcp.ParsePEM([]byte(roots))
	if transport, ok := c.http.Transport.(*http.Transport); ok && err == nil {
		transport.DialTLSContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			conn, err := dialer.DialContext(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			return tlcp.Client(ctx, conn, tlcp.ClientConfig{Roots: sm2Roots, ServerName: u.Hostname()})
		}
	} else if roots != "" {
		tlsConfig.RootCAs = x509.NewCertPool()
		if !tlsConfig.RootCAs.AppendCertsFromPEM([]byte(roots)) {
			return nil, docstore.Invalidf("the root is not a PEM certificate")
		}
	}
	return c, nil
}

func (c *client) close() { c.http.CloseIdleConnections() }

func (c *client) get(ctx context.Context, path string, out any) error {
	return c.call(ctx, http.MethodGet, path, nil, out)
}

// post sends in as JSON. If out is nil, the response's body is ignored.
func (c *client) post(ctx context.Context, path string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	return c.call(ctx, http.MethodPost, path, body, out)
}

func (c *client) call(ctx context.Context, method, path string, body []byte, out any) error {
	request, err := http.NewRequestWithContext(ctx, method, c.base+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	if path != registerPath {
		request.Header.Set("Authorization", "Bearer "+c.secret)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return redact.Error(err, c.secret)
	}
	defer func() { _ = response.Body.Close() }() // the body is only read
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("%s %s: %w", method, request.URL.Path, c.readProblem(response))
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err == nil && out != nil {
		err = json.Unmarshal(text, out)
	}
	if err != nil {
		return fmt.Errorf("the response to %s does not follow the interface: %w", request.URL.Path, err)
	}
	return nil
}

// missingMember is the error for a response that is JSON, but not the one that the interface specifies. A gateway that
// answers every call with 200 must not make data count as delivered.
func missingMember(path, member string) error {
	return fmt.Errorf("the response to %s lacks the member %s", pathPrefix+path, member)
}

// readProblem converts an unsuccessful response. Only a problem with the interface's own code is final: the status
// alone may come from a gateway.
func (c *client) readProblem(response *http.Response) error {
	var problem struct{ Code, Detail string }
	// A body that is no problem leaves the code empty.
	_ = json.NewDecoder(io.LimitReader(response.Body, maxProblemBytes)).Decode(&problem)
	detail := wire.Clip(redact.Values(problem.Detail, c.secret))
	err := fmt.Errorf("HTTP %d", response.StatusCode)
	if detail != "" {
		err = fmt.Errorf("%w: %s", err, detail)
	}
	switch {
	case response.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("the platform does not accept the token or invitation; ask it for a new invitation: %w", err)
	case response.StatusCode/100 != 4:
		return err
	case slices.Contains([]string{"bad_request", "too_large"}, problem.Code):
		platformTime, dateErr := http.ParseTime(response.Header.Get("Date"))
		if dateErr == nil && time.Since(platformTime) > maxClockLead {
			return fmt.Errorf("this node's clock is ahead of the platform's: %w", err)
		}
		return fmt.Errorf("%w: %w", errRejected, err)
	case problem.Code == "conflict":
		return fmt.Errorf("%w: %w", errConflict, err)
	case problem.Code == "not_found":
		return fmt.Errorf("%w: %w", errNotFound, err)
	}
	return err
}

// registration is what the platform knows of this site.
type registration struct {
	Site    string  `json:"site"`
	Batches *uint64 `json:"batches"`
}

func (c *client) readRegistration(ctx context.Context) (r registration, err error) {
	err = c.get(ctx, "", &r)
	if err == nil && r.Batches == nil {
		err = missingMember("", "batches")
	}
	return r, err
}
