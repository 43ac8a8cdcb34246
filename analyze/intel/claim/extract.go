package claim

import (
	"bytes"
	"crypto/md5" //nolint:gosec // indicators come as MD5; nothing is secured by it
	"crypto/sha256"
	"fmt"
	"strings"

	"golang.org/x/net/publicsuffix"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
	"fengsui/gmcrypto"
	"fengsui/internal/lazyregexp"
)

const mentionsMax = 1000

var mention = lazyregexp.New(`(?i)h(tt|xx)ps?://[\w.:/?=&%~+-]+|([a-z0-9-]+\.)+[a-z0-9-]+(:\d+)?`)

// Extract derives claims (statements that a value is malicious) from a malware sample. It returns claims for the
// sample's digests, and for the URLs, addresses and host names that the sample mentions. A sample also mentions
// harmless values, so the mentioned values get a confidence below Medium. They raise no alert until another source
// agrees. Each claim names its sample.
func Extract(name string, sample []byte, losses *document.Losses) (all []Claim) {
	sum := sha256.Sum256(sample)
	// A Profile holds the attributes that the claims share. The type Other is malware of no particular kind.
	p := Profile{
		Name:        threat.Truncate(name),
		Type:        Other,
		Confidence:  95,
		Description: fmt.Sprintf("from the sample %.100q, SHA-256 %x", name, sum),
	}
	digest := func(kind string, sum any) Claim {
		return newClaim(threat.Observable{Kind: kind, Value: fmt.Sprintf("%x", sum)}, p)
	}
	all = []Claim{digest("md5", md5.Sum(sample)), digest("sha256", sum), digest("sm3", gmcrypto.SM3(sample))} //nolint:gosec // see above
	p.Confidence = Medium - 5
	seen := map[threat.Observable]bool{}
	// Undo the "defanged" notation, such as evil[.]com.
	refanged := bytes.ReplaceAll(sample, []byte("[.]"), []byte("."))
	isSeparator := func(r rune) bool { return r <= ' ' || r > '~' } // anything but visible ASCII
	for word := range bytes.FieldsFuncSeq(appendUTF16Strings(refanged), isSeparator) {
		if len(word) < len("a.b.c.d") || !bytes.Contains(word, []byte(".")) {
			continue
		}
		for _, text := range mention.FindAll(word, mentionsMax) {
			observable, ok := threat.ParseObservable("", string(text))
			if !ok || seen[observable] {
				continue
			}
			isDomain := strings.HasPrefix(observable.Kind, threat.Domain) // with or without a port
			if isDomain && !looksLikeHost(observable.Host()) {
				continue
			}
			if len(seen) == mentionsMax {
				losses.Add("sample", fmt.Sprintf("only the first %d values in it are taken", mentionsMax), name)
				return all
			}
			seen[observable] = true
			all = append(all, newClaim(observable, p))
		}
	}
	return all
}

// utf16String matches visible ASCII characters in UTF-16LE. It needs seven, the length of the shortest IPv4 address.
var utf16String = lazyregexp.New(`(?:[!-~]\x00){7,}`)

// appendUTF16Strings appends, as ASCII, the strings that Windows programs store in UTF-16.
func appendUTF16Strings(sample []byte) []byte {
	for _, text := range utf16String.FindAll(sample, -1) {
		sample = append(append(sample, ' '), bytes.ReplaceAll(text, []byte{0}, nil)...)
	}
	return sample
}

// looksLikeHost distinguishes a host name such as evil.com from file names such as kernel32.dll and install.sh.
func looksLikeHost(name string) bool {
	top := name[strings.LastIndexByte(name, '.')+1:]
	_, delegated := publicsuffix.PublicSuffix(top)
	// These top-level domains are also common file extensions.
	const fileExtensions = " sh so py pl rs md zip java "
	return delegated && !strings.Contains(fileExtensions, " "+top+" ")
}
