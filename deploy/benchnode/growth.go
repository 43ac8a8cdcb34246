//go:build linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const (
	mib = 1 << 20

	nodeMemory  = "memory of the node"
	childMemory = "memory of its children"

	// A size counts as flat if its median grows by at most 5% plus a fixed allowance from the third quarter of the
	// samples to the last. These constants are the allowances for memory and for files, in bytes.
	memoryAllowance = 32 * mib
	fileAllowance   = mib
)

// sample holds the memory use, and the size of each top-level entry of the data directory, at one time, in bytes.
type sample map[string]int64

func (n *node) sample() sample {
	s := sample{}
	s[nodeMemory], s[childMemory] = processMemory(strconv.Itoa(n.cmd.Process.Pid))
	_ = filepath.WalkDir(n.data, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return nil //nolint:nilerr // files come and go
		}
		if info, err := d.Info(); err == nil {
			top, _, _ := strings.Cut(strings.TrimPrefix(path, n.data+"/"), "/")
			s[top] += info.Size()
		}
		return nil
	})
	return s
}

// evaluateGrowth returns a table of the samples. It also returns an error unless every size is flat in the second half
// of the run and within its bound, if it has one. It compares medians, because memory and journals fluctuate. A bound
// may be exceeded by 25%, because quotas are enforced between writes and files grow in steps.
//
// allowanceFactor multiplies memoryAllowance and fileAllowance. A factor above 1 also marks the run as short. A short
// run does not reach the bounds, so a size that has a bound is then allowed to keep growing.
func evaluateGrowth(samples []sample, bounds map[string]int64, allowanceFactor int64) (string, error) {
	if len(samples) < 8 {
		return "", fmt.Errorf("%d samples are too few to judge", len(samples))
	}
	peaks := sample{}
	for _, s := range samples {
		for name, size := range s {
			peaks[name] = max(peaks[name], size)
		}
	}
	table := "| MiB, median of quarter | 1 | 2 | 3 | 4 | peak | verdict |\n|---|---|---|---|---|---|---|\n"
	var errs []error
	smallFiles := 0
	for _, name := range slices.Sorted(maps.Keys(peaks)) {
		medians := quarterMedians(samples, name)
		peak := peaks[name]
		bound := bounds[name]
		allowedGrowth := allowanceFactor * fileAllowance
		if name == nodeMemory || name == childMemory {
			allowedGrowth = allowanceFactor * memoryAllowance
		}
		verdict := "flat"
		growth := medians[3] - medians[2]
		fivePercent := medians[2] / 20
		flat := growth <= fivePercent+allowedGrowth
		switch {
		case bound > 0 && peak > bound+bound/4:
			verdict = fmt.Sprintf("BEYOND its bound of %d", bound/mib)
			errs = append(errs, fmt.Errorf("%s has reached %d MiB, beyond its bound of %d", name, peak/mib, bound/mib))
		case bound > 0 && allowanceFactor > 1:
			verdict = fmt.Sprintf("bound of %d kept", bound/mib)
		case bound > 0 && (flat || hasNoNewPeak(samples, name, allowedGrowth)):
			verdict = fmt.Sprintf("flat, bound of %d kept", bound/mib)
		case !flat:
			verdict = "GROWS"
			errs = append(errs,
				fmt.Errorf("%s grows in the second half, from %.1f to %.1f MiB", name, inMiB(medians[2]),
					inMiB(medians[3])))
		case peak < mib/10:
			// A flat entry below 0.1 MiB is only counted, and gets no row in the table.
			smallFiles++
			continue
		}
		table += fmt.Sprintf("| %s | %.1f | %.1f | %.1f | %.1f | %.1f | %s |\n", name, inMiB(medians[0]),
			inMiB(medians[1]),
			inMiB(medians[2]), inMiB(medians[3]), inMiB(peak), verdict)
	}
	table += fmt.Sprintf("\n%d more files stay below 0.1 MiB. Flat: the last quarter exceeds the third by at most 5 %% and %d MiB (memory: %d MiB).",
		smallFiles, allowanceFactor*fileAllowance/mib, allowanceFactor*memoryAllowance/mib)
	return table, errors.Join(errs...)
}

// hasNoNewPeak reports whether a fluctuating size peaks no higher in the last quarter than in the two quarters before
// it.
func hasNoNewPeak(samples []sample, name string, allowedGrowth int64) bool {
	peak := func(part []sample) (largest int64) {
		for _, s := range part {
			largest = max(largest, s[name])
		}
		return largest
	}
	before := peak(samples[len(samples)/4 : len(samples)*3/4])
	return peak(samples[len(samples)*3/4:]) <= before+before/20+allowedGrowth
}

// quarterMedians returns the median of each quarter of the samples.
func quarterMedians(samples []sample, name string) (medians [4]int64) {
	for i := range medians {
		var sizes []int64
		for _, s := range samples[i*len(samples)/4 : (i+1)*len(samples)/4] {
			sizes = append(sizes, s[name])
		}
		slices.Sort(sizes)
		medians[i] = sizes[len(sizes)/2]
	}
	return medians
}

func inMiB(bytes int64) float64 { return float64(bytes) / mib }
