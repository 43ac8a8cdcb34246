package beacon

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/publicsuffix"
)

// serviceDomains holds the domains of programs and devices that most Chinese offices have. Only their vendors run
// servers in them. Domains in which customers get names, such as myqcloud.com, must not be listed. It is read-only.
var serviceDomains = makeSet(
	"qq.com qq.com.cn wechat.com weixin.com qpic.cn qlogo.cn gtimg.cn gtimg.com idqqimg.com", // QQ, WeChat
	"dingtalk.com dingtalk.cn dingtalkapps.com taobao.com alipay.com mmstat.com amap.com",    // DingTalk, Alibaba
	"feishu.cn wps.cn wps.com wpscdn.cn ksord.com ksosoft.com",                               // Feishu, WPS
	"360.cn 360.com 360safe.com qihoo.com qianxin.com huorong.cn duba.net",                   // antivirus
	"sogou.com sogoucdn.com baidu.com xfyun.cn voicecloud.cn openspeech.cn",                  // input methods
	"ys7.com ezvizlife.com hik-connect.com easy4ip.com lechange.com imoulife.com tuyacn.com", // cameras
	"mi.com xiaomi.com xiaomi.net hicloud.com dbankcloud.cn heytapmobi.com vivo.com.cn",      // phones
	"jpush.cn getui.com getui.net igexin.com gepush.com umeng.com",                           // push services
)

// relayNames are parts of those domains in which anybody can leave and fetch messages or files. The list is read-only.
var relayNames = []string{
	"qyapi.weixin.qq.com", "api.weixin.qq.com", "docs.qq.com", "qzone.qq.com", "mail.qq.com", "smtp.qq.com",
	"imap.qq.com", "pop.qq.com", "exmail.qq.com", "oapi.dingtalk.com", "api.dingtalk.com", "open.feishu.cn",
	"pan.baidu.com", "pcs.baidu.com", "tieba.baidu.com",
}

func makeSet(lines ...string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(strings.Join(lines, " ")) {
		set[word] = true
	}
	return set
}

// isServiceName reports whether a name, whose registered domain is given, leads only to its vendor's own service.
func isServiceName(name, domain string) bool {
	return serviceDomains[domain] && !slices.ContainsFunc(relayNames, func(relay string) bool {
		before, ok := strings.CutSuffix(name, relay)
		return ok && (before == "" || strings.HasSuffix(before, "."))
	})
}

// isRentedName reports whether a name belongs to a provider of dynamic DNS or hosting, where anybody can get one.
func isRentedName(name, domain string) bool {
	suffix, isOfRegistry := publicsuffix.PublicSuffix(name)
	if !isOfRegistry && strings.Contains(suffix, ".") {
		return true
	}
	return strings.Count(domain, ".") > strings.Count(suffix, ".")+1
}

const (
	// maxAnswers is the number of hash slots in each table of addresses. On a collision, the later address stays.
	maxAnswers = 1 << 16
	// answerTTL is how long an answer counts. Programs keep addresses much longer than DNS allows.
	answerTTL = 24 * time.Hour
)

// origin says how the site's hosts have learnt an address.
type origin uint8

const (
	originUnknown origin = iota // no DNS answer gave it, except for a rented name
	originName                  // it is the address of some name
	originService               // it is the address of a service's name
)

type answer struct {
	address [16]byte
	at      int64 // in Unix seconds
}

// Answers remembers which addresses DNS has given to the site's hosts. The zero value is ready to use.
type Answers struct {
	mu sync.Mutex
	// The services have their own table, so that other answers do not push them out.
	ofNames, ofServices []answer
	ofDomains           recentSet        // by hashDomainAddress
	lastByService       map[string]int64 // the time of the latest answer, by domain in serviceDomains
	first, last         time.Time        // the times of the first and the latest answer
}

func findAnswerSlot(address netip.Addr) uint32 {
	return hashEndpoint(hashSeed, netip.AddrPortFrom(address, 0)) % maxAnswers
}

// hashDomainAddress returns the hash of a domain with one of its addresses. The zero address stands for any.
func hashDomainAddress(domain string, address netip.Addr) uint32 {
	return hashEndpoint(hashBytes(hashSeed, []byte(domain)), netip.AddrPortFrom(address, 0))
}

func normalizeName(name string) string { return strings.TrimSuffix(strings.ToLower(name), ".") }

func isRecent(seconds int64, now time.Time) bool {
	return now.Sub(time.Unix(seconds, 0)).Abs() < answerTTL
}

