package webpage

import (
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// Kind is the type of compromise that a Sign indicates.
type Kind string

// Values of Kind.
const (
	Defaced    Kind = "defaced"
	HiddenLink Kind = "hidden-link"
	Injected   Kind = "script"
	Mining     Kind = "mining"
	Trojan     Kind = "trojan"
	Leak       Kind = "leak"
)

// Weight is how suspicious a sign is on a page that has no baseline, that is, no known-good version to compare with.
type Weight int

// Values of Weight, in order of increasing suspicion. Odd is unusual but may be legitimate, and Sure is certain
// evidence of compromise.
const (
	Common Weight = iota // also found on legitimate pages, so it matters only when it is new
	Odd
	Sure
)

// Sign is one indication that a page is compromised. Why and WhyZH give the reason in English and Chinese. Subject is
// the domain, words or code concerned. It comes from the page, and so is untrusted.
type Sign struct {
	Kind    Kind   `json:"kind"`
	Weight  Weight `json:"weight" doc:"0: matters only when it is new, 1: odd, 2: sure"`
	Why     string `json:"why"`
	WhyZH   string `json:"why_zh"`
	Subject string `json:"subject,omitempty" doc:"the domain, words or code that it is about: foreign text"`
}

// NewSign returns a Sign. subject is untrusted text, so it is truncated and made valid UTF-8.
func NewSign(kind Kind, weight Weight, reason, reasonZH, subject string) Sign {
	return Sign{
		Kind:    kind,
		Weight:  weight,
		Why:     reason,
		WhyZH:   reasonZH,
		Subject: Clip(strings.ToValidUTF8(subject, "")),
	}
}

// Key returns a key that identifies the sign across checks of a page.
func (s Sign) Key() string { return string(s.Kind) + " " + s.Subject }

const coverReason = "something lies over the whole page"

// Signs returns the signs that p shows without comparison to a baseline. home is the URL of its website. The lexicon
// supplies the suspicious phrases, the patterns of harmful scripts, and the trusted domains.
func (l Lexicon) Signs(home *url.URL, p *Page) []Sign {
	signs := l.signsInText(p)
	for _, ref := range p.Refs {
		if s, ok := l.signInRef(home, ref); ok {
			signs = append(signs, s)
		}
	}
	for _, code := range p.Code {
		signs = append(signs, l.signsInCode(home, unescapeMarkup(normalizeCode(code)))...)
	}
	// Covers are elements that cover the whole window. Their digits are removed, so that a clock or a counter does not
	// yield a new sign at every check.
	for _, cover := range p.Covers {
		signs = append(signs, NewSign(Defaced, Common, coverReason, "整个页面被覆盖", withoutDigits(cover)))
	}
	return signs
}

func (l Lexicon) signsInText(p *Page) (signs []Sign) {
	const maxSloganBytes = 200 // a line of this length or more with only one intruder's phrase is ordinary prose
	for _, section := range []struct {
		lines        []string
		kind         Kind
		minSpamWords int // minimum number of spam words
		why, whyZH   string
	}{
		{
			lines: append([]string{p.Title}, p.Meta...), kind: Defaced, minSpamWords: 1,
			why: "title or keywords carry spam", whyZH: "标题或关键词被植入违规内容",
		},
		{lines: p.Lines, kind: Defaced, minSpamWords: 2, why: "the text carries spam", whyZH: "正文被植入违规内容"},
		{lines: p.Unseen, kind: HiddenLink, minSpamWords: 1, why: "hidden text carries spam", whyZH: "隐藏文字含违规内容"},
	} {
		for _, line := range section.lines {
			folded := normalizeText(line)
			// Boasts are phrases that intruders leave on a page.
			boasts := l.countMatches(folded, l.Boasts)
			isSlogan := boasts == 1 && len(line) < maxSloganBytes
			if boasts > 1 || isSlogan {
				signs = append(signs, NewSign(Defaced, Sure, "an intruder has left a message", "出现入侵者留言", line))
			} else if l.countMatches(folded, l.Spam) >= section.minSpamWords {
				signs = append(signs, NewSign(section.kind, Sure, section.why, section.whyZH, line))
			}
		}
	}
	return signs
}

// signInRef returns the sign of compromise that a reference shows, if any. Apart from harmful scripts and automatic
// downloads, only references to other owners' domains count. r.Hidden names the method by which the reference is
// hidden, and is empty if it is visible.
func (l Lexicon) signInRef(home *url.URL, r Ref) (Sign, bool) {
	host := r.URL.Host
	if r.Use == Script {
		if signs := l.signsInCode(home, strings.ToLower(host+r.URL.Path)); len(signs) > 0 {
			return signs[0], true
		}
	}
	switch {
	case IsProgram(r.URL.Path) && (r.Use == Frame || r.Use == Redirect):
		return DownloadSign(r.URL), true
	case !l.IsThirdParty(home, r.URL):
		return Sign{}, false
	case r.Use == Link && r.Hidden != "":
		weight := Odd
		if l.countMatches(normalizeText(r.Text+" "+host), l.Spam) > 0 {
			weight = Sure
		} else if r.isBenignHiddenLink() {
			weight = Common
		}
		return NewSign(HiddenLink, weight, "a link to another domain is hidden by "+Clip(r.Hidden),
			"外链被隐藏（"+Clip(r.Hidden)+"）", host), true
	case (r.Use == Link || r.Use == Image) && l.countMatches(normalizeText(r.Text+" "+host), l.Spam) > 0:
		return NewSign(HiddenLink, Sure, "a link leads to spam", "链接指向违规网站", host), true
	case r.Use == Link && IsProgram(r.URL.Path):
		return NewSign(Trojan, Common, "a link leads to a program on another domain", "链接指向外站可执行程序", host), true
	case r.Use == Frame && r.Hidden != "":
		return NewSign(Trojan, Odd, "a hidden frame loads another domain", "隐藏框架加载外站页面", host), true
	case r.Use == Script:
		return NewSign(Injected, Common, "a script comes from another domain, or talks to it", "脚本来自或连接外站", host), true
	case r.Use == Form:
		return NewSign(Injected, Odd, "a form is sent to another domain", "表单提交到外站", host), true
	case r.Use == Redirect:
		return NewSign(Defaced, Common, "visitors are led to another domain", "访问被跳转到外站", host), true
	}
	return Sign{}, false
}

// DownloadSign returns the sign for a program that is downloaded without a click.
func DownloadSign(from *url.URL) Sign {
	return NewSign(Trojan, Sure, "a program is downloaded unasked", "未经点击即下载可执行程序", from.Host+from.Path)
}

// IsProgram reports whether name has the extension of an executable file.
func IsProgram(name string) bool {
	return slices.Contains([]string{
		".exe", ".scr", ".msi", ".hta", ".vbs", ".bat", ".ps1", ".apk", ".jar", ".lnk",
	}, strings.ToLower(path.Ext(name)))
}

// downloadAction matches the query parameters of download handlers.
var downloadAction = lazyregexp.New(`(action|do)=(down|attach|file|getfile)`)

// MayHaveSideEffects reports whether following the link u may change something, such as deleting or logging out. Any
// action= or do= parameter counts, unless it requests a download.
func MayHaveSideEffects(u *url.URL) bool {
	return strutil.ContainsAny(downloadAction.ReplaceAllString(strings.ToLower(u.RequestURI()), ""), "delete", "remove",
		"logout", "vote", "action=", "do=")
}

var (
	// escapedMarkup matches an unescape() call that escapes only the punctuation of HTML tags. markupEscapes decodes
	// such a call. It also drops spaces and turns all quotes into single quotes, to match normalized code.
	escapedMarkup = lazyregexp.New(`unescape\('%3c(?:[^%()+\\]|%3[c-f]|%2[027])*'\)`)
	markupEscapes = strings.NewReplacer("unescape", "", "%3c", "<", "%3d", "=", "%3e", ">", "%3f", "?", "%20",
		"", "%22", "'", "%27", "'")
)

// unescapeMarkup decodes unescape() calls in which only brackets and quotes are escaped. Such strings hide nothing, and
// the official badge of government sites is written this way.
func unescapeMarkup(code string) string {
	return escapedMarkup.ReplaceAllStringFunc(code, markupEscapes.Replace)
}

var hostInCode = lazyregexp.New(`//[a-z0-9-]+(\.[a-z0-9-]+)+(:\d+)?`)

// signsInCode returns the signs in a normalized script: matches of the lexicon's patterns, and contacts with other
// owners' domains.
func (l Lexicon) signsInCode(home *url.URL, code string) (signs []Sign) {
	for _, p := range l.Code {
		if excerpt, ok := p.find(code); ok {
			weight := Odd
			if p.Sure {
				weight = Sure
			}
			signs = append(signs, NewSign(p.Kind, weight, p.Why, p.WhyZH, excerpt))
		}
	}
	const contextBytes, maxHosts = 28, 1000
	for _, match := range hostInCode.FindAllStringIndex(code, maxHosts) {
		before := code[max(0, match[0]-contextBytes):match[0]]
		to := &url.URL{Host: code[match[0]+len("//") : match[1]]}
		// A host counts only if the preceding code loads from it or sends to it. "n.replace(" and "n.assign(" match the
		// methods of location.
		loads := strutil.ContainsAny(before, "src=", "'src',", "location=", "location.href=", "n.replace(", "n.assign(",
			"fetch(", "beacon(", "socket(", "import(", "getscript(", "'post',")
		// The "//" must follow a scheme's colon, a quote or an equals sign, and so begin a URL.
		if loads && strings.ContainsAny(before[len(before)-1:], ":'=") && l.IsThirdParty(home, to) {
			signs = append(signs, NewSign(Injected, Common, "a script turns to another domain", "脚本访问外站", to.Host))
		}
	}
	return signs
}

// IsThirdParty reports whether to is outside both the registered domain of home and the trusted domains.
func (l Lexicon) IsThirdParty(home, to *url.URL) bool {
	host := "." + strings.ToLower(to.Hostname())
	return registeredDomain(home) != registeredDomain(to) &&
		!slices.ContainsFunc(l.Trusted, func(d string) bool { return strings.HasSuffix(host, "."+d) })
}

// SameOwner reports whether two URLs are under the same registered domain.
func SameOwner(a, b *url.URL) bool { return registeredDomain(a) == registeredDomain(b) }

// registeredDomain returns the eTLD+1 of u. For an IP address it returns host and port, because different ports may
// belong to different owners.
func registeredDomain(u *url.URL) string {
	host := strings.ToLower(u.Hostname())
	if _, err := netip.ParseAddr(host); err == nil {
		return u.Host
	}
	if d, err := publicsuffix.EffectiveTLDPlusOne(host); err == nil {
		return d
	}
	return host
}

// MostSuspicious returns up to maxPerKind distinct signs of each kind, ordered by descending weight.
func MostSuspicious(signs []Sign, maxPerKind int) (out []Sign) {
	seen := map[string]bool{}
	countByKind := map[Kind]int{}
	for _, s := range slices.SortedStableFunc(slices.Values(signs), func(a, b Sign) int {
		return int(b.Weight - a.Weight)
	}) {
		if !seen[s.Key()] && countByKind[s.Kind] < maxPerKind {
			seen[s.Key()] = true
			countByKind[s.Kind]++
			out = append(out, s)
		}
	}
	return out
}
