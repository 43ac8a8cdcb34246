package checks

import (
	"context"
	"slices"

	"fengsui/analyze/webpage"
)

// framesMax is how many frames and redirects of a page are read, including nested ones.
const framesMax = 6

// withFrames fetches the pages of the same host that p shows in frames or redirects to, since a visitor sees them as
// part of p. combined is p with the references and scripts of those pages added. signs are the indications of a problem
// that were found on those pages, limited to the certain ones (weight webpage.Sure).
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
		// A frame that shows a file instead of a page is added as a link, so that it is later checked as an attachment.
		// The link text is Chinese for "attachment", which makes mayBeFile accept the link.
		attachmentRef := webpage.Ref{Use: webpage.Link, URL: ref.URL, Text: "附件"}
		if documentExtension(ref) != "" {
			combined.Refs = append(combined.Refs, attachmentRef)
			continue
		}
		seen[ref.URL.RequestURI()] = true
		switch response := c.Client.Get(ctx, ref.URL, nil); {
		// The request succeeded, but the response is a download or could not be read completely.
		case response.Status/100 == 2 && (!isPage(response) || response.Err != nil):
			combined.Refs = append(combined.Refs, attachmentRef)
		case response.OK():
			view := c.Read(ctx, response)
			signs = append(signs, annotateLocation(ref.URL, keepCertainSigns(view.Signs))...)
			// Outline is set only if a complete page was received.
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
