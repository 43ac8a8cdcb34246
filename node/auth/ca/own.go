package ca

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"software.sslmate.com/src/go-pkcs12"

	"fengsui/gmcrypto/tlcp"
)

// OwnCertificates names the files of the certificates that an organisation supplies itself. There are two kinds: one
// certificate for TLS, and a pair for TLCP, the Chinese counterpart of TLS. For a kind that is omitted, the site's CA
// issues the certificates.
type OwnCertificates struct {
	Certificate, Key                     string // for TLS: two PEM files, or PKCS#12 in Certificate alone
	SigningCertificate, SigningKey       string // for TLCP: PEM
	EncryptionCertificate, EncryptionKey string
	Passphrase                           func() ([]byte, error) // for the PKCS#12 file and the SM2 keys; may be nil
}

func (o OwnCertificates) passphrase() ([]byte, error) {
	if o.Passphrase == nil {
		return nil, nil
	}
	return o.Passphrase()
}

// loadTLS loads the TLS certificate from two PEM files if a key file is named, and otherwise from one PKCS#12 file.
func (o OwnCertificates) loadTLS() (*tls.Certificate, error) {
	load := o.loadPKCS12
	if o.Key != "" {
		load = func() (tls.Certificate, error) { return tls.LoadX509KeyPair(o.Certificate, o.Key) }
	}
	c, err := load()
	if err != nil {
		return nil, fmt.Errorf("read the certificate for browsers %s: %w", o.Certificate, err)
	}
	return &c, nil
}

// loadPKCS12 loads the certificate chain and its key from a PKCS#12 file. It re-encodes them as PEM for
// tls.X509KeyPair, which checks that the key belongs to the certificate.
func (o OwnCertificates) loadPKCS12() (emptyCert tls.Certificate, err error) {
	passphrase, err := o.passphrase()
	if err != nil {
		return emptyCert, err
	}
	file, err := os.ReadFile(o.Certificate)
	if err != nil {
		return emptyCert, err
	}
	key, leaf, issuers, err := pkcs12.DecodeChain(file, string(passphrase))
	if err != nil {
		return emptyCert, fmt.Errorf("%w; its password belongs into console.passphrase_file", err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return emptyCert, err
	}
	chain := toPEM(leaf)
	for _, c := range issuers {
		chain = append(chain, toPEM(c)...)
	}
	return tls.X509KeyPair(chain, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

func toPEM(c *x509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})
}

func (o OwnCertificates) loadTLCP() (*tlcp.Identity, error) {
	passphrase, err := o.passphrase()
	if err != nil {
		return nil, err
	}
	signing, err := tlcp.LoadCredential(o.SigningCertificate, o.SigningKey, passphrase)
	if err != nil {
		return nil, err
	}
	encryption, err := tlcp.LoadCredential(o.EncryptionCertificate, o.EncryptionKey, passphrase)
	if err != nil {
		return nil, err
	}
	if !signing.Certificate.Signs() || !encryption.Certificate.Encrypts() {
		return nil, fmt.Errorf("%s must be certified for signatures and %s for encryption: are they swapped?",
			o.SigningCertificate, o.EncryptionCertificate)
	}
	return &tlcp.Identity{Signing: signing, Encryption: encryption}, nil
}

// reloadRetryInterval is how often unreadable files are retried even if they look unchanged, because their mode or
// passphrase may have been fixed.
const reloadRetryInterval = 10 * time.Second

// watchedFiles caches a value loaded from a set of files, and reloads it when any of them changes.
type watchedFiles[T any] struct {
	files []string
	load  func() (*T, error)

	mu       sync.Mutex
	modTimes []int64 // of each file, at the last load
	loadedAt time.Time
	lastGood *T
	err      error
}

// reload loads the files again if needed. It returns the last value that loaded successfully, and the error of the
// latest load.
func (w *watchedFiles[T]) reload() (*T, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	modTimes := make([]int64, len(w.files))
	for i, name := range w.files {
		if info, err := os.Stat(name); err == nil {
			modTimes[i] = info.ModTime().UnixNano()
		}
	}
	changed := !slices.Equal(modTimes, w.modTimes)
	retryDue := w.err != nil && time.Since(w.loadedAt) > reloadRetryInterval
	if changed || retryDue {
		var fresh *T
		fresh, w.err = w.load()
		if w.err == nil {
			w.lastGood = fresh
		}
		w.modTimes = modTimes
		w.loadedAt = time.Now()
	}
	return w.lastGood, w.err
}

// Check opens the files, and returns why they cannot be used.
func (o OwnCertificates) Check() error {
	var errTLS, errTLCP error
	if o.Certificate != "" {
		_, errTLS = o.loadTLS()
	}
	if o.SigningCertificate != "" {
		_, errTLCP = o.loadTLCP()
	}
	return errors.Join(errTLS, errTLCP)
}
