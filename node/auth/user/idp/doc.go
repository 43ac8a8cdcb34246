// Package idp authenticates users with an external identity provider: an LDAP server (OpenLDAP, Active Directory) by
// name and password, or an OpenID provider through the browser.
//
// It returns the user's identity and groups. Package user handles authorization and the second factor. Nothing is sent
// without TLS, except on loopback.
package idp
