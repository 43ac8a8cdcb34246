package ca

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/tlcp"
	"fengsui/node/infra/clockguard"
)

var errNoRoot = errors.New("the site has no root for browsers yet")

// rootKeyAAD is the additional authenticated data with which the key of the root certificate is encrypted in the
// ledger, the site's replicated store.
const rootKeyAAD = "fengsui browser root v1"

// Config configures an Authority.
type Config struct {
	Ledger *ledger.Handle
	Sealer *gmcrypto.Sealer
	Site   string   // display name
	Names  []string // host names and addresses besides those of this machine

	// WaitApplied waits until this node has applied all committed ledger commands. It is nil if no wait is needed.
	WaitApplied func(ctx context.Context)

	// Own names the files of certificates that the operator supplies. If set, they are used instead of certificates
	// issued by the site.
	Own OwnCertificates
	// Clock detects jumps of the system clock. It may be nil.
	Clock *clockguard.Guard
}

// Authority provides the certificates that a node presents to browsers and log senders.
type Authority struct {
	cfg     Config
	ownTLS  watchedFiles[tls.Certificate]
	ownTLCP watchedFiles[tlcp.Identity]

	mu   sync.Mutex
	leaf *tls.Certificate

	// sm2 caches the identity for TLCP, the Chinese national counterpart of TLS.
	sm2 struct {
		sync.Mutex
		identity    *tlcp.Identity
		generatedAt time.Time
	}
}

// New returns the authority of a site.
func New(cfg Config) *Authority {
	own := cfg.Own
	return &Authority{
		cfg:    cfg,
		ownTLS: watchedFiles[tls.Certificate]{files: []string{own.Certificate, own.Key}, load: own.loadTLS},
		ownTLCP: watchedFiles[tlcp.Identity]{
			files: []string{own.SigningCertificate, own.SigningKey, own.EncryptionCertificate, own.EncryptionKey},
			load:  own.loadTLCP,
		},
	}
}

// TLS returns a server configuration that always uses the current certificate.
func (a *Authority) TLS() (*tls.Config, error) {
	if _, err := a.certificate(time.Now()); err != nil {
		return nil, err
	}
	return a.LazyTLS(), nil
}

// LazyTLS is like TLS, for a server that opens before the ledger is writable. The certificate is issued at the first
// handshake.
func (a *Authority) LazyTLS() *tls.Config {
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return a.certificate(time.Now()) },
	}
}

// Expires returns the expiry time of the current certificate.
func (a *Authority) Expires() (time.Time, error) {
	c, err := a.certificate(time.Now())
	if err != nil {
		return time.Time{}, err
	}
	return c.Leaf.NotAfter, nil
}

// Root returns the site's root certificate, which users install once, as PEM.
func (a *Authority) Root() ([]byte, error) {
	rootCert, _, err := a.parsedRoot(time.Now())
	if err != nil {
		return nil, err
	}
	return toPEM(rootCert), nil
}

// certificate returns the current TLS certificate, issuing a new one if needed.
func (a *Authority) certificate(now time.Time) (*tls.Certificate, error) {
	// While the organisation's files are broken, the site's own certificate keeps the node reachable. Health names them.
	if a.cfg.Own.Certificate != "" {
		if own, _ := a.ownTLS.reload(); own != nil {
			return own, nil
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.leaf != nil {
		// Keep the certificate until only a third of its validity is left.
		cert := a.leaf.Leaf
		renewAt := cert.NotAfter.Add(-leafValidity / 3)
		if !now.Before(cert.NotBefore) && now.Before(renewAt) {
			return a.leaf, nil
		}
	}
	rootCert, key, err := a.parsedRoot(now)
	if err != nil {
		return nil, err
	}
	a.leaf, err = a.issueLeaf(rootCert, key, now)
	return a.leaf, err
}

// parsedRoot returns the site's P-256 root certificate and its key.
func (a *Authority) parsedRoot(now time.Time) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	der, keyDER, err := a.ensureRoot(KindRoot, rootKeyAAD, now, a.generateRoot)
	if err != nil {
		return nil, nil, err
	}
	rootCert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, nil, err
	}
	key, err := x509.ParseECPrivateKey(keyDER)
	return rootCert, key, err
}

func (a *Authority) generateRoot(now time.Time) (der, keyDER []byte, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	// The suffix "CA" makes the root's name differ from that of its leaves, because OpenSSL treats a leaf that has its
	// issuer's name as self-signed.
	t := certTemplate("烽燧 "+a.cfg.Site+" CA", now, rootValidity)
	t.IsCA = true
	t.BasicConstraintsValid = true
	t.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	der, err = x509.CreateCertificate(rand.Reader, t, t, key.Public(), key)
	if err != nil {
		return nil, nil, err
	}
	keyDER, err = x509.MarshalECPrivateKey(key)
	return der, keyDER, err
}

