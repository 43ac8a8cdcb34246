package checks

import (
	"context"
	"fmt"
	"hash/crc32"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/webpage"
	"fengsui/node/infra/textextract"
)

// CheckCloaking requests the page as a search engine, and as a phone that comes from a search. It returns the signs
// (indications of compromise) that only those clients are shown. usual is the result of checking the page as an
// ordinary browser.
func (c Checker) CheckCloaking(ctx context.Context, usual View) (cloaked View) {
	usualSigns := map[string]bool{}
	for _, s := range usual.Signs {
		usualSigns[s.Key()] = true
	}
	for _, persona := range []struct {
		who, whoZH string
		header     http.Header
	}{
		{
			who:   "search engines",
			whoZH: "搜索引擎",
			header: http.Header{
				"User-Agent": {
					"Mozilla/5.0 (compatible; Baiduspider/2.0; Googlebot/2.1; +http://www.baidu.com/search/spider.html)",
				},
			},
		},
		{who: "phones that come from a search", whoZH: "经搜索进入的手机", header: http.Header{
			"User-Agent": {
				"Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36",
			},
			"Referer": {"https://www.baidu.com/s?wd=google.com"},
		}},
	} {
		response := c.Client.Get(ctx, c.Client.Website, persona.header)
		// Skip an error from the same host, because firewalls recognize and block a fake crawler.
		if response.Status >= http.StatusBadRequest && response.URL.Host == usual.Page.URL.Host {
			continue
		}
		personaView := c.Read(ctx, response) // parses the page and looks for signs in it
		if personaView.Leaks() {
			// The source of a page that leaks personal data must not be kept.
			personaView.Source = ""
		}
		// Compare links only for the crawler, because phones may get a page of their own. A single extra host is
		// tolerated.
		extraHosts := c.extraLinkHosts(usual.Page, personaView.Page)
		isCrawler := persona.header.Get("Referer") == ""
		if len(extraHosts) > 1 && isCrawler {
			// A sign's weight is its strength as evidence. Odd means suspicious. Sure, the next and highest weight,
			// means conclusive.
			personaView.Signs = append(personaView.Signs, webpage.NewSign(webpage.HiddenLink, webpage.Odd,
				"there are links to other domains", "多出外链", strings.Join(extraHosts, " ")))
		}
		for _, s := range personaView.Signs {
			if !usualSigns[s.Key()] {
				// Content that is hidden from ordinary visitors is more suspicious.
				s.Weight = min(s.Weight+1, webpage.Sure)
				s.Why = s.Why + ", only for " + persona.who
				s.WhyZH = s.WhyZH + "，仅对" + persona.whoZH + "显示"
				cloaked.Signs = append(cloaked.Signs, s)
				cloaked.Source = personaView.Source
			}
		}
	}
	return cloaked
}

// extraLinkHosts returns the foreign hosts that only the other page links to. It returns none if the links rotate
// between requests, or if scripts build the usual page.
func (c Checker) extraLinkHosts(usual, other *webpage.Page) []string {
	hosts := func(p *webpage.Page) (list []string) {
		for _, r := range p.Refs {
			if r.Use == webpage.Link && c.Lexicon.IsThirdParty(c.Client.Website, r.URL) {
				list = append(list, r.URL.Host)
			}
		}
		slices.Sort(list)
		return slices.Compact(list)
	}
	// A page with almost no text is built by scripts. If the usual page links to hosts that the other page lacks, the
	// links rotate. webpage.Missing(a, b) returns the elements of a that are not in b.
	if len(usual.Lines) < 2 || len(webpage.Missing(hosts(usual), hosts(other))) > 0 {
		return nil
	}
	return webpage.Missing(hosts(other), hosts(usual))
}

// ImageBaseline identifies the accepted version of one of a page's images, by its checksum and a coarse grid of its
// brightness.
type ImageBaseline struct {
	Sum  uint32       `json:"sum"`
	Grid webpage.Grid `json:"grid,omitempty"`
}

