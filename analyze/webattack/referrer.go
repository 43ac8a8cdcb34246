package webattack

import (
	"slices"
	"strings"

	"fengsui/analyze/webattack/syntax"
)

// searchSites are the domains of search engines, and of the sites on which programmers look up code. They copy a search
// term into several parameters. It is read-only.
var searchSites = []string{
	"baidu.com", "bing.com", "sogou.com", "so.com", "sm.cn", "quark.cn", "toutiao.com", "chinaso.com", "metaso.cn",
	"google.com", "yahoo.com", "yandex.com", "yandex.ru", "duckduckgo.com", "ecosia.org", "naver.com",
	"csdn.net", "cnblogs.com", "zhihu.com", "juejin.cn", "gitee.com", "github.com", "stackoverflow.com",
}

// searchTermNames are further parameters in which those sites repeat a term or an earlier one. It is read-only.
var searchTermNames = strings.Fields("query word w p k qt key oq pq bq bs as_q oquery prefixsug sug utm_term")

// scanReferrer scans the URL of the referring page, which applications log, store and display. Its query is read as
// parameters, except for the term of a search site: a visitor who has looked up an attack is no attacker. A browser
// escapes spaces, quotes and brackets, so a URL with these is also scanned like any other value, whatever its site.
func (s *scanner) scanReferrer(url string) {
	page, query, hasQuery := strings.Cut(url, "?")
	isWellFormed := strings.HasPrefix(url, "http") && !strings.ContainsAny(url, " <\"")
	marks := syntax.MarksOf(url)
	switch {
	case !isWellFormed:
		s.scanValue(url)
	case marks&(syntax.Quote|syntax.Brace|syntax.Paren) != 0:
		s.check(url, syntax.Header, marks, s.detector.enabled&(syntax.JNDI.Set()|syntax.SQL.Set()))
	}
	if isWellFormed && strings.ContainsAny(page, "%+") {
		s.decodeLayer(layerURL, decodeForm, page, (*scanner).scanValue)
	}
	s.part = partReferrerQuery
	if isWellFormed && hasQuery && isSearchSite(page) {
		s.scanSearchQuery(query)
		return
	}
	s.scanPairs(query)
}

// scanSearchQuery scans the query of a search site's URL. Any client can name such a site, so only the search term is
// spared, and not even that if it holds a lookup, which runs as soon as it is logged.
func (s *scanner) scanSearchQuery(query string) {
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if !syntax.IsFreeTextName(name) && !slices.Contains(searchTermNames, name) {
			s.scanPairs(pair)
			continue
		}
		s.name = name
		s.decodeLayer(layerURL, decodeForm, value, func(s *scanner, term string) {
			s.check(term, syntax.Query, syntax.MarksOf(term), s.detector.enabled&syntax.JNDI.Set())
		})
	}
}

// isSearchSite reports whether the host of a URL is one of searchSites, or is named as a site's search usually is.
func isSearchSite(url string) bool {
	_, rest, _ := strings.Cut(url, "://")
	host, _, _ := strings.Cut(rest, "/")
	switch label, _, _ := strings.Cut(host, "."); label {
	case "search", "so", "sousuo":
		return true
	}
	// Google has a domain in every country.
	if country, isGoogle := strings.CutPrefix(host, "www.google."); isGoogle && len(country) <= len("com.hk") {
		return true
	}
	for _, site := range searchSites {
		subdomain, found := strings.CutSuffix(host, site)
		if found && (subdomain == "" || strings.HasSuffix(subdomain, ".")) {
			return true
		}
	}
	return false
}

// isHarmlessInReferrer reports whether a hit in the value of a referrer's parameter is to be ignored.
//
// No response can confirm a doubtful hit, because a search leads to the very pages that quote /etc/passwd or a
// database's error. A search term with Chinese words is a question, and SQL in one does nothing without a quote.
func isHarmlessInReferrer(h syntax.Hit, name, value string) bool {
	isSearchTerm := syntax.IsFreeTextName(name) || name == "query" || name == "word" || name == "utm_term"
	marks := syntax.MarksOf(value)
	isQuestion := marks&syntax.High != 0 && h.Class != syntax.JNDI
	isUnquotedSQL := h.Class == syntax.SQL && marks&syntax.Quote == 0
	return h.Doubtful || (isSearchTerm && (isQuestion || isUnquotedSQL))
}
