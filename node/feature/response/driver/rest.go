package driver

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/node/infra/cloudsign"
	"fengsui/node/infra/egress"
)

// restTransport controls a device, such as a firewall, through its HTTP API. The device's profile describes each
// operation as a series of steps, and each step is one HTTP request. Redirects are not followed, so that secrets go
// only to the device.
type restTransport struct {
	device *Device
	client *http.Client
}

func newREST(d *Device) restTransport {
	tlsConfig := &tls.Config{MinVersion: tls.VersionTLS12}
	if d.Fingerprint != "" { // appliances use self-signed certificates, so pin the fingerprint instead
		tlsConfig.InsecureSkipVerify = true
		tlsConfig.VerifyConnection = func(s tls.ConnectionState) error {
			return d.checkFingerprint(fingerprint(s.PeerCertificates[0]))
		}
	}
	jar, _ := cookiejar.New(nil) // never fails
	// The guard egress.Service refuses connections to link-local and unspecified addresses.
	return restTransport{
		d,
		egress.NewClient(egress.Options{
			Guard:            egress.Service,
			TLS:              tlsConfig,
			Jar:              jar,
			HandshakeTimeout: stepTimeout,
			KeepAlive:        true,
		}),
	}
}

func fingerprint(c *x509.Certificate) string {
	sum := sha256.Sum256(c.Raw)
	return "SHA256:" + base64.RawStdEncoding.EncodeToString(sum[:])
}

func (r restTransport) close() { r.client.CloseIdleConnections() }

// send performs the request of one step, and returns the response body. s.Send has the form "METHOD /path".
func (r restTransport) send(ctx context.Context, s Step) (string, error) {
	// Leave at least minCloudCallInterval between two calls to a cloud's API.
	if r.device.Profile.cloud() != "" {
		if !task.Sleep(ctx, time.Until(r.device.lastCloudCall.Add(minCloudCallInterval))) {
			return "", ctx.Err()
		}
		r.device.lastCloudCall = time.Now()
	}
	method, path, _ := strings.Cut(s.Send, " ")
	request, err := http.NewRequestWithContext(ctx, method, r.baseURL(s)+"/"+strings.TrimPrefix(path, "/"),
		strings.NewReader(s.Body))
	if err != nil {
		return "", fmt.Errorf("%w: the step is not a method followed by a path", ErrRefused)
	}
	if s.Body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	for name, value := range s.Headers {
		request.Header.Set(name, value)
	}
	r.sign(request, []byte(s.Body), s.service)
	response, err := r.client.Do(request)
	if err != nil {
		return "", r.sanitizeError(err)
	}
	defer func() { _ = response.Body.Close() }()
	// Read one byte more than the limit, so that the caller can detect an oversized response.
	body, err := io.ReadAll(io.LimitReader(response.Body, answerBytesMax+1))
	return string(body), cmp.Or(r.device.Profile.statusError(response.StatusCode, body), err)
}

// baseURL returns the base URL for a step, which is normally the device's address. Tencent Cloud has one host name for
// each service, and the profile's Signing field names the default service as "tencent/SERVICE". If the step addresses
// another service, that service's name replaces the default one in the host name.
func (r restTransport) baseURL(s Step) string {
	address := strings.TrimSuffix(r.device.Address, "/")
	if _, profileService, _ := strings.Cut(r.device.Profile.Signing, "/"); s.service != "" {
		return strings.Replace(address, "://"+profileService+".", "://"+s.service+".", 1)
	}
	return address
}

// sanitizeError removes the URL from an error. For an untrusted certificate, it returns an error that shows the
// certificate's fingerprint, so that the user can add it to the device's settings.
func (r restTransport) sanitizeError(err error) error {
	if verifyErr, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		// Certificates are verified only if no fingerprint is pinned, so checkFingerprint always fails here.
		return r.device.checkFingerprint(fingerprint(verifyErr.UnverifiedCertificates[0]))
	}
	if urlErr, ok := errors.AsType[*url.Error](err); ok { // its URL may hold a secret
		return urlErr.Err
	}
	return err
}

// sign authenticates a request with the scheme that the profile names. otherService, if set, replaces the profile's
// Tencent Cloud service.
func (r restTransport) sign(request *http.Request, body []byte, otherService string) {
	key := cloudsign.Key{ID: r.device.User, Secret: r.device.Secret}
	switch scheme, service, _ := strings.Cut(r.device.Profile.Signing, "/"); scheme {
	case "basic":
		request.SetBasicAuth(key.ID, key.Secret)
	case "alibaba":
		cloudsign.Alibaba(request, body, key, time.Now())
	case "huawei":
		cloudsign.Huawei(request, body, key, time.Now())
	case "tencent":
		cloudsign.Tencent(request, body, key, cmp.Or(otherService, service), time.Now())
	}
}
