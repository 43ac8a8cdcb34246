package idp

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"time"
)

// loginTimeout is how long a directory has for one login.
const loginTimeout = 10 * time.Second

// ErrDenied says that the directory has answered, and does not vouch for the person.
var ErrDenied = errors.New("the directory does not know this name and password")

// Person is somebody as a directory knows them.
type Person struct {
	Subject string // tells them from an earlier or later holder of the name
	Name    string
	Full    string
	Unit    string
	Groups  []string
}

// Directories are those that a site believes.
type Directories struct {
	LDAP *LDAP `json:"ldap,omitempty"`
	OIDC *OIDC `json:"oidc,omitempty"`
}

// Check says what is wrong with the settings. Nobody is asked.
func (d Directories) Check() error {
	var errs []error
	if d.LDAP != nil {
		errs = append(errs, d.LDAP.check())
	}
	if d.OIDC != nil {
		errs = append(errs, d.OIDC.check())
	}
	return errors.Join(errs...)
}

// Public returns the settings without their secrets.
func (d Directories) Public() Directories {
	if d.LDAP != nil {
		d.LDAP = new(*d.LDAP)
		d.LDAP.Password = ""
	}
	if d.OIDC != nil {
		d.OIDC = new(*d.OIDC)
		d.OIDC.Secret = ""
	}
	return d
}

// KeepSecrets fills in those that were left out, unless they would now go to another server than the one they were given for.
func (d Directories) KeepSecrets(old Directories) {
	if current, previous := d.LDAP, old.LDAP; current != nil && previous != nil && current.Password == "" && current.URL == previous.URL && current.Root == previous.Root {
		current.Password = previous.Password
	}
	if current, previous := d.OIDC, old.OIDC; current != nil && previous != nil && current.Secret == "" && current.Issuer == previous.Issuer && current.Root == previous.Root {
		current.Secret = previous.Secret
	}
}

// newTLSConfig believes the certificates of a PEM text, or without one those of the system.
func newTLSConfig(root string) (*tls.Config, error) {
	c := &tls.Config{MinVersion: tls.VersionTLS12}
	if root != "" {
		if c.RootCAs = x509.NewCertPool(); !c.RootCAs.AppendCertsFromPEM([]byte(root)) {
			return nil, errors.New("root holds no certificate in PEM")
		}
	}
	return c, nil
}

func isLoopback(host string) bool { return net.ParseIP(host).IsLoopback() }
