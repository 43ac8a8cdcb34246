package correlate

import (
	"hash/maphash"
	"strings"
	"sync/atomic"

	"fengsui/internal/strutil"
)

// titleWords records what the title of a rule mentions.
type titleWords struct {
	title string

	webShell, backdoor, reverseShell bool
	chineseWebShell, chineseReverse  bool
	mining, log4Shell, vulnerable    bool
	inbound, refusal, success, doubt bool
}

// maxCachedTitleBytes limits the cache to about 1 MiB.
const maxCachedTitleBytes = 512

// titleCache holds the words of recent titles, because a few rules raise most alerts.
var (
	titleCache     [2048]atomic.Pointer[titleWords]
	titleCacheSeed = maphash.MakeSeed()
)

// readTitle returns the words of a title. The caller must not change them.
func readTitle(title string) *titleWords {
	entry := &titleCache[maphash.String(titleCacheSeed, title)%uint64(len(titleCache))]
	if cached := entry.Load(); cached != nil && cached.title == title {
		return cached
	}
	lower := strings.ToLower(title)
	mentions := func(words ...string) bool { return strutil.ContainsAny(lower, words...) }
	words := &titleWords{
		webShell:        mentions("webshell", "web shell"),
		backdoor:        mentions("backdoor"),
		reverseShell:    mentions("reverse shell"),
		chineseWebShell: mentions("网页后门"),
		chineseReverse:  mentions("反弹"),
		mining:          mentions("coinminer", "mining pool", "挖矿", "矿池"),
		log4Shell:       mentions("log4j", "log4shell", "jndi"),
		vulnerable:      mentions("vulnerable"),
		inbound:         mentions("inbound"),
		refusal:         mentions("unsuccessful", "fail", "denied", "forbidden", "incorrect", "brute"),
		success:         mentions("success") && !mentions("unsuccess"),
		doubt:           mentions("possible", "potential", "suspected", "suspicious", "likely", "疑似", "可疑"),
	}
	if len(title) <= maxCachedTitleBytes {
		words.title = strings.Clone(title)
		entry.Store(words)
	}
	return words
}
