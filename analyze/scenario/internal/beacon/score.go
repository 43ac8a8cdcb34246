package beacon

import (
	"fmt"
	"strings"
	"time"

	"fengsui/internal/bilingual"
)

// Text is one text in English and Chinese.
type Text bilingual.Text

// Finding describes a series that looks like a beacon of malware. A series is the recent calls (connections or
// requests) of one host to one server. It is steady if the calls come at regular intervals.
type Finding struct {
	Reason Text
	Grade  Grade
	Points []Point
}

// Grade says how much a finding weighs.
type Grade uint8

// These are the grades, from the gravest.
const (
	Serious     Grade = iota
	Moderate          // the server is inside the site, or is not reached
	Unconfirmed       // the calls are steady, but nothing tells them from those of an ordinary program
)

// Point is one call of a finding.
type Point struct {
	Start    time.Time
	Bytes    int64 // in both directions
	HasBytes bool  // false while the connection is open
}

const (
	// threshold is the score from which a steady series is reported.
	threshold = 5
	// The next four apply while the site has not learnt what is usual. All but the first give unconfirmed findings.
	thresholdWithSigns   = 4 // for strong signs
	thresholdUnconfirmed = 4
	thresholdForNew      = 3 // for a new outside server at a small site, or for one with an unproven name
	thresholdForBare     = 2 // for an outside server without a name, or on an unusual port
	// A server is new on the first newDays days on which it is used.
	newDays        = 2
	minDuration    = 20 * time.Second
	longDuration   = 12 * time.Hour // longer than a working day
	slowInterval   = 2 * time.Minute
	bulkBytes      = 256 << 10
	rareHosts      = 2 // a server or TLS fingerprint is rare if at most this many hosts use it
	minPolledHosts = 3 // a host that calls this many inside servers regularly is taken for a monitoring system
)

// scorecard adds up the points of a series. More points mean more suspicion. Added points come with a reason for the
// finding, and subtracted points have none.
type scorecard struct {
	points  int
	reasons []Text
}

func (s *scorecard) addReason(points int, en, zh string) {
	s.points += points
	s.reasons = append(s.reasons, Text{ZH: zh, EN: en})
}

// weighSigns returns the points for a set of signs. A sign is an oddity in a call's handshake or request, such as a
// self-signed certificate.
func weighSigns(signs sign, isOutside bool) (points int) {
	for _, weight := range signWeights {
		switch {
		case signs&weight.sign == 0:
		case isOutside:
			points += weight.outside
		default:
			points += weight.inside
		}
	}
	return points
}

// scoreSeries returns a finding if a steady series reaches the threshold. call is its latest call.
//
// census records which hosts use each server, and on how many days. After learnDays days of observation of at least
// commonHosts hosts, it is assumed to know the site's usual servers.
//
// m describes the series. m.signPoints is the result of weighSigns for it. m.isJittered means that its intervals,
// though steady, vary as if a random delay had been added to each.
func scoreSeries(call *Call, m measurement, census *Census, learnDays int) *Finding {
	card := scorecard{points: m.signPoints, reasons: make([]Text, 0, 8)}
	if !call.isOutside {
		// A host that calls several inside servers regularly is monitoring them. The roles in the census are reversed
		// here: the entry stands for the host, and its users are the servers that the host calls.
		key := censusKey{subjectPoller, call.host.String()}
		polled := census.recordUse(key, hashBytes(hashSeed, []byte(call.Server)), time.UnixMilli(call.start))
		if polled.users >= minPolledHosts {
			card.points -= 3
		}
	}
	if len(m.samples) < countNeededCalls(call, m) || m.duration < minDuration {
		return nil
	}
	// Programs that look up their servers over HTTP also go by unproven names, so a timer alone is not enough.
	if call.isUnproven {
		if !m.isJittered && m.signPoints < strongSignPoints {
			return nil
		}
		card.addReason(0, "the name is that of a well-known service, but DNS gave other addresses for it",
			"自称访问常用服务，但 DNS 解析出的是其他地址")
	}
	card.scoreBehaviour(m)
	card.scoreOtherUsers(call)
	// siteDays counts the days on which the census saw any call.
	hasHistory := call.server.siteDays > learnDays
	var grade Grade
	var isReported bool
	if hasHistory && call.server.siteHosts >= commonHosts {
		grade, isReported = card.gradeAfterLearning(call, m)
	} else {
		grade, isReported = card.gradeBeforeLearning(call, m, hasHistory)
	}
	if !isReported {
		return nil
	}
	if !call.isOutside {
		grade = max(grade, Moderate)
	}
	return describeSeries(m, card, grade)
}

// gradeAfterLearning adds the points for a rare or new server, and reports whether the series reaches the threshold.
func (s *scorecard) gradeAfterLearning(call *Call, m measurement) (Grade, bool) {
	if isUnexplained(call, m) {
		s.addBareReason(2)
	}
	if call.server.users == 1 {
		s.addReason(1, "no other host uses the server", "没有其他主机访问该服务器")
	}
	isNew := call.server.days <= newDays
	switch {
	case !isNew:
	case call.isOutside:
		s.scoreNewOutsideServer(call, m)
	case m.isJittered:
		s.addReason(1, "the server is new to this site", "本单位此前很少访问该服务器")
	}
	grade := Serious
	if isRetrying(m) {
		// A new server that never answers may be a controller that is blocked. A known one has merely gone down.
		grade = Unconfirmed
		if isNew {
			grade = Moderate
		}
	}
	return grade, s.points >= threshold
}

