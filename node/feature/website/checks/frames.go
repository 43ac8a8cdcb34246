package checks

import (
	"context"
	"slices"

	"fengsui/analyze/webpage"
)

// framesMax is how many frames and forwardings of a page are read, nested ones included.
const framesMax = 6

// withFrames reads the pages of the same host that p shows in frames or forwards to, since a visitor sees them as part of it. It returns p with their
// references and scripts, and their sure signs.
func (l Looker) withFrames(ctx context.Context, p *webpage.Page) (whole *webpage.Page, signs []webpage.Sign) {
	whole = new(*p)
	whole.Refs, whole.Code = slices.Clone(p.Refs), slices.Clone(p.Code)
	seen := map[string]bool{p.URL.RequestURI(): true}
	for i := 0; i < len(whole.Refs) && len(seen) <= framesMax; i++ {
		r := whole.Refs[i]
		shown := r.Use == webpage.Frame || r.Use == webpage.Redirect
		if !shown || r.URL.Host != p.URL.Host || seen[r.URL.RequestURI()] || !readable(r.URL) {
			continue
		}
		offer := webpage.Ref{Use: webpage.Link, URL: r.URL, Text: "附件"} // makes an attachment of it
		if documentName(r) != "" {
			whole.Refs = append(whole.Refs, offer)
			continue
		}
		seen[r.URL.RequestURI()] = true
		switch a := l.Client.Get(ctx, r.URL, nil); {
		case a.Status/100 == 2 && (!isPage(a) || a.Err != nil):
			whole.Refs = append(whole.Refs, offer)
		case a.OK():
			v := l.Read(ctx, a)
			signs = append(signs, within(r.URL, sure(v.Signs))...)
			if v.Outline != nil {
				whole.Refs, whole.Code = append(whole.Refs, v.Page.Refs...), append(whole.Code, v.Page.Code...)
			}
		}
	}
	return whole, signs
}

func sure(signs []webpage.Sign) []webpage.Sign {
	return slices.DeleteFunc(signs, func(s webpage.Sign) bool { return s.Weight < webpage.Sure })
}
