package prefetch

import "unsafe"

// Value starts to load all of *p, so that its cache lines arrive together instead of one after the other.
func Value[T any](p *T) {
	Range(unsafe.Pointer(p), int(unsafe.Sizeof(*p)))
}