// PageResources is the state of a page's scripts, styles, images, links and attachments. It is kept from one check to
// the next.
type PageResources struct {
	Digest uint32                   `json:"digest"` // digest of its scripts, styles and images
	Images map[string]ImageBaseline `json:"banners,omitempty"`
	// Read holds the checksums of the links that were followed, least recent first.
	Read []uint32 `json:"read,omitempty"`
	// LinksWithFindings holds the links whose pages have findings. CheckLinks follows them every time, until they are
	// fixed.
	LinksWithFindings []string `json:"bad,omitempty"`

	Attachments  []Attachment `json:"attachments,omitempty"`
	OverflowPage string       `json:"overflow,omitempty"` // a page whose attachments exceeded the limit
}

// sameHostURLs returns up to limit URLs that a page references on its own host. use selects the kind of reference, such
// as a link, a script or an image.
func sameHostURLs(p *webpage.Page, use webpage.Use, limit int) (list []*url.URL) {
	seen := map[string]bool{p.URL.RequestURI(): true}
	const maxURIBytes = 1000
	for _, r := range p.Refs {
		uri := r.URL.RequestURI()
		wanted := r.Use == use && r.URL.Host == p.URL.Host
		if wanted && !seen[uri] && len(uri) < maxURIBytes && len(list) < limit {
			seen[uri] = true
			list = append(list, r.URL)
		}
	}
	return list
}

// Files checks the files that a page loads from its own host: its scripts, styles and first images. These can change
// while the page does not. Files updates the digest and the images in known.
func (c Checker) Files(ctx context.Context, p *webpage.Page, known *PageResources) (signs []webpage.Sign) {
	known.Digest = 0
	getAndDigest := func(u *url.URL) []byte {
		a := c.Client.Get(ctx, u, nil)
		if !a.OK() {
			return nil
		}
		known.Digest += crc32.ChecksumIEEE(a.Body)
		return a.Body
	}
	const maxStyles, maxScripts, maxImages = 4, 12, 4
	for _, u := range sameHostURLs(p, webpage.Style, maxStyles) {
		getAndDigest(u) // styles only contribute to the digest
	}
	for _, u := range sameHostURLs(p, webpage.Script, maxScripts) {
		script := &webpage.Page{Code: []string{string(getAndDigest(u))}}
		signs = append(signs, annotateLocation(u, c.Lexicon.Signs(c.Client.Website, script))...)
	}
	images := map[string]ImageBaseline{}
	for _, u := range sameHostURLs(p, webpage.Image, maxImages) {
		file := getAndDigest(u)
		accepted := known.Images[u.RequestURI()]
		if sum := crc32.ChecksumIEEE(file); file != nil && sum != accepted.Sum {
			// Editors upload a new image under a new name, whereas intruders overwrite it. Accept a change only if less
			// than half of the image differs.
			current := ImageBaseline{Sum: sum, Grid: webpage.GridOf(file)}
			if changedPercent := accepted.Grid.PercentDifferent(current.Grid); changedPercent < 50 {
				accepted = current
			} else {
				signs = append(signs, webpage.NewSign(webpage.Defaced, webpage.Odd, "a picture has been overwritten",
					"图片被替换", fmt.Sprintf("%s (%08x)", u.Path, sum)))
			}
		}
		images[u.RequestURI()] = accepted
	}
	known.Images = images
	return signs
}

// annotateLocation adds u to the reason of each sign, in place. It skips the signs of leaked personal data, which
// already name their URL.
func annotateLocation(u *url.URL, signs []webpage.Sign) []webpage.Sign {
	for i, s := range signs {
		if at := webpage.Clip(u.RequestURI()); s.Kind != webpage.Leak {
			signs[i].Why = s.Why + " in " + at
			signs[i].WhyZH = s.WhyZH + "，位于 " + at
		}
	}
	return signs
}

