package fetch

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/idna"

	"fengsui/node/infra/egress"
)

// Limits of a response.
const (
	BodyMax      = 4 << 20
	redirectsMax = 10
)

// UserAgent is the default User-Agent header. It imitates a browser, because a compromised website may serve clean
// pages to bots.
const UserAgent = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36"

// These errors report a website that responds, but exceeds a limit.
var (
	ErrTooLarge  = errors.New("the page is larger than 4 MiB")
	ErrRedirects = errors.New("too many redirects")
	ErrTimeout   = errors.New("the answer did not end in time")
)

// Client makes requests for the monitoring of one website. The embedded Network supplies the node's resolver, timeout
// and trusted roots.
type Client struct {
	*Network
	Website *url.URL
	// Inside means that the website is registered as being in an internal network, so that it may have a private
	// address.
	Inside    bool
	Addresses []netip.Addr // addresses of the website's name; empty: use DNS

	BodyMax int // overrides the default BodyMax if not 0
}

// Request is an HTTP request. The default method is GET.
type Request struct {
	Method string
	URL    *url.URL
	Header http.Header
	Body   []byte
	// MaxTLS is the highest TLS version to offer, or 0 for the default.
	MaxTLS uint16
}

// Phases holds the time spent in each phase of a request, summed over all redirects.
type Phases struct {
	DNS      time.Duration `json:"dns_ns"`
	Connect  time.Duration `json:"connect_ns"`
	TLS      time.Duration `json:"tls_ns"`
	Wait     time.Duration `json:"wait_ns"`
	Transfer time.Duration `json:"transfer_ns"`
}

// Total returns the sum of all phases.
func (p Phases) Total() time.Duration { return p.DNS + p.Connect + p.TLS + p.Wait + p.Transfer }

// Certificate describes a server's TLS certificate.
type Certificate struct {
	Issuer        string    `json:"issuer"`
	Until         time.Time `json:"until"`
	InvalidReason string    `json:"fault,omitempty" doc:"why browsers refuse it"`
}

// Answer is the result of a request. If Err is set, it holds the part that was received.
type Answer struct {
	URL         *url.URL // the last URL requested
	Status      int
	Header      http.Header
	Body        []byte
	Address     netip.AddrPort // of the first server
	Certificate *Certificate   // of the first server that had one
	Phases      Phases
	Err         error
}

// OK reports whether a complete response with a 2xx status was received.
func (a *Answer) OK() bool { return a.Err == nil && a.Status/100 == 2 }

// ParseURL parses and validates an HTTP or HTTPS URL entered by a user.
func ParseURL(s string) (*url.URL, error) {
	u, err := url.Parse(s)
	const urlBytesMax = 2000
	isWebURL := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isWebURL || len(s) > urlBytesMax || u.Hostname() == "" || u.User != nil {
		return nil, fmt.Errorf(
			"%.80q is not a page URL: write it as https://www.example.gov.cn/, without a password", s)
	}
	if name, err := idna.Lookup.ToASCII(u.Hostname()); err == nil {
		u.Host = strings.Replace(u.Host, u.Hostname(), name, 1)
	}
	return u, nil
}

func (c Client) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, cmp.Or(c.Timeout, 20*time.Second), ErrTimeout)
}

// Get requests u and follows redirects, keeping the cookies that they set.
func (c Client) Get(ctx context.Context, u *url.URL, header http.Header) *Answer {
	ctx, cancel := c.withTimeout(ctx)
	defer cancel()
	jar, _ := cookiejar.New(nil) // never fails
	a := &Answer{}
	for range redirectsMax {
		c.roundTrip(ctx, Request{URL: u, Header: header}, jar, a)
		if a.Err != nil || a.Status/100 != 3 || a.Header.Get("Location") == "" {
			return a
		}
		u, a.Err = u.Parse(a.Header.Get("Location"))
		if a.Err != nil {
			return a
		}
	}
	a.Err = ErrRedirects
	return a
}

// Do makes one request, without following redirects.
func (c Client) Do(ctx context.Context, r Request) *Answer {
	ctx, cancel := c.withTimeout(ctx)
	defer cancel()
	a := &Answer{}
	c.roundTrip(ctx, r, nil, a)
	return a
}

// roundTrip makes one request and stores its response in a. It replaces the response of an earlier redirect, but adds
// to a.Phases.
func (c Client) roundTrip(ctx context.Context, r Request, jar http.CookieJar, a *Answer) {
	a.URL = r.URL
	a.Status = 0
	a.Header = nil
	a.Body = nil
	conn, err := c.connect(ctx, r, a)
	if err == nil {
		defer conn.Close()
		err = exchange(ctx, conn, r, jar, cmp.Or(c.BodyMax, BodyMax), a)
	}
	a.Err = err
	if err != nil && ctx.Err() != nil {
		a.Err = context.Cause(ctx)
	}
}

// startTimer returns a function that adds the elapsed time to phase.
func startTimer(phase *time.Duration) func() {
	began := time.Now()
	return func() { *phase += time.Since(began) }
}

