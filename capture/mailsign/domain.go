package mailsign

import (
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"
)

const maxHostBytes = 253

// These lists are read-only.
var (
	// publicMailDomains give a mailbox to anybody.
	publicMailDomains = strings.Fields("qq.com foxmail.com 163.com 126.com yeah.net 188.com sina.com sina.cn sohu.com " +
		"139.com 189.cn wo.cn 21cn.com tom.com aliyun.com gmail.com outlook.com hotmail.com live.com yahoo.com " +
		"icloud.com aol.com mail.com gmx.com proton.me protonmail.com mail.ru yandex.com yandex.ru zoho.com")
	// providerDomains belong to the makers of mail services and to other names that phishing imitates.
	providerDomains = strings.Fields("qq.com 163.com 126.com netease.com tencent.com aliyun.com coremail.cn 263.net " +
		"dingtalk.com feishu.cn alipay.com microsoft.com microsoftonline.com office.com outlook.com google.com " +
		"apple.com paypal.com icbc.com.cn ccb.com abchina.com cmbchina.com unionpay.com 12306.cn")
	// throwawaySuffixes end the names that cost nothing or next to it, and those of shortened links.
	throwawaySuffixes = strings.Fields("top xyz icu tk ml ga cf gq pw cyou buzz click cfd sbs bond rest monster " +
		"t.cn url.cn dwz.cn suo.im bit.ly tinyurl.com is.gd cutt.ly pages.dev workers.dev r2.dev web.app " +
		"firebaseapp.com netlify.app vercel.app weebly.com ipfs.io duckdns.org ngrok.io trycloudflare.com")
	// formHosts let anybody publish a form.
	formHosts = strings.Fields("forms.office.com forms.gle docs.google.com docs.qq.com wj.qq.com wjx.cn jinshuju.net")
	// trackingWords name the hosts through which mail services count clicks.
	trackingWords = strings.Fields("click clicks track tracking link links ct edm sendgrid mandrillapp awstrack sendcloud")
	// redirectServices count clicks or check links for their customers.
	redirectServices = strings.Fields("sendgrid.net mandrillapp.com awstrack.me list-manage.com mailgun.org pstmrk.it " +
		"sendcloud.net exct.net hubspotlinks.com urldefense.com proofpoint.com mimecast.com")
	// serviceWords make a borrowed name look like one of its owner's services.
	serviceWords = strings.Fields("mail email webmail exmail oa login secure security service verify account support")
	// confusables maps what looks alike to one spelling.
	confusables = strings.NewReplacer("0", "o", "1", "l", "i", "l", "rn", "m", "vv", "w", "q", "g", "-", "",
		"а", "a", "е", "e", "о", "o", "р", "p", "с", "c", "і", "l")
)

func isUnder(host, domain string) bool { return host == domain || strings.HasSuffix(host, "."+domain) }

func isUnderAny(host string, domains []string) bool {
	return slices.ContainsFunc(domains, func(domain string) bool { return isUnder(host, domain) })
}

func isGovernment(host string) bool {
	return isUnder(host, "gov.cn") || isUnder(host, "xn--zfr164b") || isUnder(host, "政务")
}

func isPublicMail(host string) bool {
	return slices.Contains(publicMailDomains, strings.TrimPrefix(host, "vip."))
}

func isTrackingHost(host string) bool {
	labels := strings.Split(host, ".")
	return slices.ContainsFunc(labels[:len(labels)-1], func(label string) bool { return slices.Contains(trackingWords, label) })
}

// registeredDomain returns the part of a host's name that somebody has registered, as in example.com.cn.
func registeredDomain(host string) string {
	domain, err := publicsuffix.EffectiveTLDPlusOne(host)
	if _, addressErr := netip.ParseAddr(host); err != nil || addressErr == nil {
		return host
	}
	return domain
}

// imitatesGovernment reports whether a host outside gov.cn has a name like gd-gov.cn, g0v.cn or gov.cn.example.top.
func imitatesGovernment(host string) bool {
	suffix, _ := publicsuffix.PublicSuffix(host)
	// Other countries' governments have suffixes of their own.
	if suffix == "gov" || strings.HasPrefix(suffix, "gov.") {
		return false
	}
	parts := strings.FieldsFunc(host, func(r rune) bool { return r == '.' || r == '-' })
	return slices.ContainsFunc(parts, func(part string) bool {
		part = confusables.Replace(part)
		return part == "gov" || strings.HasSuffix(part, "govcn") || strings.HasSuffix(part, "gov") && suffix == "cn"
	})
}

// imitates reports whether a host outside a registered domain is named so that it can be taken for it.
func imitates(host, domain string) bool {
	// Shorter names differ by one letter by chance.
	const minTypoLength = 6
	if domain == "" || isUnder(host, domain) {
		return false
	}
	dashed := strings.ReplaceAll("-"+host+"-", ".", "-")
	isEmbedded := strings.Contains(dashed, "-"+strings.ReplaceAll(domain, ".", "-")+"-")
	label, _, _ := strings.Cut(registeredDomain(host), ".")
	wanted, _, _ := strings.Cut(domain, ".")
	if label == wanted {
		// An organization often has its name under several suffixes.
		return isUnderAny(host, throwawaySuffixes)
	}
	if rest := strings.Trim(strings.Replace(label, wanted, "", 1), "-"); rest != label && slices.Contains(serviceWords, rest) {
		return true
	}
	// Punycode keeps the Latin letters of a name in front of its last hyphen.
	if encoded, ok := strings.CutPrefix(label, "xn--"); ok {
		label = encoded[:max(strings.LastIndexByte(encoded, '-'), 0)]
	}
	return isEmbedded || confusables.Replace(label) == confusables.Replace(wanted) ||
		len(wanted) >= minTypoLength && isTypoOf(label, wanted)
}

// isTypoOf reports whether a and b differ by one letter that is added, changed, or swapped with its neighbour.
func isTypoOf(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	isSwap := len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
	return isSwap || len(a) <= 1 && len(b) <= 1
}

// splitMailbox returns the display name and the domain of an address. It accepts the malformed ones of unwanted mail.
func splitMailbox(mailbox string) (name, domain string) {
	address := mailbox
	if open := strings.LastIndexByte(mailbox, '<'); open >= 0 {
		name = mailbox[:open]
		address, _, _ = strings.Cut(mailbox[open+1:], ">")
	} else if open := strings.IndexByte(mailbox, '('); open >= 0 {
		address, name = mailbox[:open], mailbox[open:]
	}
	at := strings.LastIndexByte(address, '@')
	if at < 0 || len(address)-at > maxHostBytes {
		return name, ""
	}
	return name, strings.ToLower(strings.Trim(address[at+1:], " \t\"'.;"))
}

func domainOf(mailbox string) string {
	_, domain := splitMailbox(mailbox)
	return domain
}
