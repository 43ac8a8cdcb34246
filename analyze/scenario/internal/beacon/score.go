package beacon

import (
	"fmt"
	"strings"
	"time"
)

// Text is one text in English and Chinese.
type Text struct{ EN, ZH string }

// Finding describes a series that looks like a beacon of malware. A series is the recent calls (connections or
// requests) of one host to one server. It is steady if the calls come at regular intervals.
type Finding struct {
	Reason    Text
	IsOutside bool // the server is outside the site
	Points    []Point
}

// Point is one call of a finding.
type Point struct {
	Start    time.Time
	Bytes    int64 // in both directions
	HasBytes bool  // false while the connection is open
}

const (
	// threshold is the score from which a steady series is reported.
	threshold = 5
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
	s.reasons = append(s.reasons, Text{en, zh})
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
// census records which hosts use each server, and on how many days. After learnDays days of observation, it is assumed
// to know the site's usual servers.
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
	card.scoreBehaviour(m)
	card.scoreUsers(call)
	// siteDays counts the days on which the census saw any call, and days those on which this server was called.
	hasLearnt := call.server.siteDays > learnDays
	switch {
	case call.server.days > newDays:
		card.points--
	case call.isOutside:
		card.scoreNewOutsideServer(call, m, hasLearnt)
	case hasLearnt && m.isJittered:
		card.addReason(1, "the server is new to this site", "本单位此前很少访问该服务器")
	}
	if card.points < threshold {
		return nil
	}
	return describeSeries(call, m, card)
}

// countNeededCalls returns how many calls a series needs before it can be reported. The less other evidence there is,
// the more calls are needed to rule out chance.
func countNeededCalls(call *Call, m measurement) int {
	// isBare means that the server has no name, or is called on an unusual port.
	isOdd := m.signPoints > 0 || (call.isBare && call.isOutside)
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

// scoreUsers scores how the server is addressed, and how many of the site's hosts use it.
func (s *scorecard) scoreUsers(call *Call) {
	if call.isOutside && call.isBare {
		s.addReason(2, "the server is called without a name or on an unusual port", "不使用域名或常用端口")
	}
	switch {
	case call.server.users == 1:
		s.addReason(1, "no other host uses the server", "没有其他主机访问该服务器")
	case call.server.users <= rareHosts: // neither suspicious nor reassuring
	case call.isOutside:
		s.points--
	default: // agents that report to their server
		s.points -= 2
	}
}

// scoreNewOutsideServer scores a server on its first days. During the census's learning period every server is new,
// so only a server without a name or on an unusual port earns points for being new.
func (s *scorecard) scoreNewOutsideServer(call *Call, m measurement, hasLearnt bool) {
	if !hasLearnt {
		if call.isBare {
			s.addReason(2, "the server is not known to this site", "尚不认识该服务器")
		}
		return
	}
	s.addReason(2, "the server is new to this site", "本单位此前很少访问该服务器")
	if call.fingerprint.users > 0 && call.fingerprint.users <= rareHosts {
		s.addReason(1, "at most two hosts have this TLS fingerprint", "至多两台主机使用该 TLS 客户端指纹")
	}
	if m.duration >= longDuration {
		s.addReason(2, "the calls have gone on for over 12 hours", "已持续 12 小时以上")
	}
}

func describeSeries(call *Call, m measurement, card scorecard) *Finding {
	for _, weight := range signWeights {
		if m.signs&weight.sign != 0 {
			card.reasons = append(card.reasons, weight.Text)
		}
	}
	interval := m.interval.Round(time.Second)
	english := []string{fmt.Sprintf("%d calls, about every %s", len(m.samples), interval)}
	chinese := []string{fmt.Sprintf("连续 %d 次，约每 %.0f 秒一次", len(m.samples), interval.Seconds())}
	for _, reason := range card.reasons {
		english = append(english, reason.EN)
		chinese = append(chinese, reason.ZH)
	}
	finding := &Finding{
		Reason:    Text{strings.Join(english, "; "), strings.Join(chinese, "；")},
		IsOutside: call.isOutside,
	}
	for _, s := range m.samples {
		finding.Points = append(finding.Points, Point{time.UnixMilli(s.start), s.totalBytes(), s.hasSizes})
	}
	return finding
}
