//go:build !linux

package clockguard

func newKernelSource() source { return newProcessSource() }
