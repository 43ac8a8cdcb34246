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
		ref := combined.Refs[i]
		shown := ref.Use == webpage.Frame || ref.Use == webpage.Redirect
		if !shown || ref.URL.Host != p.URL.Host || seen[ref.URL.RequestURI()] || !isSafeToFetch(ref.URL) {
			continue
		}
		// the text means "attachment", and makes mayBeFile accept the link
		attachmentRef := webpage.Ref{Use: webpage.Link, URL: ref.URL, Text: "附件"}
		if documentExtension(ref) != "" {
			combined.Refs = append(combined.Refs, attachmentRef)
			continue
		}
		seen[ref.URL.RequestURI()] = true
		switch response := c.Client.Get(ctx, ref.URL, nil); {
		case response.Status/100 == 2 && (!isPage(response) || response.Err != nil):
			combined.Refs = append(combined.Refs, attachmentRef)
		case response.OK():
			view := c.Read(ctx, response)
			signs = append(signs, annotateLocation(ref.URL, keepCertainSigns(view.Signs))...)
			if view.Outline != nil {
				combined.Refs = append(combined.Refs, view.Page.Refs...)
				combined.Code = append(combined.Code, view.Page.Code...)
			}
		}
	}
	return combined, signs
}

func keepCertainSigns(signs []webpage.Sign) []webpage.Sign {
	return slices.DeleteFunc(signs, func(s webpage.Sign) bool { return s.Weight < webpage.Sure })
}
