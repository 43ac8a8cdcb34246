package webpage

import (
	"net/url"
)

// Judge is the earlier name of [Baseline.Evaluate].
//
// Deprecated: Use [Baseline.Evaluate].
func (b *Baseline) Judge(current *Outline, signs []Sign) (alarms []Sign) {
	return b.Evaluate(current, signs)
}

// Acts is the earlier name of [MayHaveSideEffects].
//
// Deprecated: Use [MayHaveSideEffects].
func Acts(u *url.URL) bool {
	return MayHaveSideEffects(u)
}

// StandIn is the earlier name of [Baseline.DetectPlaceholder].
//
// Deprecated: Use [Baseline.DetectPlaceholder].
func (b *Baseline) StandIn(l Lexicon, home *url.URL, p *Page) (notice string, ok bool) {
	return b.DetectPlaceholder(l, home, p)
}

// Mark is the earlier name of [Sign.Key].
//
// Deprecated: Use [Sign.Key].
func (s Sign) Mark() string {
	return s.Key()
}

// Download is the earlier name of [DownloadSign].
//
// Deprecated: Use [DownloadSign].
func Download(from *url.URL) Sign {
	return DownloadSign(from)
}

// Foreign is the earlier name of [Lexicon.IsThirdParty].
//
// Deprecated: Use [Lexicon.IsThirdParty].
func (l Lexicon) Foreign(home, to *url.URL) bool {
	return l.IsThirdParty(home, to)
}

// Gravest is the earlier name of [MostSuspicious].
//
// Deprecated: Use [MostSuspicious].
func Gravest(signs []Sign, maxPerKind int) (out []Sign) {
	return MostSuspicious(signs, maxPerKind)
}

// Differs is the earlier name of [Grid.PercentDifferent].
//
// Deprecated: Use [Grid.PercentDifferent].
func (g Grid) Differs(other Grid) int {
	return g.PercentDifferent(other)
}