// Record remembers the addresses that a resolver has given for a name.
func (a *Answers) Record(name string, addresses []netip.Addr, resolver netip.Addr, at time.Time) {
	name = normalizeName(name)
	// A controller could answer a query for any name with its own address.
	if !IsDomain(name) || slices.Contains(addresses, resolver) {
		return
	}
	domain := registeredDomain(name)
	if isRentedName(name, domain) {
		return
	}
	isService := isServiceName(name, domain)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ofNames == nil {
		a.ofNames, a.ofServices = make([]answer, maxAnswers), make([]answer, maxAnswers)
		a.lastByService = map[string]int64{}
		a.first = at
	}
	a.last = at
	table := a.ofNames
	if isService {
		table = a.ofServices
		a.lastByService[domain] = at.Unix()
	}
	for _, address := range addresses {
		table[findAnswerSlot(address)] = answer{address.As16(), at.Unix()}
		a.ofDomains.add(hashDomainAddress(domain, address), at)
		a.ofDomains.add(hashDomainAddress(domain, netip.Addr{}), at)
	}
}

func (a *Answers) findOrigin(address netip.Addr, now time.Time) origin {
	slot := findAnswerSlot(address)
	holds := func(table []answer) bool {
		return table != nil && table[slot].address == address.As16() && isRecent(table[slot].at, now)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case holds(a.ofServices):
		return originService
	case holds(a.ofNames):
		return originName
	}
	return originUnknown
}

// hasSeenService reports whether the sensor sees the DNS answers for a service's domain.
func (a *Answers) hasSeenService(domain string, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return isRecent(a.lastByService[domain], now)
}

// pushPorts are those on which phones and devices wait for their vendors' messages. The list is read-only.
var pushPorts = []uint16{1883, 1884, 5222, 5223, 5228, 5671, 8883, 8884, 8886}

// SupportsName reports whether to believe the name that a client has given for a server, as in a TLS handshake. The
// client can give any name, so DNS must have given the server's address, unless the sensor may have missed that.
func (a *Answers) SupportsName(name string, server netip.AddrPort, now time.Time) bool {
	name = normalizeName(name)
	// A later answer may have taken the address's slot in the tables of origins.
	if a.hasGiven(name, server.Addr(), now) {
		return true
	}
	if a.findOrigin(server.Addr(), now) != originUnknown {
		return name != "" && !a.contradictsName(name, server.Addr(), now)
	}
	suffix, isOfRegistry := publicsuffix.PublicSuffix(name)
	if !IsDomain(name) || !isOfRegistry && !strings.Contains(suffix, ".") {
		return false
	}
	domain := registeredDomain(name)
	isUsualPort := slices.Contains(usualPorts, server.Port()) || slices.Contains(pushPorts, server.Port())
	// The answers for rented names are not recorded. Vendors rent from listed hosting providers too.
	if isRentedName(name, domain) {
		return isUsualPort && !isOfRegistry
	}
	return (isUsualPort || isServiceName(name, domain)) && !a.hasSeenAllAnswers(now)
}

// ConfirmsName reports whether DNS has given an address for the domain of a name. Rented names, whose answers are not
// recorded, need no confirmation.
func (a *Answers) ConfirmsName(name string, address netip.Addr, now time.Time) bool {
	name = normalizeName(name)
	domain := registeredDomain(name)
	a.mu.Lock()
	defer a.mu.Unlock()
	return isRentedName(name, domain) || a.ofDomains.mayContain(hashDomainAddress(domain, address), now)
}

// hasGiven reports whether DNS has certainly given an address for the domain of a name.
func (a *Answers) hasGiven(name string, address netip.Addr, now time.Time) bool {
	domain := registeredDomain(name)
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.ofDomains.contains(hashDomainAddress(domain, address), now)
}

// contradictsName reports whether DNS has given only other addresses for the domain of a name.
func (a *Answers) contradictsName(name string, address netip.Addr, now time.Time) bool {
	if !a.hasSeenAllAnswers(now) {
		return false
	}
	domain := registeredDomain(name)
	a.mu.Lock()
	defer a.mu.Unlock()
	isResolved := a.ofDomains.contains(hashDomainAddress(domain, netip.Addr{}), now)
	return isResolved && !a.ofDomains.mayContain(hashDomainAddress(domain, address), now)
}

// hasSeenAllAnswers reports whether the sensor has seen DNS for as long as programs keep an address.
func (a *Answers) hasSeenAllAnswers(now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.last.Sub(a.first) >= answerTTL && now.Sub(a.last) < time.Hour
}

// IsVendorService reports whether a name in lower case leads only to its vendor's own service.
func IsVendorService(name string) bool {
	return IsDomain(name) && isServiceName(name, registeredDomain(name))
}
