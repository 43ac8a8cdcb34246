package checks

import (
	"context"
	"slices"

	"fengsui/analyze/webpage"
)

// framesMax is how many frames and redirects of a page are read, including nested ones.
const framesMax = 6

// withFrames reads the pages of the same host that p shows in frames or redirects to, since a visitor sees them as part
// of it. It returns p with their references and scripts added, and those of their signs (indications of a problem) that
// have the weight webpage.Sure.
func (c Checker) withFrames(ctx context.Context, p *webpage.Page) (combined *webpage.Page, signs []webpage.Sign) {
	combined = new(*p)
	combined.Refs = slices.Clone(p.Refs)
	combined.Code = slices.Clone(p.Code)
	seen := map[string]bool{p.URL.RequestURI(): true}
	for i := 0; i < len(combined.Refs) && len(seen) <= framesMax; i++ {
		r := combined.Refs[i]
		shown := r.Use == webpage.Frame || r.Use == webpage.Redirect
		if !shown || r.URL.Host != p.URL.Host || seen[r.URL.RequestURI()] || !isSafeToFetch(r.URL) {
			continue
		}
		// the text means "attachment", and makes mayBeFile accept the link
		attachmentRef := webpage.Ref{Use: webpage.Link, URL: r.URL, Text: "附件"}
		if documentExtension(r) != "" {
			combined.Refs = append(combined.Refs, attachmentRef)
			continue
		}
		seen[r.URL.RequestURI()] = true
		switch a := c.Client.Get(ctx, r.URL, nil); {
		case a.Status/100 == 2 && (!isPage(a) || a.Err != nil):
			combined.Refs = append(combined.Refs, attachmentRef)
		case a.OK():
			v := c.Read(ctx, a)
			signs = append(signs, annotateLocation(r.URL, onlySure(v.Signs))...)
			if v.Outline != nil {
				combined.Refs = append(combined.Refs, v.Page.Refs...)
				combined.Code = append(combined.Code, v.Page.Code...)
			}
		}
	}
	return combined, signs
}

func onlySure(signs []webpage.Sign) []webpage.Sign {
	return slices.DeleteFunc(signs, func(s webpage.Sign) bool { return s.Weight < webpage.Sure })
}
