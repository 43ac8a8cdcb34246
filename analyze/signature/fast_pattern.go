package signature

import (
	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/prefilter"
	"fengsui/analyze/signature/transform"
)

// prefilterPattern is the pattern that represents a rule in the prefilter. The prefilter searches for the patterns of
// all rules at once, and a rule is tried only if its pattern is found. If pattern is nil, the rule has none and is
// tried whenever its header matches.
type prefilterPattern struct {
	pattern  []byte
	part     int // index in sig.txBuffers, the rule's conditions on each buffer; or onPayload or onNothing
	from, to int // the pattern occurs within this range of its buffer; to 0: anywhere
}

const (
	// These values of prefilterPattern.part mean that the pattern is in the packet or stream payload, or that the rule
	// has no pattern.
	onPayload = -1
	onNothing = -2
)

// fastPatternScore is the score of a content that is marked fast_pattern. Other contents score at most their length,
// which is always lower.
const fastPatternScore = 1 << 16

// choosePattern picks the prefilter pattern of the rule being built, b.out. It takes the content marked fast_pattern if
// that is usable, or else the longest content. For a rule with both payload and transaction keywords it picks from the
// payload, where the pattern is seen first.
func (b *builder) choosePattern() prefilterPattern {
	best := prefilterPattern{part: onNothing}
	bestScore := 0
	var chosen *inspect.Content
	consider := func(c *inspect.Content, part int) {
		if c.Negated {
			return
		}
		pattern := c.Pattern
		score := len(pattern)
		if c == b.fastPattern {
			// The range is the whole content, unless fast_pattern:offset,length selects a piece of it.
			pattern = pattern[b.fastPatternRange[0]:b.fastPatternRange[1]]
			score = fastPatternScore
		}
		// A buffer that grows over time, such as a body, is long, and most rules on it also match a more selective
		// buffer. Halve its score so that the other buffers are preferred, unless fast_pattern is set.
		if part >= 0 && b.out.txBuffers[part].buffer.grows && score < fastPatternScore {
			score = max(score/2, 1)
		}
		if score > bestScore {
			best = prefilterPattern{pattern: pattern, part: part}
			bestScore = score
			chosen = c
		}
	}
	if b.out.payload != nil {
		for _, step := range b.out.payload.Steps() {
			if c, ok := step.(*inspect.Content); ok {
				consider(c, onPayload)
			}
		}
		if best.part == onPayload {
			// Restrict the pattern's range only if the payload keywords are anchored by depth or offset.
			if from, to, ok := b.out.payload.Bounds(chosen); ok && b.out.hasDepthOrOffset {
				best.from = from
				best.to = to
			}
			return best
		}
	}
	for i := range b.out.txBuffers {
		if b.out.txBuffers[i].absent {
			continue // this part also matches a missing buffer, so its contents need not occur
		}
		for _, step := range b.out.txBuffers[i].program.Steps() {
			if c, ok := step.(*inspect.Content); ok {
				consider(c, i)
			}
		}
	}
	if best.part >= 0 {
		if from, to, ok := b.out.txBuffers[best.part].program.Bounds(chosen); ok {
			best.from = from
			best.to = to
		}
	}
	return best
}

// bufferPrefilter is the prefilter of one buffer under one chain of transforms.
type bufferPrefilter struct {
	field      *field.Buffer
	transforms []transform.Func
	name       string
	patterns   *prefilter.Table
}
