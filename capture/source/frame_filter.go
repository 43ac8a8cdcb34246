package source

import (
	"fmt"

	"fengsui/capture/filter"
	"fengsui/capture/packet"
)

// frameFilter applies a filter expression to frames of several link types. It compiles a program for each type on first
// use.
type frameFilter struct {
	expr     *filter.Expr
	programs map[packet.LinkType]*filter.Program
	last     packet.LinkType
	program  *filter.Program // the program for last
}

func (ff *frameFilter) matches(f *Frame) (bool, error) {
	if ff.program == nil || ff.last != f.Link {
		// A frame of an unsupported link type never matches. It is not an error, because an error would also end the
		// reading of the other interfaces.
		if !f.Link.Supported() {
			return false, nil
		}
		p, ok := ff.programs[f.Link]
		if !ok {
			var err error
			p, err = ff.expr.Compile(filter.Target{Link: f.Link})
			if err != nil {
				return false, fmt.Errorf("filter on %s (%s): %w", f.Iface, f.Link, err)
			}
			if ff.programs == nil {
				ff.programs = make(map[packet.LinkType]*filter.Program)
			}
			ff.programs[f.Link] = p
		}
		ff.last = f.Link
		ff.program = p
	}
	return ff.program.Match(f.Data, f.OrigLen), nil
}
