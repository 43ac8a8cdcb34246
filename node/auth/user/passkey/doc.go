// Package passkey implements the two WebAuthn ceremonies: registration, in which an authenticator creates a key, and
// authentication, in which it signs with that key.
//
// A key is bound to the origin at which it was registered, and responses from any other origin are refused. This
// protects against phishing with a copied login page.
//
// The package stores nothing. The caller must store the keys, use each ceremony only once, and check that an
// authenticator's signature counter only increases.
package passkey
