//go:build !libpcap

package source

import (
	"context"
	"fmt"
)

// Libpcap returns a source whose Run fails: this program was built without libpcap.
func Libpcap(iface string, _ LiveOptions) Source { return noLibpcap{iface} }

type noLibpcap struct{ iface string }

// Run implements Source.
func (l noLibpcap) Run(context.Context, func(*Frame) error) error {
	return fmt.Errorf("capturing %s: %w: built without libpcap; build with: go build -tags libpcap", l.iface,
		ErrPlatform)
}

// Counters implements Source.
func (l noLibpcap) Counters() Counters { return Counters{} }
