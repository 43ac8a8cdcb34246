package inspect

import "math"

// unbounded is the end of a range that has no limit.
const unbounded = math.MaxInt32

// UsesAbsoluteOffsets reports whether any keyword depends on an absolute position, so that it matters where the buffer
// begins. A relative keyword with no predecessor counts as absolute.
func (p *Program) UsesAbsoluteOffsets() bool {
	for i, step := range p.keywords {
		var relative bool
		switch t := step.(type) {
		case *Content:
			// A content without any position modifier may match anywhere, so it is skipped.
			relative = !t.HasDepth && !t.HasOffset
			if relative && !t.Relative() {
				continue
			}
		case *DataAt:
			relative = t.Relative
		case *ByteTest:
			relative = t.Source.Relative
		case *ByteJump:
			relative = t.Source.Relative && !t.FromStart
		case *ByteExtract:
			relative = t.Source.Relative
		case *ByteMath:
			relative = t.Source.Relative
		default:
			continue
		}
		if !relative || i == 0 {
			return true
		}
	}
	return false
}

// Bounds returns the range [from, to) of the buffer in which the non-negated content c must lie for the program to
// match. ok is false if the range has no known end.
//
// The modifiers offset and depth give the range directly. For distance and within, the range is derived from the range
// of the preceding content.
func (p *Program) Bounds(c *Content) (from, to int, ok bool) {
	prevEndMin, prevEndMax := int64(0), int64(0) // the range in which the previous match may have ended
	for _, step := range p.keywords {
		switch t := step.(type) {
		case *Content:
			if t.Negated {
				continue
			}
			rangeFrom, rangeTo := t.possibleRange(prevEndMin, prevEndMax)
			if t == c {
				return int(min(rangeFrom, unbounded)), int(min(rangeTo, unbounded)), rangeTo < unbounded
			}
			prevEndMin = rangeFrom + int64(len(t.Pattern))
			prevEndMax = rangeTo
		// These keywords do not move the match position. A Check tests the buffer as a whole, as bsize does.
		case *DataAt, *ByteTest, *Check:
		case *Regex:
			if !t.Negated {
				prevEndMin, prevEndMax = 0, unbounded
			}
		default:
			prevEndMin, prevEndMax = 0, unbounded
		}
	}
	return 0, unbounded, false
}

// possibleRange returns the range that may contain the content, if the previous match ended between prevEndMin and
// prevEndMax.
//
// Each modifier is a Number, which is either a variable (Var) or a constant (Plain). A constant Depth already includes
// the offset, so it is the end of the range.
func (c *Content) possibleRange(prevEndMin, prevEndMax int64) (from, to int64) {
	to = unbounded
	// The value of a variable is not known in advance, so such a content may be anywhere.
	for _, n := range []Number{c.Offset, c.Depth, c.Distance, c.Within} {
		if n.Var != NoVar && (c.HasOffset || c.HasDepth || c.HasDistance || c.HasWithin) {
			return 0, unbounded
		}
	}
	if !c.Relative() {
		if c.HasDepth {
			to = max(c.Depth.Plain, 0)
		}
		if c.HasOffset {
			from = max(c.Offset.Plain, 0)
		}
		return from, to
	}
	distance := int64(0)
	if c.HasDistance {
		distance = c.Distance.Plain
	}
	from = max(prevEndMin+distance, 0)
	// If the end could be negative, there is no upper bound, because the matcher (Content.window) treats a negative end
	// as no limit.
	if c.HasWithin && prevEndMax < unbounded && prevEndMin+c.Within.Plain+distance >= 0 {
		to = prevEndMax + c.Within.Plain + distance
	}
	return from, to
}
