package dnswatch

import (
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"
)

const (
	nameMax  = 255
	labelMax = 63
)

// dynamicDNSDomains are the domains of providers under which anyone can choose a name. Split treats them as suffixes.
// The private part of the public suffix list cannot replace this list: it also has cloud providers, whose harmless
// names would look machine-generated.
var dynamicDNSDomains = []string{
	"3322.org", "chickenkiller.com", "ddns.net", "duckdns.org", "dyndns.org",
	"dynserv.com", "dynu.com", "dynu.net", "f3322.net", "gicp.net", "hopto.org",
	"mooo.com", "myftp.org", "no-ip.biz", "no-ip.info", "no-ip.org",
	"servehttp.com", "sytes.net", "vicp.net", "yi.org", "zapto.org",
}

// nonPublicTLDs are top-level domains under which names cannot be registered.
var nonPublicTLDs = []string{"", "arpa", "corp", "home", "internal", "lan", "local", "localdomain", "localhost"}

// Name is a lower-case domain name, split around its registered label: www, example, com.cn.
type Name struct{ Sub, Label, Suffix string }

// Split parses a domain name. If it is longer than DNS allows, only its end is kept.
func Split(text string) Name {
	text = strings.ToLower(strings.Trim(text[max(0, len(text)-nameMax):], "."))
	suffix, icann := publicsuffix.PublicSuffix(text)
	// Skip the private part of the public suffix list: shorten the suffix until ICANN manages it.
	for !icann && strings.Contains(suffix, ".") {
		_, parent, _ := strings.Cut(suffix, ".")
		suffix, icann = publicsuffix.PublicSuffix(parent)
	}
	n := splitAt(text, suffix)
	if n.Sub != "" && slices.Contains(dynamicDNSDomains, text[len(n.Sub)+1:]) {
		return splitAt(text, text[len(n.Sub)+1:])
	}
	return n
}

func splitAt(text, suffix string) Name {
	if len(suffix) >= len(text) {
		return Name{Label: text}
	}
	rest := text[:len(text)-len(suffix)-1]
	dot := strings.LastIndexByte(rest, '.')
	return Name{Sub: rest[:max(dot, 0)], Label: rest[dot+1:], Suffix: suffix}
}

// Domain returns the registered domain: the label and the suffix.
func (n Name) Domain() string { return strings.TrimSuffix(n.Label+"."+n.Suffix, ".") }

// Public reports whether the name could be registered on the internet.
func (n Name) Public() bool {
	top := n.Suffix[strings.LastIndexByte(n.Suffix, '.')+1:]
	// Digits are trimmed, so "lan2" counts as "lan", and the last number of an IP address counts as "".
	return !slices.Contains(nonPublicTLDs, strings.Trim(top, "0123456789"))
}

// IsScorable reports whether the label's spelling can be scored for how machine-generated it looks. A Chinese name in
// Punycode cannot, for example.
func (n Name) IsScorable() bool {
	return n.Public() && n.Label != "" && len(n.Label) <= labelMax && !strings.HasPrefix(n.Label, "xn--") &&
		strings.Trim(n.Label, "abcdefghijklmnopqrstuvwxyz0123456789-_") == ""
}
