//go:build !linux

package clockguard

// newKernelSource returns a clock source whose uptime counts from this call. Only the Linux version reads the time
// since the machine booted.
func newKernelSource() source { return newProcessSource() }
