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

// dynamicDNSDomains are providers under whose domains anybody picks a name. The private part of the public suffix list is no substitute: it also has the clouds, whose
// harmless names are all generated.
var dynamicDNSDomains = []string{
	"3322.org", "chickenkiller.com", "ddns.net", "duckdns.org", "dyndns.org", "dynserv.com", "dynu.com", "dynu.net", "f3322.net", "gicp.net", "hopto.org",
	"mooo.com", "myftp.org", "no-ip.biz", "no-ip.info", "no-ip.org", "servehttp.com", "sytes.net", "vicp.net", "yi.org", "zapto.org",
}

// nonPublicTLDs are endings under which nobody buys a name.
var nonPublicTLDs = []string{"", "arpa", "corp", "home", "internal", "lan", "local", "localdomain", "localhost"}

// Name is a domain name in small letters, cut round the label that somebody registered: www, example, com.cn.
type Name struct{ Sub, Label, Suffix string }

// Split takes a name apart. Of one that is longer than DNS allows it keeps the end.
func Split(text string) Name {
	text = strings.ToLower(strings.Trim(text[max(0, len(text)-nameMax):], "."))
	suffix, icann := publicsuffix.PublicSuffix(text)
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

// Domain is the name as it was registered.
func (n Name) Domain() string { return strings.TrimSuffix(n.Label+"."+n.Suffix, ".") }

// Public tells that the name can belong to somebody on the internet.
func (n Name) Public() bool {
	top := n.Suffix[strings.LastIndexByte(n.Suffix, '.')+1:]
	return !slices.Contains(nonPublicTLDs, strings.Trim(top, "0123456789"))
}

// Spelt tells that the letters of the label say something about it. Those of a Chinese name in Punycode do not.
func (n Name) Spelt() bool {
	return n.Public() && n.Label != "" && len(n.Label) <= labelMax && !strings.HasPrefix(n.Label, "xn--") &&
		strings.Trim(n.Label, "abcdefghijklmnopqrstuvwxyz0123456789-_") == ""
}
