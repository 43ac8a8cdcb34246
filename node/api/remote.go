package api

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/tlcp"
)

// Remote describes how to reach a node over the network, on its console port. The connection uses TLS or its Chinese
// counterpart TLCP, whose certificates have SM2 keys.
type Remote struct {
	URL        string           // https://host:port
	Roots      []byte           // PEM. An SM2 root selects TLCP, any other TLS 1.3; nil: the system roots
	Token      string           // authenticates the caller
	Credential *tlcp.Credential // SM2 client certificate, an alternative to Token
}

const (
	dialTimeout       = 15 * time.Second
	retriesMax        = 4
	initialRetryDelay = 250 * time.Millisecond // doubles each time
)

// NewRemoteClient returns a client that retries a request when the connection breaks or the site is electing a leader.
// Nothing is dialled before the first call.
func NewRemoteClient(r Remote) (*Client, error) {
	u, err := url.Parse(r.URL)
	// The address must name a host, and may contain neither credentials nor a path.
	if err != nil || u.Hostname() == "" || u.User != nil || strings.Trim(u.Path, "/") != "" {
		return nil, Problemf(CodeBadRequest, "write https://host:port", "this is not the address of a node")
	}
	// Plain HTTP is allowed only to a loopback address.
	if u.Scheme != "https" && (u.Scheme != "http" || !net.ParseIP(u.Hostname()).IsLoopback()) {
		return nil, Problemf(CodeBadRequest, "write https://", "requests to %s would be sent in cleartext", r.URL)
	}
	dial, err := r.dialer(u.Hostname())
	if err != nil {
		return nil, err
	}
	return &Client{base: u.Scheme + "://" + u.Host, token: r.Token, http: &http.Client{
		Transport:     &http.Transport{DialTLSContext: dial, DisableCompression: true, IdleConnTimeout: idleTimeout},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

// dialer returns the function that opens a secure connection to host. It uses TLCP if r.Roots holds SM2 certificates,
// and TLS 1.3 otherwise.
func (r Remote) dialer(host string) (func(ctx context.Context, network, addr string) (net.Conn, error), error) {
	tcp := &net.Dialer{Timeout: dialTimeout}
	if roots, err := tlcp.ParsePEM(r.Roots); err == nil {
		return func(ctx context.Context, network, addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			raw, err := tcp.DialContext(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			return tlcp.Client(ctx, raw, tlcp.ClientConfig{Roots: roots, ServerName: host, Credential: r.Credential})
		}, nil
	}
	if r.Credential != nil {
		return nil, Problemf(CodeBadRequest, "give as root what `fengsui site root --sm2` prints at the node",
			"an SM2 certificate is presented over TLCP, which requires an SM2 root")
	}
	cfg := &tls.Config{MinVersion: tls.VersionTLS13}
	if r.Roots != nil {
		cfg.RootCAs = x509.NewCertPool()
		if !cfg.RootCAs.AppendCertsFromPEM(r.Roots) {
			return nil, Problemf(CodeBadRequest, rootHint, "the root is not a PEM certificate")
		}
	}
	return (&tls.Dialer{NetDialer: tcp, Config: cfg}).DialContext, nil
}

const rootHint = "give as root what `fengsui site root` prints at the node, and call the node by an address of its machine or one of console.names"

// unreachableRemote converts a transport error into a problem, and distinguishes an untrusted certificate from a failed
// connection.
func (c *Client) unreachableRemote(err error) *Problem {
	if inner, ok := errors.AsType[*url.Error](err); ok {
		err = inner.Err // drop the URL from the message
	}
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted ||
		errors.Is(err, tlcp.ErrUntrusted) {
		return Problemf(CodeUntrusted, rootHint, "call %s: %v", c.base, err)
	}
	return Problemf(CodeInterrupted, "is the node running, and is this machine among its console.clients?",
		"call %s: %v", c.base, err)
}

// waitForRetry reports whether a request to a remote node should be retried after a transient failure. If so, it first
// waits for the back-off delay.
func (c *Client) waitForRetry(ctx context.Context, retries int, backoff *task.Backoff, err error) bool {
	code := CodeOf(err)
	// Calls on the local socket are never retried. A remote call is retried up to retriesMax times, and only if the
	// connection broke, the site has no quorum or the node is busy.
	if c.socket != "" || retries == retriesMax || code != CodeInterrupted && code != CodeNoQuorum && code != CodeBusy {
		return false
	}
	return backoff.Wait(ctx)
}
