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
	URL        string         `json:"url" doc:"where the redirects ended"`
	Verdict    string         `json:"verdict" enum:"harmful,suspicious,clean,unknown"`
	Title      string         `json:"title,omitempty"`
	Signs      []webpage.Sign `json:"signs,omitempty"`
	Trace      []browser.Step `json:"trace,omitempty"`
	Screenshot []byte         `json:"picture,omitempty" doc:"JPEG"`
	Partial    string         `json:"partial,omitempty" doc:"why no browser has finished the page"`
}

// Evaluate runs every check that needs no baseline.
func (c Checker) Evaluate(ctx context.Context) Evaluation {
	a := c.Get(ctx)
	v := c.Read(ctx, a)
	j := Evaluation{URL: webpage.Clip(a.URL.String()), Title: v.Page.Title, Verdict: "clean"}
	if a.Status/100 == 2 && !isPage(a) && !textextract.IsText(a.Body) && !textextract.IsMedia(a.Body) {
		var file Attachment
		c.readAttachment(ctx, &file, c.getFile(ctx, a.URL))
		v.Signs = slices.DeleteFunc(v.Signs, func(s webpage.Sign) bool {
			return s.Kind == webpage.Leak
		})
		j.Partial = file.Unread
		if file.Holds != "" {
			v.Signs = append(v.Signs, leakSign(a.URL, file.Holds))
		}
	} else if a.Address.IsValid() {
		v.Signs = slices.Concat(v.Signs, c.Cloaked(ctx, v).Signs, c.Files(ctx, v.Page, &Surroundings{}))
		rendered, err := c.Render(ctx)
		if err != nil {
			j.Partial = err.Error()
		}
		v.Signs = append(v.Signs, rendered.Signs...)
		j.Trace = rendered.Trace
		if !v.Leaks() {
			j.Screenshot = rendered.Screenshot
		}
	}
	j.Signs = Mask(webpage.Gravest(v.Signs, 10))
	switch {
	case len(j.Signs) > 0 && j.Signs[0].Weight == webpage.Sure:
		j.Verdict = "harmful"
	case len(j.Signs) > 0 && j.Signs[0].Weight == webpage.Odd:
		j.Verdict = "suspicious"
	case !a.OK() || ctx.Err() != nil || j.Partial != "":
		j.Verdict = "unknown"
	}
	j.Signs = append(j.Signs, Reach(a, time.Now())...)
	return j
}

// Mask redacts personal numbers in signs, in place.
func Mask(signs []webpage.Sign) []webpage.Sign {
	for i, s := range signs {
		signs[i].Why, signs[i].WhyZH, signs[i].Subject = personal.Redact(s.Why), personal.Redact(s.WhyZH),
			personal.Redact(s.Subject)
	}
	return signs
}
