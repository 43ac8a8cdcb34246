package scenario

import (
	"hash/crc32"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
)

const (
	// loneScriptPosts is how many requests one client must post to scripts that nobody else uses.
	loneScriptPosts = 3
	// A site consists of static files if it has served minStaticRequests of them to minStaticClients clients, and
	// staticPerDynamic of them for each request that ran a program.
	minStaticRequests = 20
	minStaticClients  = 3
	staticPerDynamic  = 50
	// maxSiteScripts is how many scripts are remembered for a site. A site with more is an application.
	maxSiteScripts = 16
	// loneScriptTTL is how long a site without requests is remembered.
	loneScriptTTL = 7 * 24 * time.Hour
	// maxFormPosts is how often one visitor may plausibly submit a form that nobody else uses.
	maxFormPosts = 10
)

// scriptExtensions and wellKnownScripts are read-only. The latter belong to sites whose addresses only look static.
var (
	scriptExtensions = []string{".php", ".php5", ".php7", ".phtml", ".jsp", ".jspx", ".asp", ".aspx", ".ashx", ".asmx", ".cfm"}
	wellKnownScripts = []string{"index", "default", "login", "wp-login", "wp-cron", "xmlrpc", "admin-ajax"}
)

// loneScript detects a client that posts to scripts which nobody else asks for, on a site of static files. Its events
// are the successful requests to one site.
type loneScript struct {
	staticRequests, dynamicRequests int
	staticClients                   []netip.Addr // the first minStaticClients
	scripts                         []scriptUse
}

// scriptUse records who uses a script.
type scriptUse struct {
	pathHash uint32
	client   netip.Addr // the first one
	posts    int        // by that client; 0 once the script is shared
	isShared bool
	// formPosts counts the posts that have named a static page. answerSizes has the first different sizes of their answers.
	formPosts   int
	answerSizes []string
}

// recordFormPost notes a post that names a static page, and reports whether the script has repeated an answer as a form
// does. Any client can name a page, but commands have different outputs, and an intruder needs many.
func (u *scriptUse) recordFormPost(answerSize string) (isRepeated bool) {
	u.formPosts++
	isRepeated = slices.Contains(u.answerSizes, answerSize)
	if !isRepeated && len(u.answerSizes) < loneScriptPosts {
		u.answerSizes = append(u.answerSizes, strings.Clone(answerSize))
	}
	return isRepeated && u.formPosts <= maxFormPosts
}

func (l *loneScript) add(_ *step, view *eventView) *reason {
	client := view.address(event.SourceIP)
	urlPath := strings.ToLower(view.Text(event.URLPath))
	isPost := view.Text(event.HTTPRequestMethod) == "POST"
	extension := path.Ext(urlPath)
	isScript := slices.Contains(scriptExtensions, extension)
	if !isScript && !isPost {
		l.addStatic(client)
		return nil
	}
	var use *scriptUse
	isWellKnown := slices.Contains(wellKnownScripts, strings.TrimSuffix(path.Base(urlPath), extension))
	if isScript && !isWellKnown {
		use = l.recordUse(urlPath, client)
	}
	if use == nil || use.isShared {
		l.dynamicRequests++
		return nil
	}
	namesPage := isStaticPage(view.Text(event.HTTPRequestReferrer))
	if !isPost || namesPage && use.recordFormPost(view.Text(event.HTTPResponseBodyBytes)) {
		return nil
	}
	use.posts++
	posts := l.countPosts(client)
	if posts < loneScriptPosts || !l.isStatic() {
		return nil
	}
	return newReason("%d posts to scripts that nobody else uses, after %d requests for static files",
		"向无人访问的脚本提交了 %d 次数据，此前该网站有 %d 次静态文件请求", posts, l.staticRequests)
}

func (l *loneScript) addStatic(client netip.Addr) {
	l.staticRequests++
	if len(l.staticClients) < minStaticClients && !slices.Contains(l.staticClients, client) {
		l.staticClients = append(l.staticClients, client)
	}
}

// recordUse notes that client has used a script. It returns nil if the site has too many scripts to remember.
func (l *loneScript) recordUse(urlPath string, client netip.Addr) *scriptUse {
	hash := crc32.ChecksumIEEE([]byte(urlPath))
	i := slices.IndexFunc(l.scripts, func(use scriptUse) bool { return use.pathHash == hash })
	if i < 0 {
		if len(l.scripts) == maxSiteScripts {
			return nil
		}
		i = len(l.scripts)
		l.scripts = append(l.scripts, scriptUse{pathHash: hash, client: client})
	}
	use := &l.scripts[i]
	if use.client != client {
		use.isShared = true
		use.posts = 0
	}
	return use
}

func (l *loneScript) countPosts(client netip.Addr) int {
	posts := 0
	for _, use := range l.scripts {
		if use.client == client {
			posts += use.posts
		}
	}
	return posts
}

func (l *loneScript) isStatic() bool {
	return len(l.staticClients) >= minStaticClients && len(l.scripts) < maxSiteScripts &&
		l.staticRequests >= max(minStaticRequests, l.dynamicRequests*staticPerDynamic)
}

// isStaticPage reports whether a referrer is a page that may hold a form, such as that for contact. Clients of web
// shells name no page, or a script.
func isStaticPage(referrer string) bool {
	page, _, _ := strings.Cut(strings.ToLower(referrer), "?")
	return strings.HasPrefix(page, "http") && !slices.Contains(scriptExtensions, path.Ext(page))
}
