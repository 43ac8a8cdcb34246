package checks

import (
	"context"
	"slices"
	"time"

	"fengsui/analyze/personal"
	"fengsui/analyze/webpage"
	"fengsui/node/feature/website/browser"
	"fengsui/node/infra/textextract"
)

// Evaluation is the result of checking a URL once, without a baseline.
type Evaluation struct {
	URL              string         `json:"url" doc:"where the redirects ended"`
	Verdict          string         `json:"verdict" enum:"harmful,suspicious,clean,unknown"`
	Title            string         `json:"title,omitempty"`
	Signs            []webpage.Sign `json:"signs,omitempty"`
	Trace            []browser.Step `json:"trace,omitempty"`
	Screenshot       []byte         `json:"picture,omitempty" doc:"JPEG"`
	IncompleteReason string         `json:"partial,omitempty" doc:"why no browser has finished the page"`
}

// Evaluate runs every check that needs no baseline.
func (c Checker) Evaluate(ctx context.Context) Evaluation {
	answer := c.Get(ctx)
	view := c.Read(ctx, answer)
	result := Evaluation{URL: webpage.Clip(answer.URL.String()), Title: view.Page.Title, Verdict: "clean"}
	// A URL that serves a document is checked as an attachment. Otherwise, if a server answered, run the page checks.
	isDocument := answer.Status/100 == 2 && !isPage(answer) && !textextract.IsText(answer.Body) &&
		!textextract.IsMedia(answer.Body)
	if isDocument {
		var file Attachment
		c.readAttachment(ctx, &file, c.getFile(ctx, answer.URL))
		view.Signs = slices.DeleteFunc(view.Signs, func(s webpage.Sign) bool {
			return s.Kind == webpage.Leak
		})
		result.IncompleteReason = file.UnreadReason
		if file.LeakCounts != "" {
			view.Signs = append(view.Signs, leakSign(answer.URL, file.LeakCounts))
		}
	} else if answer.Address.IsValid() {
		view.Signs = slices.Concat(view.Signs, c.CheckCloaking(ctx, view).Signs,
			c.Files(ctx, view.Page, &PageResources{}))
		rendered, err := c.Render(ctx)
		if err != nil {
			result.IncompleteReason = err.Error()
		}
		view.Signs = append(view.Signs, rendered.Signs...)
		result.Trace = rendered.Trace
		if !view.Leaks() {
			result.Screenshot = rendered.Screenshot
		}
	}
	// Keep up to ten signs (indications of a problem) of each kind, the most serious first. The first decides the
	// verdict.
	result.Signs = Mask(webpage.MostSuspicious(view.Signs, 10))
	switch {
	case len(result.Signs) > 0 && result.Signs[0].Weight == webpage.Sure:
		result.Verdict = "harmful"
	case len(result.Signs) > 0 && result.Signs[0].Weight == webpage.Odd:
		result.Verdict = "suspicious"
	case !answer.OK() || ctx.Err() != nil || result.IncompleteReason != "":
		result.Verdict = "unknown"
	}
	result.Signs = append(result.Signs, ReachabilitySigns(answer, time.Now())...)
	return result
}

// Mask redacts personal numbers in signs, in place.
func Mask(signs []webpage.Sign) []webpage.Sign {
	for i, s := range signs {
		signs[i].Why, signs[i].WhyZH, signs[i].Subject = personal.Redact(s.Why), personal.Redact(s.WhyZH),
			personal.Redact(s.Subject)
	}
	return signs
}
