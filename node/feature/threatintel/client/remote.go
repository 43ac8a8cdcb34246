package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"golang.org/x/net/http/httpguts"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/redact"
)

// Endpoint is a server and its credentials.
//
// If User is set, Secret is the password. Otherwise, if Header is set, Secret is sent in the HTTP header of that name.
// Otherwise Secret is a bearer token.
//
// Roots holds PEM certificates that are trusted instead of the system's roots. Local permits a server on the node's own
// machine.
type Endpoint struct {
	URL    string `json:"url,omitempty" maxLength:"2000"`
	User   string `json:"user,omitempty" maxLength:"200"`
	Header string `json:"header,omitempty" maxLength:"100" doc:"that carries the secret"`
	Secret string `json:"secret,omitempty" maxLength:"4000" doc:"never shown again"`
	Roots  string `json:"roots,omitempty" maxLength:"65536" doc:"PEM, instead of the system's"`
	Proxy  string `json:"proxy,omitempty" maxLength:"2000"`
	Local  bool   `json:"local,omitempty" doc:"it may be the node's own machine"`
}

// These errors are returned by Get.
var (
	ErrOffline  = errors.New("cannot be reached")
	ErrNotFound = errors.New("answers 404 Not Found")
)

// Check validates the endpoint.
func (e Endpoint) Check() error {
	switch {
	case origin(e.URL) == "":
		return errors.New("the URL does not begin with http:// or https:// and a host")
	case e.Proxy != "" && origin(e.Proxy) == "":
		return errors.New("the proxy does not begin with http:// or https:// and a host")
	case e.Header != "" && !httpguts.ValidHeaderFieldName(e.Header), !httpguts.ValidHeaderFieldValue(e.Secret):
		return errors.New("the header or the secret has characters that HTTP does not allow")
	case e.Roots != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(e.Roots)):
		return errors.New("the roots hold no certificate in PEM")
	}
	return nil
}

// origin returns the scheme, host and port of an HTTP or HTTPS URL, or "" for any other address.
func origin(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" {
		return ""
	}
	if u.Scheme != "http" && u.Scheme != "https" {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// Redacted returns a copy that is safe to display. URLs are reduced to their origin, because providers put keys in
// paths as well as in queries.
func (e Endpoint) Redacted() Endpoint {
	return Endpoint{URL: origin(e.URL), Proxy: origin(e.Proxy), Local: e.Local}
}

// ListSecrets returns the texts that no error about the endpoint may repeat.
func (e Endpoint) ListSecrets() []string {
	secrets := append(redact.ListURLSecrets(e.URL), redact.ListURLSecrets(e.Proxy)...)
	if e.Secret != "" {
		secrets = append(secrets, e.Secret, e.User+":"+e.Secret)
	}
	return secrets
}

// Client is one session with an endpoint. It is not safe for concurrent use.
type Client struct {
	endpoint                    Endpoint
	http                        *http.Client
	began                       time.Time
	budgetBytes, remainingBytes int64
}

// Open starts a session that reads at most budget bytes.
func (e Endpoint) Open(budget int64) *Client {
	o := egress.Options{
		// The guard allows connections to this node's own machine only if Local is set.
		Guard:            egress.Remote(e.Local),
		TLS:              &tls.Config{MinVersion: tls.VersionTLS12},
		Redirect:         e.redirect,
		KeepAlive:        true,
		DialTimeout:      10 * time.Second,
		HandshakeTimeout: 10 * time.Second,
		HeaderTimeout:    time.Minute,
	}
	if e.Roots != "" {
		o.TLS.RootCAs = x509.NewCertPool()
		o.TLS.RootCAs.AppendCertsFromPEM([]byte(e.Roots))
	}
	if e.Proxy != "" {
		o.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(e.Proxy) }
	}
	return &Client{
		endpoint:       e,
		began:          time.Now(),
		budgetBytes:    budget,
		remainingBytes: budget,
		http:           egress.NewClient(o),
	}
}

func (e Endpoint) redirect(r *http.Request, previous []*http.Request) error {
	const maxRedirects = 5
	leavesHTTPS := previous[0].URL.Scheme == "https" && r.URL.Scheme != "https"
	if len(previous) > maxRedirects || leavesHTTPS {
		return errors.New("it redirects too often, or away from HTTPS")
	}
	// Do not pass credentials to another origin.
	if origin(r.URL.String()) != origin(e.URL) {
		r.Header = http.Header{"Accept": r.Header["Accept"]}
	}
	return nil
}

// Close ends the session.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// HalfSpent reports whether half of the byte budget or half of the time until ctx's deadline is used up. A caller that
// can resume later should then stop.
func (c *Client) HalfSpent(ctx context.Context) bool {
	end, limited := ctx.Deadline()
	halfTimeSpent := limited && time.Until(end) < time.Since(c.began)
	return c.remainingBytes < c.budgetBytes/2 || halfTimeSpent
}

// Get fetches a URL and returns the complete response body.
func (c *Client) Get(ctx context.Context, address, accept string) ([]byte, http.Header, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, nil, errors.New("the URL is malformed")
	}
	r.Header.Set("User-Agent", "fengsui")
	if accept != "" {
		r.Header.Set("Accept", accept)
	}
	switch {
	case c.endpoint.User != "":
		r.SetBasicAuth(c.endpoint.User, c.endpoint.Secret)
	case c.endpoint.Header != "":
		r.Header.Set(c.endpoint.Header, c.endpoint.Secret)
	case c.endpoint.Secret != "":
		r.Header.Set("Authorization", "Bearer "+c.endpoint.Secret)
	}
	response, err := c.http.Do(r)
	if err != nil {
		// Unwrap the url.Error, because its text quotes the URL, which may contain a key.
		err = redact.Error(errors.Unwrap(err), append(redact.ListURLSecrets(address), c.endpoint.ListSecrets()...)...)
		return nil, nil, fmt.Errorf("%s %w: %w", r.URL.Host, ErrOffline, err)
	}
	defer func() { _ = response.Body.Close() }() // nothing was written, so the error does not matter
	if response.StatusCode == http.StatusNotFound {
		return nil, nil, fmt.Errorf("%s %w", r.URL.Host, ErrNotFound)
	} else if response.StatusCode != http.StatusOK {
		return nil, nil, fmt.Errorf("%s answers %d %s", r.URL.Host, response.StatusCode,
			http.StatusText(response.StatusCode))
	}
	// Read one byte more than the budget allows, to detect a body that exceeds it.
	body, err := io.ReadAll(io.LimitReader(response.Body, c.remainingBytes+1))
	c.remainingBytes -= int64(len(body))
	if c.remainingBytes < 0 {
		return nil, nil, fmt.Errorf("%s sends more than %d MiB", r.URL.Host, c.budgetBytes>>20)
	} else if err != nil {
		return nil, nil, fmt.Errorf("%s %w to the end: %w", r.URL.Host, ErrOffline, err)
	}
	return body, response.Header, nil
}
