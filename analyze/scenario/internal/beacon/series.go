package beacon

import (
	"cmp"
	"slices"
	"time"
)

const (
	// MaxInterval is the longest pause within a series.
	MaxInterval = 2 * time.Hour
	// maxSamples limits the calls that a series keeps.
	maxSamples = 32
	// Calls within burstGap of the previous one count as one. An implant may also send its results a little later,
	// so a series is tried again with longBurstGap.
	burstGap     = time.Second
	longBurstGap = 3 * time.Second
)

// Series holds the latest calls of one host to one server. A call is a connection, or one request in a connection. A
// sign is an oddity of a call, such as a self-signed certificate. The zero value is ready to use.
type Series struct {
	samples     []sample // by start
	first, last int64    // starts of the earliest and latest call, in Unix milliseconds
	certificate sign     // the certificate signs of any call so far; a resumed TLS session shows no certificate
	isVouched   bool     // any call so far was vouched for; see [Call]
	// unscored is the number of further calls that are not scored. It is set after a finding, so that a beacon is not
	// reported again for each call.
	unscored int
	isListed bool // an unconfirmed finding has been returned
}

// Add adds a call, and returns a finding if the series then looks like a beacon. The census records which hosts use
// each server. learnDays is the number of days after which it knows the site's usual servers.
func (s *Series) Add(call *Call, census *Census, learnDays int) *Finding {
	// A probe is a connection that the server did not accept. The first probe is ignored until a second one repeats it,
	// and is then added together with the second.
	if call.firstProbeStart != 0 {
		firstProbe := call.sample
		firstProbe.start = call.firstProbeStart
		s.insertSample(firstProbe)
	}
	isChanged := false
	if call.isFollowUp { // the end of a flow supplies the byte counts for a call that was added at its handshake
		isChanged = s.addSizes(call.sample)
	} else {
		isChanged = s.insertSample(call.sample)
	}
	s.certificate |= call.signs & certificateSigns
	s.isVouched = s.isVouched || call.isVouched
	if !isChanged {
		return nil
	}
	if s.unscored > 0 {
		s.unscored--
		return nil
	}
	measured, isSteady := s.measure(call.isOutside)
	if !isSteady {
		return nil
	}
	finding := scoreSeries(call, measured, census, learnDays)
	switch {
	case finding == nil:
	case finding.Grade != Unconfirmed:
		s.unscored = maxSamples
	case s.isListed: // scoring goes on, because further calls may confirm the series
		return nil
	default:
		s.isListed = true
	}
	return finding
}

func (s *Series) findSample(start int64) (index int, found bool) {
	return slices.BinarySearchFunc(s.samples, start, func(other sample, start int64) int {
		return cmp.Compare(other.start, start)
	})
}

func (s *Series) addSizes(sized sample) bool {
	index, found := s.findSample(sized.start)
	if found {
		s.samples[index] = sized
	}
	return found
}

// insertSample adds a call in order of time, because flows arrive in the order in which they end. It returns false if
// the call is part of a burst, or if the series is full and the call is older than all of its samples.
func (s *Series) insertSample(added sample) bool {
	sinceLast := time.Duration(added.start-s.last) * time.Millisecond
	if len(s.samples) == 0 || sinceLast.Abs() > MaxInterval {
		// The call starts a new series.
		*s = Series{samples: s.samples[:0], first: added.start, last: added.start}
	} else if sinceLast.Abs() < burstGap {
		s.last = max(s.last, added.start)
		return false
	}
	s.first = min(s.first, added.start)
	s.last = max(s.last, added.start)
	// A call that arrives out of order may belong to the burst of an earlier sample.
	index, _ := s.findSample(added.start - burstGap.Milliseconds())
	if index < len(s.samples) && s.samples[index].start-added.start < burstGap.Milliseconds() {
		return false
	}
	if len(s.samples) == maxSamples {
		if index == 0 {
			return false
		}
		s.samples = slices.Delete(s.samples, 0, 1)
		index--
	}
	s.samples = slices.Insert(s.samples, index, added)
	return true
}

// measurement describes the calls of a steady series.
type measurement struct {
	samples    []sample
	interval   time.Duration // the median
	isJittered bool
	duration   time.Duration // of the whole series
	signs      sign
	signPoints int
	sizes      sizeProfile
	// These two hold for most of the samples.
	isRecognised, isFruitless bool
	isVouched                 bool
}

// These are the numbers of calls that a series needs before it is measured, and before it can be reported. The less
// other evidence there is, the more calls it takes to rule out chance.
const (
	minCallsToMeasure = 5
	minCallsWithSigns = 8  // if its signs weigh at least strongSignPoints
	minCalls          = 12 // if its intervals are not jittered, or its calls are odd in some way and alike in size
	minCallsAlone     = 20 // if jittered timing is the main evidence
	// strongSignPoints is the weight of signs from which fewer and less regular calls are enough.
	strongSignPoints = 3
)