// gradeBeforeLearning is gradeAfterLearning for a new or small site, where nearly every server is rare and new.
// hasHistory means that the site is small, but not new.
func (s *scorecard) gradeBeforeLearning(call *Call, m measurement, hasHistory bool) (Grade, bool) {
	isBare := isUnexplained(call, m)
	switch {
	case isBare && !m.isVouched:
		s.addBareReason(2)
	// Devices look up a name and then leave it out of the handshake, which is one oddity and not two.
	case isBare && m.signs&signNoServerName != 0:
		s.addBareReason(0)
	case isBare:
		s.addBareReason(1)
	}
	needed := threshold
	if m.signPoints >= strongSignPoints {
		needed = thresholdWithSigns
	}
	if s.points >= needed && !isRetrying(m) {
		return Serious, true
	}
	switch {
	case isBare:
		needed = thresholdForBare
	case call.isOutside && hasHistory, call.isUnproven && !m.isRecognised:
		needed = thresholdForNew
	default:
		needed = thresholdUnconfirmed
	}
	return Unconfirmed, s.points >= needed && call.server.days <= newDays
}

// isUnexplained reports whether an outside server is called without a name or on an unusual port, although the calls
// are not those of a known application.
func isUnexplained(call *Call, m measurement) bool {
	return call.isOutside && call.isBare && !m.isRecognised
}

// isRetrying reports whether the calls look like retries to a server that is down.
func isRetrying(m measurement) bool { return m.isFruitless && m.signPoints < strongSignPoints }

func (s *scorecard) addBareReason(points int) {
	s.addReason(points, "the server is called without a name or on an unusual port", "不使用域名或常用端口")
}

// countNeededCalls returns how many calls a series needs before it can be reported. The less other evidence there is,
// the more calls are needed to rule out chance.
func countNeededCalls(call *Call, m measurement) int {
	isOdd := m.signPoints > 0 || isUnexplained(call, m)
	switch {
	case m.signPoints >= strongSignPoints:
		return minCallsWithSigns
	case !m.isJittered, isOdd && m.sizes.areAlike:
		return minCalls
	}
	return minCallsAlone // the jittered timing is the main evidence
}

func (s *scorecard) scoreBehaviour(m measurement) {
	switch {
	case m.isJittered:
		s.addReason(2, "the intervals vary at random within a narrow range", "间隔在一定范围内随机抖动")
	case m.interval > slowInterval: // the timer of an updater
		s.points -= 2
	}
	switch {
	case m.sizes.median > bulkBytes: // a video or a backup
		s.points -= 3
	case m.sizes.areAlike:
		s.addReason(1, "the calls are alike in size", "每次的数据量相近")
	}
}

// scoreOtherUsers subtracts points if the server is used by several hosts, or has been for some days.
func (s *scorecard) scoreOtherUsers(call *Call) {
	switch {
	case call.server.users <= rareHosts:
	case call.isOutside:
		s.points--
	default: // agents that report to their server
		s.points -= 2
	}
	if call.server.days > newDays {
		s.points--
	}
}

// scoreNewOutsideServer scores a server on its first days.
func (s *scorecard) scoreNewOutsideServer(call *Call, m measurement) {
	s.addReason(2, "the server is new to this site", "本单位此前很少访问该服务器")
	if call.fingerprint.users > 0 && call.fingerprint.users <= rareHosts {
		s.addReason(1, "at most two hosts have this TLS fingerprint", "至多两台主机使用该 TLS 客户端指纹")
	}
	if m.duration >= longDuration && !m.isRecognised { // cameras and chat programs never rest
		s.addReason(2, "the calls have gone on for over 12 hours", "已持续 12 小时以上")
	}
}

func describeSeries(m measurement, card scorecard, grade Grade) *Finding {
	for _, weight := range signWeights {
		if m.signs&weight.sign != 0 {
			card.reasons = append(card.reasons, weight.Text)
		}
	}
	if grade == Unconfirmed {
		card.addReason(0, "ordinary programs call like this too, so the host is not suspected",
			"正常程序也会这样连接，因此不据此怀疑该主机")
	}
	interval := m.interval.Round(time.Second)
	english := []string{fmt.Sprintf("%d calls, about every %s", len(m.samples), interval)}
	chinese := []string{fmt.Sprintf("连续 %d 次，约每 %.0f 秒一次", len(m.samples), interval.Seconds())}
	for _, reason := range card.reasons {
		english = append(english, reason.EN)
		chinese = append(chinese, reason.ZH)
	}
	finding := &Finding{
		Reason: Text{ZH: strings.Join(chinese, "；"), EN: strings.Join(english, "; ")},
		Grade:  grade,
	}
	for _, s := range m.samples {
		finding.Points = append(finding.Points, Point{time.UnixMilli(s.start), s.totalBytes(), s.hasSizes})
	}
	return finding
}
