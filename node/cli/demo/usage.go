package demo

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// resourceUsage is what nodes cost with their event stores, as Linux tells it; zero elsewhere.
type resourceUsage struct {
	cpu          time.Duration
	resident     uint64 // bytes
	proportional uint64 // the same, with pages that processes share counted once
	private      uint64 // without the pages of files, which are mostly those of the program
}

func measureUsage(nodes ...*Node) (sum resourceUsage) {
	for _, n := range nodes {
		own := strconv.Itoa(n.PID())
		for pid := range strings.FieldsSeq(own + " " + strings.Join(readProcFiles(own, "task/*/children"), " ")) {
			memory := readProcFiles(pid, "smaps_rollup")
			sum.cpu += time.Duration(sumNumbersAfter("", readProcFiles(pid, "task/*/schedstat")))
			sum.resident += sumNumbersAfter("Rss:", memory) << 10
			sum.private += sumNumbersAfter("Anonymous:", memory) << 10
			sum.proportional += sumNumbersAfter("Pss:", memory) << 10
		}
	}
	return sum
}

// readProcFiles reads files about a process.
func readProcFiles(pid, pattern string) (texts []string) {
	files, _ := filepath.Glob(filepath.Join("/proc", pid, pattern)) // the patterns are well-formed
	for _, f := range files {
		b, _ := os.ReadFile(f) // a process that has ended costs nothing
		texts = append(texts, string(b))
	}
	return texts
}

// sumNumbersAfter adds up the number that follows a word in each text.
func sumNumbersAfter(word string, texts []string) (total uint64) {
	for _, text := range texts {
		var n uint64
		_, rest, _ := strings.Cut(text, word)
		_, _ = fmt.Sscan(rest, &n) // none counts as 0
		total += n
	}
	return total
}