// rootGenerator creates a root certificate and its key.
type rootGenerator func(now time.Time) (der, key []byte, err error)

// ensureRoot returns the site's root certificate and its key. kind selects the P-256 root or the SM2 root, and aad is
// the additional authenticated data that the key is encrypted with. ensureRoot generates a root if there is none or the
// stored one expires soon.
func (a *Authority) ensureRoot(
	kind uint16, aad string, now time.Time, generate rootGenerator,
) (der, key []byte, err error) {
	if !a.cfg.Clock.Trusted() {
		// The system clock appears to be wrong, so use the guard's time, which ignores a jump ahead. Such a jump must
		// not replace the root that users have installed. Nor must it create a root whose validity begins in the
		// future.
		now = a.cfg.Clock.Now()
	}
	stored, err := a.storedRoot(kind)
	expiresSoon := err == nil && !stored.isFresh(now)
	if errors.Is(err, errNoRoot) || expiresSoon {
		// If there is an old root (stored is not nil), a failed replacement is ignored, because the old root remains
		// valid for a while.
		if err := a.replaceRoot(kind, aad, now, generate); err != nil && stored == nil {
			return nil, nil, err
		}
		stored, err = a.storedRoot(kind)
	}
	if err != nil {
		return nil, nil, err
	}
	key, err = a.cfg.Sealer.Open(nil, stored.Key, []byte(aad))
	if err != nil {
		return nil, nil, fmt.Errorf("decrypt the key of the site's root for browsers: %w", err)
	}
	return stored.Certificate, key, nil
}

// rootCommitTimeout limits the wait for a new root to be committed.
const rootCommitTimeout = 10 * time.Second

func (a *Authority) replaceRoot(kind uint16, aad string, now time.Time, generate rootGenerator) error {
	der, key, err := generate(now)
	if err != nil {
		return fmt.Errorf("generate a root certificate for browsers: %w", err)
	}
	generated := root{Certificate: der, Key: a.cfg.Sealer.Seal(nil, key, []byte(aad))}
	ctx, cancel := context.WithTimeout(context.Background(), rootCommitTimeout)
	defer cancel()
	if _, err = a.cfg.Ledger.ProposeJSON(ctx, kind, generated); err != nil {
		return fmt.Errorf("save a root certificate for browsers: %w", err)
	}
	if a.cfg.WaitApplied != nil {
		a.cfg.WaitApplied(ctx)
	}
	return nil
}

func certTemplate(name string, now time.Time, validity time.Duration) *x509.Certificate {
	const serialBits = 127
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), serialBits))
	if err != nil {
		panic("authority: no random numbers: " + err.Error())
	}
	return &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    now.Add(-time.Hour),
		NotAfter:     now.Add(validity),
	}
}

// issueLeaf generates a key for this node and certifies it for all the node's names and addresses.
func (a *Authority) issueLeaf(
	rootCert *x509.Certificate, rootKey *ecdsa.PrivateKey, now time.Time,
) (*tls.Certificate, error) {
	leafKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key for browsers: %w", err)
	}
	t := certTemplate("烽燧 "+a.cfg.Site, now, leafValidity)
	t.KeyUsage = x509.KeyUsageDigitalSignature
	t.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	t.DNSNames, t.IPAddresses = hostNamesAndAddrs(a.cfg.Names)
	der, err := x509.CreateCertificate(rand.Reader, t, rootCert, leafKey.Public(), rootKey)
	if err != nil {
		return nil, fmt.Errorf("make a certificate for browsers: %w", err)
	}
	leaf, err := x509.ParseCertificate(der)
	return &tls.Certificate{Certificate: [][]byte{der, rootCert.Raw}, PrivateKey: leafKey, Leaf: leaf}, err
}

// hostNamesAndAddrs returns the names and addresses under which this machine is reached, including those in extra.
func hostNamesAndAddrs(extra []string) (names []string, addrs []net.IP) {
	names = []string{"localhost"}
	if host, err := os.Hostname(); err == nil && host != "localhost" {
		names = append(names, host)
	}
	for _, n := range extra {
		if ip := net.ParseIP(n); ip != nil {
			addrs = append(addrs, ip)
		} else if !slices.Contains(names, n) {
			names = append(names, n)
		}
	}
	interfaceAddrs, err := net.InterfaceAddrs()
	if err != nil {
		interfaceAddrs = []net.Addr{&net.IPNet{IP: net.IPv4(127, 0, 0, 1)}}
	}
	for _, a := range interfaceAddrs {
		if n, ok := a.(*net.IPNet); ok {
			addrs = append(addrs, n.IP)
		}
	}
	return names, addrs
}