// measure describes the calls, and reports whether they are steady, which means that most intervals between them are
// close to the median. isOutside is true if the server is outside the site.
func (s *Series) measure(isOutside bool) (measurement, bool) {
	if len(s.samples) < minCallsToMeasure {
		return measurement{}, false
	}
	m := measurement{
		duration:     time.Duration(s.last-s.first) * time.Millisecond,
		signs:        s.certificate | findUsualSigns(s.samples),
		isRecognised: holdsForMost(s.samples, func(s sample) bool { return s.isRecognised }),
		isFruitless:  holdsForMost(s.samples, func(s sample) bool { return s.isFruitless }),
		isVouched:    s.isVouched,
	}
	m.signPoints = weighSigns(m.signs, isOutside)
	// The band is wide enough for a beacon with a jitter of ±50 %. Of the intervals between random calls, only about
	// half fall into it.
	band := intervalBand{low: 0.4, high: 1.7, share: 0.85}
	if m.signPoints >= strongSignPoints {
		band.share = 0.7
	}
	merged := mergeBursts(s.samples, longBurstGap)
	switch {
	case m.measureTiming(s.samples, band):
	case len(merged) >= minCalls && m.measureTiming(merged, band):
	// An attacker may have changed the interval, so try the latest calls alone, with a stricter band.
	case len(merged) > minCalls && m.measureTiming(merged[len(merged)-minCalls:], intervalBand{0.7, 1.3, 0.9}):
	default:
		return measurement{}, false
	}
	m.sizes = profileSizes(m.samples)
	if m.sizes.areAlike && countPaths(m.samples) >= minChangingPaths {
		m.signs |= signChangingPaths
		m.signPoints = weighSigns(m.signs, isOutside)
	}
	return m, true
}

// intervalBand requires that at least the fraction share of the intervals lie between low and high times their median.
type intervalBand struct{ low, high, share float64 }

// measureTiming reports whether the intervals between the samples fit the band. If so, it stores them in m.
func (m *measurement) measureTiming(samples []sample, band intervalBand) bool {
	intervals := make([]int64, 0, maxSamples)
	for i := 1; i < len(samples); i++ {
		intervals = append(intervals, samples[i].start-samples[i-1].start)
	}
	slices.Sort(intervals)
	median := float64(intervals[len(intervals)/2])
	intervals = slices.DeleteFunc(intervals, func(interval int64) bool {
		return float64(interval) < band.low*median || float64(interval) > band.high*median
	})
	if float64(len(intervals)) < band.share*float64(len(samples)-1) {
		return false
	}
	m.samples = samples
	m.interval = time.Duration(median) * time.Millisecond
	m.isJittered = isJittered(intervals, median)
	return true
}

// isJittered reports whether sorted intervals, in milliseconds, vary as if a random delay had been added to each.
func isJittered(intervals []int64, median float64) bool {
	// A timer's intervals differ only by the delays of host and network.
	const minSpreadShare, minSpreadMillis = 0.08, 400
	spread := float64(intervals[len(intervals)*3/4] - intervals[len(intervals)/4])
	if spread < max(minSpreadShare*median, minSpreadMillis) {
		return false
	}
	// The intervals of a long-polling chat program vary too, because it polls again as soon as a message arrives. But
	// many of them equal its timeout, so a cluster of nearly equal intervals rules out jitter.
	const timeoutShare = 0.01
	cluster := max(len(intervals)/3, 3)
	for i := cluster; i < len(intervals); i++ {
		if float64(intervals[i]-intervals[i-cluster]) < timeoutShare*median {
			return false
		}
	}
	return true
}

// mergeBursts leaves out the calls that follow the previous one within gap.
func mergeBursts(samples []sample, gap time.Duration) []sample {
	merged := make([]sample, 0, len(samples))
	for i, s := range samples {
		if i == 0 || s.start-samples[i-1].start >= gap.Milliseconds() {
			merged = append(merged, s)
		}
	}
	return merged
}

// findUsualSigns returns the signs that most of the calls have.
func findUsualSigns(samples []sample) (usual sign) {
	for _, weight := range signWeights {
		if holdsForMost(samples, func(s sample) bool { return s.signs&weight.sign != 0 }) {
			usual |= weight.sign
		}
	}
	return usual
}

func holdsForMost(samples []sample, holds func(sample) bool) bool {
	count := 0
	for _, s := range samples {
		if holds(s) {
			count++
		}
	}
	return count*2 > len(samples)
}

// minChangingPaths is the number of distinct URL paths from which calls of similar size get signChangingPaths.
const minChangingPaths = 3

func countPaths(samples []sample) int {
	hashes := make([]uint32, 0, maxSamples)
	for _, s := range samples {
		if s.pathHash != 0 && !slices.Contains(hashes, s.pathHash) {
			hashes = append(hashes, s.pathHash)
		}
	}
	return len(hashes)
}

type sizeProfile struct {
	median   int64 // of the bytes in both directions
	areAlike bool
}

func (s sample) totalBytes() int64 { return int64(s.sent) + int64(s.received) }

// profileSizes finds the usual size of the calls. They are alike if three in four are within 15 % of it.
func profileSizes(samples []sample) sizeProfile {
	const minSized, slackBytes = 6, 64
	sizes := make([]int64, 0, maxSamples)
	for _, s := range samples {
		if s.hasSizes {
			sizes = append(sizes, s.totalBytes())
		}
	}
	if len(sizes) < minSized {
		return sizeProfile{}
	}
	slices.Sort(sizes)
	median := sizes[len(sizes)/2]
	near := 0
	for _, size := range sizes {
		if max(size-median, median-size) <= median*15/100+slackBytes {
			near++
		}
	}
	return sizeProfile{median: median, areAlike: near*4 >= len(sizes)*3}
}
