// Package guidance explains third-party rules, such as ET Open: the meaning of their class, the recommended response,
// and links to their references.
package guidance

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/internal/bilingual"
)

// Text is one text in Chinese and English.
type Text bilingual.Text

// Guidance is a generic explanation of a rule, which needs no knowledge of the specific rule.
type Guidance struct {
	Class      Text        `json:"class,omitzero" doc:"the kind of rule that meaning and advice are about"`
	Meaning    Text        `json:"meaning,omitzero"`
	Advice     Text        `json:"advice,omitzero"`
	References []Reference `json:"references"`
}

// OfSignature explains a signature from its message and the description of its classtype. The references come from the
// rule text, which may be "".
func OfSignature(msg, class, text string) Guidance {
	t := topicOf(msg, class)
	return Guidance{Class: t.name, Meaning: t.meaning, Advice: t.advice, References: signatureReferences(msg, text)}
}

// OfSigma returns the references of a Sigma rule, which has no class.
func OfSigma(title, text string) Guidance { return Guidance{References: sigmaReferences(title, text)} }

// topicOf chooses the explanation for a rule, by its classtype or by its category, such as EXPLOIT in "ET EXPLOIT". It
// prefers the classtype, unless that is a broad one that vendors give to rules of every kind.
func topicOf(msg, class string) *topic {
	prefix, _ := SplitTitle(msg)
	_, category, _ := strings.Cut(prefix, " ")
	return cmp.Or(byClass[class], byCategory[category], byBroadClass[class], &unclassified)
}

// SplitTitle splits a vendor's prefix, such as "ET EXPLOIT" or Snort's "SERVER-WEBAPP", from a message.
func SplitTitle(msg string) (prefix, name string) {
	first, rest, _ := strings.Cut(msg, " ")
	switch family, _, dashed := strings.Cut(first, "-"); {
	case first == "ET" || first == "ETPRO" || first == "GPL":
		if category, name, _ := strings.Cut(rest, " "); isUpperCaseWord(category) && name != "" {
			return msg[:len(first)+1+len(category)], name
		}
	case dashed && snortFamilies[family] && isUpperCaseWord(first) && rest != "":
		return first, rest
	}
	return "", msg
}

// subjectCategories are the vendors' categories that are also the first word of the title itself, as in
// "ET JA3 Hash - …" or "ET DNS Query to …". The console has the same list.
var subjectCategories = strings.Fields("DNS FTP ICMP IMAP JA3 NETBIOS P2P POP3 RPC SMTP SNMP SQL TELNET TFTP VOIP")

// ShortTitle returns a message as the console's list shows it: without the vendor's prefix, except for a category that
// the rest needs to make sense.
func ShortTitle(msg string) string {
	prefix, name := SplitTitle(msg)
	_, category, _ := strings.Cut(prefix, " ")
	if slices.Contains(subjectCategories, category) {
		return category + " " + name
	}
	return name
}

var snortFamilies = map[string]bool{
	"APP":       true,
	"BROWSER":   true,
	"EXPLOIT":   true,
	"FILE":      true,
	"INDICATOR": true,
	"MALWARE":   true,
	"OS":        true,
	"POLICY":    true,
	"PROTOCOL":  true,
	"PUA":       true,
	"SERVER":    true,
}

func isUpperCaseWord(s string) bool {
	return s != "" &&
		!strings.ContainsFunc(s, func(c rune) bool {
			return (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '_' && c != '-'
		})
}

// Specificity scores how informative a message is: higher if it names a vulnerability, lower if it is informational or
// tentative.
func Specificity(msg string) (n int) {
	prefix, name := SplitTitle(msg)
	if strings.Contains(name, "CVE-") {
		n += 2
	}
	if _, category, _ := strings.Cut(prefix, " "); category == "INFO" || category == "HUNTING" || category == "POLICY" {
		n -= 4
	}
	if strings.Contains(name, "Possible") || strings.Contains(name, "Generic") || strings.Contains(name, "Suspicious") {
		n--
	}
	return n
}
