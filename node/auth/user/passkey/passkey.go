package passkey

import (
	"encoding/json"
	"fmt"
	"net"
	"net/url"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"
)

// maxStoredKeyBytes limits the size of a stored key. A 4096-bit RSA key with the longest credential id fits.
const maxStoredKeyBytes = 4 << 10

// Owner is the user who registers a passkey or logs in with one.
type Owner struct {
	Site   string // display name of the site, shown by authenticators
	Origin string // origin of the page, such as https://soc.example.gov.cn
	Handle []byte // opaque WebAuthn user handle, without personal data
	Name   string
	Keys   map[string][]byte // results of FinishRegistration, by the caller's key id
}

// storedKey is the stored form of a passkey.
type storedKey struct {
	Origin     string              `json:"origin"`
	Credential webauthn.Credential `json:"credential"`
}

// Ceremony is a registration or login that is waiting for the authenticator's response.
type Ceremony struct {
	Options json.RawMessage // for navigator.credentials

	relyingParty *webauthn.WebAuthn
	user         webauthnUser
	ids          map[string]string // the caller's key id, by credential id
	session      *webauthn.SessionData
}

// webauthnUser adapts an Owner to webauthn.User.
type webauthnUser struct {
	Owner
	credentials webauthn.Credentials
}

// WebAuthnID implements webauthn.User.
func (u webauthnUser) WebAuthnID() []byte { return u.Handle }

// WebAuthnName implements webauthn.User.
func (u webauthnUser) WebAuthnName() string { return u.Name }

// WebAuthnDisplayName implements webauthn.User.
func (u webauthnUser) WebAuthnDisplayName() string { return u.Name }

// WebAuthnCredentials implements webauthn.User.
func (u webauthnUser) WebAuthnCredentials() []webauthn.Credential { return u.credentials }

func newCeremony(o Owner) (*Ceremony, error) {
	u, err := url.Parse(o.Origin)
	if err != nil || u.Hostname() == "" || net.ParseIP(u.Hostname()) != nil {
		return nil, fmt.Errorf("passkeys need the console to be opened by a host name, not as %q", o.Origin)
	}
	c := &Ceremony{user: webauthnUser{Owner: o}, ids: map[string]string{}}
	c.relyingParty, err = webauthn.New(&webauthn.Config{
		RPID:          u.Hostname(),
		RPDisplayName: o.Site,
		RPOrigins:     []string{o.Origin},
	})
	if err != nil {
		return nil, fmt.Errorf("passkeys at %q: %w", o.Origin, err)
	}
	for id, raw := range o.Keys {
		var k storedKey
		if err := json.Unmarshal(raw, &k); err != nil {
			return nil, fmt.Errorf("read passkey %s: %w", id, err)
		}
		if k.Origin == o.Origin {
			c.user.credentials = append(c.user.credentials, k.Credential)
			c.ids[string(k.Credential.ID)] = id
		}
	}
	return c, nil
}

// BeginRegistration starts the registration of a new key. It excludes authenticators that already hold one of the
// owner's keys.
func BeginRegistration(o Owner) (*Ceremony, error) {
	c, err := newCeremony(o)
	if err != nil {
		return nil, err
	}
	options, session, err := c.relyingParty.BeginRegistration(c.user,
		webauthn.WithExclusions(c.user.credentials.CredentialDescriptors()))
	if err != nil {
		return nil, fmt.Errorf("ask for a new passkey: %w", err)
	}
	c.session = session
	c.Options, err = json.Marshal(options.Response)
	return c, err
}

// FinishRegistration verifies the response to BeginRegistration. It returns the key to store and the authenticator's
// signature counter.
func (c *Ceremony) FinishRegistration(response []byte) (stored []byte, count uint32, err error) {
	parsed, err := protocol.ParseCredentialCreationResponseBytes(response)
	if err != nil {
		return nil, 0, fmt.Errorf("read the device's answer: %w", err)
	}
	credential, err := c.relyingParty.CreateCredential(c.user, *c.session, parsed)
	if err != nil {
		return nil, 0, fmt.Errorf("check the new passkey: %w", err)
	}
	credential.Attestation = webauthn.CredentialAttestation{} // attestation is not used
	stored, err = json.Marshal(storedKey{Origin: c.user.Origin, Credential: *credential})
	if len(stored) > maxStoredKeyBytes {
		return nil, 0, fmt.Errorf("the passkey has %d bytes, at most %d are kept", len(stored), maxStoredKeyBytes)
	}
	return stored, credential.Authenticator.SignCount, err
}

// BeginLogin starts a login, which requests a signature by one of the owner's keys.
func BeginLogin(o Owner) (*Ceremony, error) {
	c, err := newCeremony(o)
	if err != nil {
		return nil, err
	}
	if len(c.ids) == 0 {
		return nil, fmt.Errorf("no passkey was bound at %s: open the console at the address where it was bound",
			o.Origin)
	}
	options, session, err := c.relyingParty.BeginLogin(c.user)
	if err != nil {
		return nil, fmt.Errorf("ask for a passkey: %w", err)
	}
	c.session = session
	c.Options, err = json.Marshal(options.Response)
	return c, err
}

// FinishLogin verifies the response to BeginLogin. It returns the id of the key that signed and the authenticator's
// signature counter.
func (c *Ceremony) FinishLogin(response []byte) (id string, count uint32, err error) {
	parsed, err := protocol.ParseCredentialRequestResponseBytes(response)
	if err != nil {
		return "", 0, fmt.Errorf("read the device's answer: %w", err)
	}
	used, err := c.relyingParty.ValidateLogin(c.user, *c.session, parsed)
	if err != nil {
		return "", 0, fmt.Errorf("check the passkey: %w", err)
	}
	return c.ids[string(used.ID)], parsed.Response.AuthenticatorData.Counter, nil
}
