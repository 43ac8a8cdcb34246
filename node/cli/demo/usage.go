package demo

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// resourceUsage is the CPU time and memory of nodes and their event stores, from Linux's /proc. It is zero on other
// systems.
type resourceUsage struct {
	cpu          time.Duration
	resident     uint64 // bytes
	proportional uint64 // PSS: resident bytes, with shared pages counted once
	private      uint64 // resident bytes without file-backed pages, which are mostly the binary
}

func measureUsage(nodes ...*Node) (sum resourceUsage) {
	for _, n := range nodes {
		own := strconv.Itoa(n.PID())
		for pid := range strings.FieldsSeq(own + " " + strings.Join(readProcFiles(own, "task/*/children"), " ")) {
			memory := readProcFiles(pid, "smaps_rollup")
			// The first number in schedstat is the CPU time in nanoseconds. smaps_rollup gives sizes in KiB.
			sum.cpu += time.Duration(sumNumbersAfter("", readProcFiles(pid, "task/*/schedstat")))
			sum.resident += sumNumbersAfter("Rss:", memory) << 10
			sum.private += sumNumbersAfter("Anonymous:", memory) << 10
			sum.proportional += sumNumbersAfter("Pss:", memory) << 10
		}
	}
	return sum
}

// readProcFiles reads the files under /proc/pid that match pattern.
func readProcFiles(pid, pattern string) (texts []string) {
	files, _ := filepath.Glob(filepath.Join("/proc", pid, pattern)) // the patterns are well-formed
	for _, f := range files {
		b, _ := os.ReadFile(f) // an exited process counts as zero
		texts = append(texts, string(b))
	}
	return texts
}

// sumNumbersAfter adds up the number that follows word in each text.
func sumNumbersAfter(word string, texts []string) (total uint64) {
	for _, text := range texts {
		var n uint64
		_, rest, _ := strings.Cut(text, word)
		_, _ = fmt.Sscan(rest, &n) // a missing number counts as 0
		total += n
	}
	return total
}
