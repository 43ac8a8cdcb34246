package idp

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"fengsui/node/infra/redact"
)

// LDAP configures how users are looked up in an LDAP directory.
type LDAP struct {
	URL string `json:"url" maxLength:"256" doc:"ldaps://host, or ldap://host with StartTLS"`
	// RootCAs holds the CA certificates, in PEM, against which the server's certificate is verified.
	RootCAs string `json:"root,omitempty" maxLength:"16384" doc:"PEM by which the server is believed; empty: the system's roots"`
	// BindDN and Password are the credentials for searching. If BindDN is empty, the search is anonymous.
	BindDN   string `json:"reader,omitempty" maxLength:"512" doc:"DN of the account that searches; empty: anybody may"`
	Password string `json:"password,omitempty" maxLength:"256" doc:"of that account; never shown again"`
	// Base is the DN under which users are searched.
	Base string `json:"base" maxLength:"512" doc:"DN below which people stand"`
	// Attribute names the LDAP attribute that holds the login name: uid by default, or sAMAccountName in Active
	// Directory.
	Attribute string `json:"attribute,omitempty" maxLength:"64" doc:"holds the name to log in with: uid, or sAMAccountName in Active Directory"`
}

func (l *LDAP) attribute() string { return cmp.Or(l.Attribute, "uid") }

// isLDAPURL reports whether text is an ldap:// or ldaps:// URL with a host and without credentials.
func isLDAPURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	knownScheme := u.Scheme == "ldap" || u.Scheme == "ldaps"
	return knownScheme && u.Hostname() != "" && u.User == nil
}

func (l *LDAP) check() error {
	if !isLDAPURL(l.URL) {
		return fmt.Errorf("ldap.url is %q, want ldaps://host or ldap://host", redact.URL(l.URL))
	}
	if _, err := ldap.ParseDN(l.Base); err != nil || l.Base == "" {
		return fmt.Errorf("ldap.base is %q, want a DN like ou=people,dc=example,dc=cn", l.Base)
	}
	if ldap.EscapeFilter(l.Attribute) != l.Attribute {
		return fmt.Errorf("ldap.attribute is %q, want a name like uid", l.Attribute)
	}
	_, err := newTLSConfig(l.RootCAs)
	return err
}

// Login looks up a user by name, and verifies the password by binding as that user.
func (l *LDAP) Login(ctx context.Context, name, password string) (Person, error) {
	if password == "" { // a server would treat this as an anonymous bind, which succeeds
		return Person{}, ErrDenied
	}
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	conn, err := l.dial(ctx)
	if err != nil {
		return Person{}, fmt.Errorf("reach %s: %w", l.URL, err)
	}
	entry, err := l.find(conn, name)
	if err != nil {
		return Person{}, err
	}
	if err := conn.Bind(entry.DN, password); ldap.IsErrorWithCode(err, ldap.LDAPResultInvalidCredentials) {
		return Person{}, ErrDenied
	} else if err != nil {
		return Person{}, fmt.Errorf("try a password at %s: %w", l.URL, redact.Error(err, password))
	}
	attributeValue := entry.GetEqualFoldAttributeValue
	return Person{
		// Subject identifies the user. The entry's UUID or GUID is preferred, because the DN changes when the entry is
		// renamed.
		Subject: cmp.Or(attributeValue("entryUUID"), hex.EncodeToString([]byte(attributeValue("objectGUID"))),
			strings.ToLower(entry.DN)),
		Name:     attributeValue(l.attribute()),
		FullName: cmp.Or(attributeValue("displayName"), attributeValue("cn")),
		Unit:     cmp.Or(attributeValue("department"), attributeValue("ou")),
		Groups:   entry.GetEqualFoldAttributeValues("memberOf"),
	}, nil
}

// dial returns a connection that is closed when ctx ends.
func (l *LDAP) dial(ctx context.Context) (*ldap.Conn, error) {
	u, urlErr := url.Parse(l.URL)
	tlsConfig, rootErr := newTLSConfig(l.RootCAs)
	if err := errors.Join(urlErr, rootErr); err != nil {
		return nil, err
	}
	tlsConfig.ServerName = u.Hostname()
	conn, err := ldap.DialURL(l.URL, ldap.DialWithDialer(&net.Dialer{Timeout: loginTimeout}),
		ldap.DialWithTLSConfig(tlsConfig))
	if err != nil {
		return nil, err
	}
	conn.SetTimeout(loginTimeout)
	context.AfterFunc(ctx, func() { _ = conn.Close() }) // the error is ignored, because no written data can be lost
	// Only a loopback server without configured root certificates is used without TLS.
	if u.Scheme == "ldap" && (l.RootCAs != "" || !isLoopback(u.Hostname())) {
		err = conn.StartTLS(tlsConfig)
	}
	return conn, err
}

// find returns the user's entry, or ErrDenied unless exactly one entry has that name.
func (l *LDAP) find(conn *ldap.Conn, name string) (*ldap.Entry, error) {
	if l.BindDN != "" {
		if err := conn.Bind(l.BindDN, l.Password); err != nil {
			return nil, fmt.Errorf("log in at %s as %s: %w", l.URL, l.BindDN, redact.Error(err, l.Password))
		}
	}
	// A limit of two entries is enough to detect an ambiguous name.
	found, err := conn.Search(&ldap.SearchRequest{
		BaseDN:           l.Base,
		Scope:            ldap.ScopeWholeSubtree,
		SizeLimit:        2,
		EnforceSizeLimit: true,
		Filter:           "(" + l.attribute() + "=" + ldap.EscapeFilter(name) + ")",
		Attributes: []string{
			l.attribute(), "entryUUID", "objectGUID", "displayName", "cn", "department", "ou", "memberOf",
		},
	})
	if err != nil {
		return nil, fmt.Errorf("search %s at %s: %w", l.Base, l.URL, err)
	}
	// Require the exact name. Servers accept many spellings of one name, and each spelling would otherwise get its own
	// count of failed logins.
	if len(found.Entries) != 1 || !sameName(found.Entries[0].GetEqualFoldAttributeValue(l.attribute()), name) {
		return nil, ErrDenied
	}
	return found.Entries[0], nil
}

// sameName compares names in the same way as account names are compared. Unicode case folding would be too lax: it
// equates ſ with s.
func sameName(a, b string) bool {
	a = strings.ToLower(a)
	b = strings.ToLower(b)
	return a == b
}

// SameGroup reports whether two names denote the same group. Distinguished names may differ in case, spaces and
// escapes.
func SameGroup(a, b string) bool {
	if strings.EqualFold(a, b) {
		return true
	}
	x, err := ldap.ParseDN(a)
	if err != nil || len(x.RDNs) == 0 {
		return false
	}
	y, err := ldap.ParseDN(b)
	return err == nil && x.EqualFold(y)
}
