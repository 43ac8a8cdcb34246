package mailsign

import (
	"net/netip"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

// These patterns are read-only.
var (
	commentOrQuotation = lazyregexp.New(`"(?:[^"\\]|\\.)*"|\([^()]*\)`)
	bracketedAddress   = lazyregexp.New(`[\[(](?:ipv6:)?([0-9a-f.:]+)[\])]`)
	// withoutLogin matches the protocols of RFC 3848 that do not end in "A", for authenticated.
	withoutLogin = lazyregexp.New(`\bwith e?smtps?\b`)
)

func isPublicAddress(text string) bool {
	address, err := netip.ParseAddr(text)
	return err == nil && address.IsGlobalUnicast() && !address.IsPrivate()
}

// findEntryHop returns the newest Received field that names a public address, and its index among those fields. With
// this hop the mail entered the site, so the sender wrote everything below it. The index is -1 if there is none.
func (m *mail) findEntryHop() (hop string, index int) {
	for i, received := range m.headerValues("received") {
		for _, match := range bracketedAddress.FindAllStringSubmatch(received, -1) {
			if isPublicAddress(match[1]) {
				return received, i
			}
		}
	}
	return "", -1
}

func (m *mail) isInSMTP() bool { return m.event.Find(event.SMTPMailFrom) != nil }

// isDeliveredWithoutLogin reports whether the mail was handed over as another server does it.
func (m *mail) isDeliveredWithoutLogin() bool {
	if m.isInSMTP() {
		return m.event.Find(event.UserName) == nil || m.content.IsLoginRefused
	}
	hop, _ := m.findEntryHop()
	isSaved := m.event.Find(event.SourceIP) == nil
	return isSaved && withoutLogin.MatchString(hop)
}

// findOwnResults returns the Authentication-Results fields (RFC 8601) that the recipient's own servers wrote.
func (m *mail) findOwnResults() (own []string) {
	hasHops := m.header("received") != ""
	// A mail that is just arriving has passed none of the site's servers, whatever its header says.
	if m.isInSMTP() && (!hasHops || isPublicAddress(m.event.Text(event.SourceIP))) {
		return nil
	}
	_, hopsLeft := m.findEntryHop()
	results := m.headerValues("authentication-results")
	for _, name := range m.content.FieldNames {
		switch {
		case name == "received" && hopsLeft <= 0:
			return own
		case name == "received":
			hopsLeft--
		case name == "authentication-results" && len(results) > 0:
			server, _, _ := strings.Cut(results[0], ";")
			server, _, _ = strings.Cut(server, " ")
			if isUnderAny(server, m.ownDomains) || hasHops && isUnderAny(server, providerDomains) {
				own = append(own, results[0])
			}
			results = results[1:]
		}
	}
	return own
}

// isSenderVerified reports whether the recipient's own server has found that the mail is from the domain in From.
func (m *mail) isSenderVerified() bool {
	for _, field := range m.findOwnResults() {
		// Comments and quotations repeat text that the sender chose.
		results := strings.Split(commentOrQuotation.ReplaceAllString(field, ""), ";")
		if slices.ContainsFunc(results, m.isPassForSender) {
			return true
		}
	}
	return false
}

// isPassForSender reads a result such as "dkim=pass header.d=example.com". Anybody passes for a domain of their own.
func (m *mail) isPassForSender(result string) bool {
	outcome, properties, _ := strings.Cut(strings.TrimSpace(result), " ")
	var property, domain string
	switch outcome {
	case "dmarc=pass":
		property, domain = "header.from=", m.sender
	case "spf=pass":
		property, domain = "smtp.mailfrom=", m.envelope
	case "dkim=pass":
		property = "header.d="
	default:
		return false
	}
	for word := range strings.FieldsSeq(properties) {
		if value, ok := strings.CutPrefix(word, property); ok {
			domain = value[strings.LastIndexByte(value, '@')+1:]
			break
		}
	}
	return domain != "" && registeredDomain(domain) == registeredDomain(m.sender)
}

// hasFailedAuthentication believes a failure from any server, because no sender gains by making one up.
func (m *mail) hasFailedAuthentication() bool {
	results := m.header("authentication-results")
	hasFailed := splitWords("dmarc=fail|spf=fail").occurIn(results) || strings.HasPrefix(m.header("received-spf"), "fail")
	return hasFailed && !m.isVerified
}
