package webpage

import (
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// isWellKnownDomain tells the domains that nobody advertises by hidden links, and that honest pages hide in share buttons and notices.
func isWellKnownDomain(u *url.URL) bool {
	host := "." + strings.ToLower(u.Hostname())
	return slices.ContainsFunc(benignWords().Familiar, func(d string) bool { return strings.HasSuffix(host, "."+d) })
}

// isBenignHiddenLink tells a hidden link that honest pages have. It matters only when it is new.
func (r Ref) isBenignHiddenLink() bool {
	isPublicBody := slices.ContainsFunc(benignWords().Bodies, func(ending string) bool { return strings.HasSuffix(r.Text, ending) })
	return isWellKnownDomain(r.URL) || isCollapsingMethod(r.Hidden) && (r.collapsed || isPublicBody) && !containsAny(strings.ToLower(r.Text), benignWords().Adverts...)
}

// isCollapsingMethod tells the ways in which pages put away what a click brings back. Nothing that is meant to be seen has tiny letters, or those of its background.
func isCollapsingMethod(method string) bool {
	return method == notDisplayed || method == transparent || method == tinySize
}

// isWidget tells, by its names, an element that is shown on demand, or lies in one: a dialog, a share box, a panel.
func isWidget(n *html.Node) bool {
	for range 3 {
		if n == nil || n.DataAtom == atom.Body {
			break
		}
		if n.DataAtom == atom.Dialog || containsAny(strings.ToLower(attr(n, "class")+" "+attr(n, "id")+" "+attr(n, "role")), benignWords().Widgets...) {
			return true
		}
		n = n.Parent
	}
	return false
}

// isDropdown tells a list that follows a short label in a box of their own.
func isDropdown(n *html.Node) bool {
	const labelMax = 36 // bytes
	if n.Parent == nil || n.Parent.DataAtom == atom.Body {
		return false
	}
	list := n
	for c := range n.ChildNodes() {
		if list.DataAtom == atom.Div && c.Type == html.ElementNode {
			list = c
		}
	}
	if list.DataAtom != atom.Ul && list.DataAtom != atom.Ol && list.DataAtom != atom.Dd {
		return false
	}
	label, siblings := "", 0
	for c := n.PrevSibling; c != nil && siblings < 8; c, siblings = c.PrevSibling, siblings+1 {
		if label += textOf(c); c.Type == html.TextNode {
			label += Clip(collapseSpaces(c.Data))
		}
	}
	return siblings < 8 && label != "" && len(label) <= labelMax
}

// hiddenBlock is a hidden element, and the references from first to last that it holds.
type hiddenBlock struct {
	id          string
	widget      bool
	first, last int
}

// markCollapsed marks the links of blocks that visitors can open: widgets, lists of authorities, and those that a script shows.
func (p *Page) markCollapsed(blocks []hiddenBlock) {
	const searchesMax = 50
	searches := 0
	for _, b := range blocks {
		refs, official := p.Refs[b.first:b.last], 0
		for _, r := range refs {
			if r.URL.Host != p.URL.Host && strings.HasSuffix(r.URL.Hostname(), ".gov.cn") {
				official++
			}
		}
		collapsed := b.widget || official*2 >= len(refs)
		if !collapsed && b.id != "" && searches < searchesMax {
			searches++
			collapsed = slices.ContainsFunc(p.Code, func(code string) bool { return scriptShowsElement(code, b.id) })
		}
		for i := range refs {
			refs[i].collapsed = collapsed
		}
	}
}

// scriptShowsElement tells whether code names an element close to a word for showing it.
func scriptShowsElement(code, id string) bool {
	const near = 80
	for _, name := range []string{"'" + id + "'", `"` + id + `"`, "#" + id + "'", "#" + id + `"`} {
		if at := strings.Index(code, name); at >= 0 &&
			containsAny(strings.ToLower(code[max(0, at-near):min(len(code), at+near)]), "block", "show", "toggle", "fadein", "slidedown", "open") {
			return true
		}
	}
	return false
}
