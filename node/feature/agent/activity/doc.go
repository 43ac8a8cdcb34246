// Package activity receives process starts, outgoing connections and changes of files from the kernel.
//
// There are two sources. The audit subsystem is available in every kernel. The package listens alongside auditd, and
// leaves the audit rules to the host's owner; see [Rules]. eBPF needs no rules, but requires kernel 5.8 or later with
// BTF. The two eBPF programs are assembled in Go, so no C compiler is needed, and are unloaded when the process exits.
// They report no files.
//
// Neither source ever blocks a process. Events that do not fit in the buffer are dropped and counted.
package activity