func (c Client) connect(ctx context.Context, r Request, a *Answer) (conn net.Conn, err error) {
	defaultPort, known := map[string]string{"http": "80", "https": "443"}[r.URL.Scheme]
	if !known {
		return nil, fmt.Errorf("%.20q is not a web protocol", r.URL.Scheme)
	}
	host := r.URL.Hostname()
	port := cmp.Or(r.URL.Port(), defaultPort)
	// The request goes to the monitored website itself if both host and port match.
	websitePort := cmp.Or(c.Website.Port(), defaultPort)
	isMonitoredWebsite := strings.EqualFold(host, c.Website.Hostname()) && port == websitePort
	addresses := c.Addresses
	if !isMonitoredWebsite || len(addresses) == 0 {
		done := startTimer(&a.Phases.DNS)
		addresses, err = c.Resolve(ctx, "", host)
		done()
		if err != nil {
			return nil, err
		}
	}
	conn, err = c.dial(ctx, addresses, port, isMonitoredWebsite, a)
	if err != nil || r.URL.Scheme == "http" {
		return conn, err
	}
	defer startTimer(&a.Phases.TLS)()
	config := &tls.Config{
		ServerName: host,
		// The certificate is verified separately below, so that the page is read even if it is invalid.
		InsecureSkipVerify: true,
		MinVersion:         tls.VersionTLS10,
		MaxVersion:         r.MaxTLS,
	}
	// Offer the insecure ciphers too, because a server with old ciphers must not be reported as down.
	for _, suite := range slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites()) {
		config.CipherSuites = append(config.CipherSuites, suite.ID)
	}
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("TLS handshake: %w", err)
	}
	if a.Certificate == nil {
		a.Certificate = c.verifyCertificate(host, secure.ConnectionState().PeerCertificates)
	}
	return secure, nil
}

// dial tries the addresses in turn, and returns the first one's error when none answers. Its guard refuses addresses
// that are not public, unless they belong to the monitored website and are explicitly allowed.
func (c Client) dial(
	ctx context.Context, addresses []netip.Addr, port string, isMonitoredWebsite bool, a *Answer,
) (_ net.Conn, firstErr error) {
	defer startTimer(&a.Phases.Connect)()
	dialer := egress.Dialer{
		Guard:   func(to netip.Addr) error { return c.checkAddress(to, isMonitoredWebsite, c.Inside) },
		Timeout: 6 * time.Second,
	}
	for _, address := range addresses {
		to, err := netip.ParseAddrPort(net.JoinHostPort(address.String(), port))
		// Check the guard before dialling, so that a refused address is reported as refused and not as a failed dial.
		if err = cmp.Or(err, dialer.Guard.Check(address)); err != nil {
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		conn, err := dialer.DialContext(ctx, "tcp", to.String())
		if err == nil {
			a.Address = cmp.Or(a.Address, to)
			return conn, nil
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return nil, cmp.Or(firstErr, errors.New("the name has no address"))
}

func (c Client) verifyCertificate(host string, chain []*x509.Certificate) *Certificate {
	intermediates := x509.NewCertPool()
	for _, cert := range chain[1:] {
		intermediates.AddCert(cert)
	}
	out := &Certificate{
		Issuer: fmt.Sprintf("%.100s", cmp.Or(chain[0].Issuer.CommonName, chain[0].Issuer.String())),
		Until:  chain[0].NotAfter,
	}
	_, err := chain[0].Verify(x509.VerifyOptions{DNSName: host, Roots: c.Roots, Intermediates: intermediates})
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok {
		// Omit the error's details, which include the current time, so that the message is the same on every check of
		// the website.
		err = x509.CertificateInvalidError{Reason: invalid.Reason}
	}
	if err != nil {
		out.InvalidReason = fmt.Sprintf("%.200s", strings.TrimRight(strings.TrimPrefix(err.Error(), "x509: "), ": "))
	}
	return out
}

// exchange sends one HTTP request over conn, and stores the response in a. It cannot open any other connection, so it
// cannot bypass the address guard in dial.
func exchange(ctx context.Context, conn net.Conn, r Request, jar http.CookieJar, maxBodyBytes int, a *Answer) error {
	request, err := http.NewRequestWithContext(ctx, r.Method, r.URL.String(), bytes.NewReader(r.Body))
	if err != nil {
		return err
	}
	request.Header = http.Header{
		"User-Agent":      {UserAgent},
		"Accept":          {"text/html,application/xhtml+xml,*/*;q=0.8"},
		"Accept-Language": {"zh-CN,zh;q=0.9"},
	}
	maps.Copy(request.Header, r.Header)
	// Without an Accept-Encoding header from the caller, the transport decompresses the body itself. maxBodyBytes then
	// applies to the decompressed size.
	request.Header.Del("Accept-Encoding")
	done := startTimer(&a.Phases.Wait)
	const maxHeaderBytes = 64 << 10
	response, err := egress.OverConn(conn, jar, maxHeaderBytes).Do(request)
	done()
	if err != nil {
		return errors.Unwrap(err) // drop the url.Error wrapper, because the caller knows the URL
	}
	defer response.Body.Close()
	defer startTimer(&a.Phases.Transfer)()
	a.Status = response.StatusCode
	a.Header = response.Header
	a.Body, err = io.ReadAll(io.LimitReader(response.Body, int64(maxBodyBytes)+1))
	if len(a.Body) > maxBodyBytes {
		return ErrTooLarge
	}
	return err
}
