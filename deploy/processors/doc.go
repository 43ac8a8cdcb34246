// Package processors holds the tests that run the builds for ARM64, LoongArch and RISC-V in QEMU, below a parent site on
// x86-64, and compare their alerts with those of x86-64.
package processors