// CheckLinks follows a few of a page's links, new ones first, and returns the conclusive signs (those of weight
// webpage.Sure) of the linked pages. It also records the attachments of all these pages in known. Checker.Attachments
// downloads and inspects them later.
func (c Checker) CheckLinks(ctx context.Context, p *webpage.Page, known *PageResources) (signs []webpage.Sign) {
	const linksPerPass, maxRemembered = 8, 500
	key := func(u *url.URL) uint32 { return crc32.ChecksumIEEE([]byte(u.RequestURI())) }
	// Treat the pages that p shows in frames as part of p, and begin with their conclusive signs.
	p, signs = c.withFrames(ctx, p)
	links := sameHostURLs(p, webpage.Link, maxRemembered)
	// frontLinks holds the URLs whose attachments are tracked: the website's front page, the pages that it links to,
	// and the pages that still have findings.
	frontLinks := map[string]bool{c.Client.Website.String(): true}
	for _, u := range links {
		frontLinks[u.String()] = true
	}
	for _, link := range known.LinksWithFindings {
		frontLinks[link] = true
	}
	// Forget the attachments of pages that are no longer linked, unless they are still queued.
	known.removeAttachments(func(a Attachment) bool {
		return !frontLinks[a.Page] && a.UnreadReason != errQueued.Error()
	})
	if len(known.Attachments) < attachmentsMax {
		known.OverflowPage = ""
	}
	// p is the front page, so its attachments are recorded under the website's own URL.
	c.discoverAttachments(c.Client.Website.String(), p, frontLinks, known)
	// Choose the links to follow. Links with findings are removed here and added back below, so that they do not count
	// toward linksPerPass. Unsafe links are never followed, and documents are handled as attachments.
	links = slices.DeleteFunc(links, func(u *url.URL) bool {
		return slices.Contains(known.LinksWithFindings, u.String()) || !isSafeToFetch(u) ||
			textextract.IsDocumentName(u.Path)
	})
	// known.Read lists the followed links. Links never followed have the index -1 and come first, and then the least
	// recently followed.
	slices.SortStableFunc(links, func(a, b *url.URL) int {
		return slices.Index(known.Read, key(a)) - slices.Index(known.Read, key(b))
	})
	links = links[:min(len(links), linksPerPass)]
	for _, link := range known.LinksWithFindings {
		if u, err := url.Parse(link); err == nil {
			links = append(links, u)
		}
	}
	known.LinksWithFindings = nil
	for _, u := range links {
		// Record the link as the most recently followed, and forget the oldest links beyond maxRemembered.
		recent := known.Read[max(0, len(known.Read)-maxRemembered):]
		recent = slices.DeleteFunc(recent, func(k uint32) bool { return k == key(u) })
		known.Read = append(recent, key(u))
		found := keepCertainSigns(c.checkLinkedPage(ctx, u, frontLinks, known))
		signs = append(signs, annotateLocation(u, found)...)
		if len(found) > 0 && len(known.LinksWithFindings) < linksPerPass {
			known.LinksWithFindings = append(known.LinksWithFindings, u.String())
		}
	}
	return signs
}

// isSafeToFetch reports whether u may be fetched. It excludes programs, audio, video, and links that may have side
// effects.
func isSafeToFetch(u *url.URL) bool {
	return !webpage.MayHaveSideEffects(u) && !webpage.IsProgram(u.Path) &&
		!slices.Contains(strings.Fields(".mp4 .mp3 .flv .avi .wmv .mov"), strings.ToLower(path.Ext(u.Path)))
}

// checkLinkedPage evaluates a linked page and records its attachments. A link that turns out to be a file is recorded
// as an attachment itself.
func (c Checker) checkLinkedPage(
	ctx context.Context, u *url.URL, frontLinks map[string]bool, known *PageResources,
) []webpage.Sign {
	response := c.Client.Get(ctx, u, nil)
	// A successful response that is not a page, or that could not be received in full, is treated as a file.
	if response.Status/100 == 2 && (!isPage(response) || response.Err != nil) {
		// The arguments are the attachment's URL and the URL of its page. Here the file counts as its own page.
		known.findOrAddAttachment(u.String(), u.String())
		return nil
	}
	if !response.OK() {
		return nil
	}
	view := c.Read(ctx, response)
	// Read sets Outline, a summary of the page, only if a complete page was received. Otherwise do not look for frames
	// and attachments.
	if view.Outline == nil {
		return view.Signs
	}
	combined, frameSigns := c.withFrames(ctx, view.Page)
	c.discoverAttachments(u.String(), combined, frontLinks, known)
	return append(view.Signs, frameSigns...)
}
