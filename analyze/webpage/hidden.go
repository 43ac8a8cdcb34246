package webpage

import (
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"fengsui/internal/strutil"
)

// isWellKnownDomain reports whether u is on a domain that link spam does not advertise, and that legitimate pages hide
// in share buttons and notices.
func isWellKnownDomain(u *url.URL) bool {
	host := "." + strings.ToLower(u.Hostname())
	// Familiar lists the well-known domains.
	return slices.ContainsFunc(benignWords().Familiar, func(d string) bool { return strings.HasSuffix(host, "."+d) })
}

// isBenignHiddenLink reports whether r, a URL that the page refers to, is a kind of hidden link that legitimate pages
// have. Such a link is suspicious only if it is new on the page.
func (r Ref) isBenignHiddenLink() bool {
	// Bodies lists the suffixes with which the names of public bodies end.
	isPublicBody := slices.ContainsFunc(benignWords().Bodies, func(ending string) bool {
		return strings.HasSuffix(r.Text, ending)
	})
	if isWellKnownDomain(r.URL) {
		return true
	}
	// Otherwise the link must be one that a click may reveal, and its text must not be advertising. r.Hidden is the
	// method by which the link is hidden, and r.collapsed is set by markCollapsed.
	mayBeRevealed := isCollapsingMethod(r.Hidden) && (r.collapsed || isPublicBody)
	return mayBeRevealed && !strutil.ContainsAny(strings.ToLower(r.Text), benignWords().Adverts...)
}

// isCollapsingMethod reports whether pages use this hiding method for content that a click reveals. Such content never
// has a tiny font or the colour of its background.
func isCollapsingMethod(method string) bool {
	return method == notDisplayed || method == transparent || method == tinySize
}

// isWidget reports whether n or a close ancestor is an element that is shown on demand, such as a dialog, share box or
// panel. It goes by tag, class, id and role.
func isWidget(n *html.Node) bool {
	const levelsChecked = 3 // n, its parent and its grandparent
	for range levelsChecked {
		if n == nil || n.DataAtom == atom.Body {
			break
		}
		if n.DataAtom == atom.Dialog ||
			strutil.ContainsAny(strings.ToLower(attr(n, "class")+" "+attr(n, "id")+" "+attr(n, "role")),
				benignWords().Widgets...) {
			return true
		}
		n = n.Parent
	}
	return false
}

// isDropdown reports whether n is a list that follows a short label in a shared container.
func isDropdown(n *html.Node) bool {
	const labelMax = 36 // bytes
	if n.Parent == nil || n.Parent.DataAtom == atom.Body {
		return false
	}
	// If n is a div, the list may be wrapped in it. Take its first child element that is not a div.
	list := n
	for c := range n.ChildNodes() {
		if list.DataAtom == atom.Div && c.Type == html.ElementNode {
			list = c
		}
	}
	// Only ul, ol and dd elements count as lists.
	if list.DataAtom != atom.Ul && list.DataAtom != atom.Ol && list.DataAtom != atom.Dd {
		return false
	}
	// The label is all the text that precedes n in its parent. With siblingLimit or more preceding nodes, n is not a
	// dropdown.
	const siblingLimit = 8
	label, siblings := "", 0
	for c := n.PrevSibling; c != nil && siblings < siblingLimit; c = c.PrevSibling {
		siblings++
		// textOf returns only the text of a node's descendants, so the content of a text node is added separately.
		label += textOf(c)
		if c.Type == html.TextNode {
			label += Clip(collapseSpaces(c.Data))
		}
	}
	return siblings < siblingLimit && label != "" && len(label) <= labelMax
}

// hiddenBlock is a hidden element. It contains the references Page.Refs[first:end].
type hiddenBlock struct {
	id         string
	widget     bool
	first, end int
}

// markCollapsed marks the links in blocks that a user can expand: widgets, lists of government sites, and blocks that a
// script shows.
func (p *Page) markCollapsed(blocks []hiddenBlock) {
	// Searching the page's scripts (p.Code) is expensive, so it is done for at most searchesMax blocks.
	const searchesMax = 50
	searches := 0
	for _, b := range blocks {
		refs := p.Refs[b.first:b.end]
		governmentLinks := 0
		for _, r := range refs {
			if r.URL.Host != p.URL.Host && strings.HasSuffix(r.URL.Hostname(), ".gov.cn") {
				governmentLinks++
			}
		}
		// A block is a list of government sites if at least half of its links lead to other government hosts.
		collapsed := b.widget || governmentLinks*2 >= len(refs)
		if !collapsed && b.id != "" && searches < searchesMax {
			searches++
			collapsed = slices.ContainsFunc(p.Code, func(code string) bool { return scriptShowsElement(code, b.id) })
		}
		for i := range refs {
			refs[i].collapsed = collapsed
		}
	}
}

// scriptShowsElement reports whether code mentions the element id near a keyword such as "show" or "toggle".
func scriptShowsElement(code, id string) bool {
	const nearBytes = 80
	for _, quotedID := range []string{"'" + id + "'", `"` + id + `"`, "#" + id + "'", "#" + id + `"`} {
		if at := strings.Index(code, quotedID); at >= 0 &&
			strutil.ContainsAny(strings.ToLower(code[max(0, at-nearBytes):min(len(code), at+nearBytes)]), "block",
				"show",
				"toggle",
				"fadein", "slidedown", "open") {
			return true
		}
	}
	return false
}
