package privacy

import (
	"slices"

	"fengsui/capture/event"
)

// isIndicator reports whether text is a server's name or a file's digest. In stored traffic, an account or a password
// that occurs in one is not encrypted there. Otherwise a trojan could hide its server from searches by logging in as "com".
func isIndicator(n event.Name, text []byte) bool {
	switch n {
	case event.DNSQuestionName, event.URLDomain, event.TLSClientServerName, event.DestinationDomain,
		event.FileHashMD5, event.FileHashSHA1, event.FileHashSHA256, event.FileHashSM3:
		return !slices.ContainsFunc(text, func(c byte) bool { return !isWordByte(c) && c != '.' })
	}
	return false
}

// ListIdentityFields returns a field of each kind whose values are also encrypted where another field repeats them.
func ListIdentityFields() []string {
	return append([]string{event.UserName.String(), event.UserFullName.String()}, RawFields()...)
}
