package checks

import (
	"context"
	"slices"
	"time"

	"fengsui/analyze/document/unpack"
	"fengsui/analyze/personal"
	"fengsui/analyze/webpage"
	"fengsui/node/feature/website/browser"
)

// Evaluation is the result of checking a URL once, without a baseline (a known-good version to compare with). Each of
// its Signs is one indication of a problem. Trace lists the requests that the page made in the browser.
type Evaluation struct {
	URL        string         `json:"url" doc:"where the redirects ended"`
	Verdict    string         `json:"verdict" enum:"harmful,suspicious,clean,unknown"`
	Title      string         `json:"title,omitempty"`
	Signs      []webpage.Sign `json:"signs,omitempty"`
	Trace      []browser.Step `json:"trace,omitempty"`
	Screenshot []byte         `json:"picture,omitempty" doc:"JPEG"`
	// IncompleteReason says why the page could not be rendered, or why the document could not be read.
	IncompleteReason string `json:"partial,omitempty" doc:"why no browser has finished the page"`
}

// Evaluate runs every check that needs no baseline.
func (c Checker) Evaluate(ctx context.Context) Evaluation {
	answer := c.Get(ctx)
	view := c.Read(ctx, answer) // the parsed page, with the signs that were found in it
	result := Evaluation{URL: webpage.Clip(answer.URL.String()), Title: view.Page.Title, Verdict: "clean"}
	// A URL that serves a document is checked as an attachment. Otherwise, if a server answered, run the page checks.
	isDocument := answer.Status/100 == 2 && !isPage(answer) && unpack.Detect(answer.Body) != unpack.Text &&
		unpack.Detect(answer.Body) != unpack.Media
	if isDocument {
		var file Attachment
		c.readAttachment(ctx, &file, c.getFile(ctx, answer.URL))
		// Read searched the raw bytes for leaked personal data, as if they were a page. Replace that result with the
		// one from the document's extracted text.
		view.Signs = slices.DeleteFunc(view.Signs, func(s webpage.Sign) bool {
			return s.Kind == webpage.Leak
		})
		result.IncompleteReason = file.UnreadReason
		if file.LeakCounts != "" {
			view.Signs = append(view.Signs, leakSign(answer.URL, file.LeakCounts))
		}
	} else if answer.Address.IsValid() {
		// c.Files checks the page's scripts, styles and images. PageResources holds their state from earlier checks,
		// and is empty because there were none.
		view.Signs = slices.Concat(view.Signs, c.CheckCloaking(ctx, view).Signs,
			c.Files(ctx, view.Page, &PageResources{}))
		rendered, err := c.Render(ctx)
		if err != nil {
			result.IncompleteReason = err.Error()
		}
		view.Signs = append(view.Signs, rendered.Signs...)
		result.Trace = rendered.Trace
		// A screenshot would copy any personal data that the page leaks.
		if !view.Leaks() {
			result.Screenshot = rendered.Screenshot
		}
	}
	// Keep up to ten signs of each kind, the most suspicious first. The first sign decides the verdict by its weight:
	// Sure is conclusive, and Odd is suspicious but not conclusive.
	result.Signs = Mask(webpage.MostSuspicious(view.Signs, 10))
	switch {
	case len(result.Signs) > 0 && result.Signs[0].Weight == webpage.Sure:
		result.Verdict = "harmful"
	case len(result.Signs) > 0 && result.Signs[0].Weight == webpage.Odd:
		result.Verdict = "suspicious"
	case !answer.OK() || ctx.Err() != nil || result.IncompleteReason != "":
		result.Verdict = "unknown"
	}
	// Problems with the connection, status, speed or certificate are added last, so that they do not affect the
	// verdict.
	result.Signs = append(result.Signs, ReachabilitySigns(answer, time.Now())...)
	return result
}

// Mask redacts personal identifiers, such as identity numbers, in signs. It changes the signs in place.
func Mask(signs []webpage.Sign) []webpage.Sign {
	for i, s := range signs {
		signs[i].Why, signs[i].WhyZH, signs[i].Subject = personal.Redact(s.Why), personal.Redact(s.WhyZH),
			personal.Redact(s.Subject)
	}
	return signs
}
