package scenario

import (
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/ml/baseline"
	"fengsui/analyze/scenario/internal/beacon"
	"fengsui/analyze/sigma"
	"fengsui/capture/event"
)

// gauge accumulates the events of one scenario step for one key, such as an address or account, and triggers when they
// meet the step's threshold.
type gauge interface {
	// add returns a reason when the gauge triggers. The eventView is the event with its context, in which at is the
	// time at which the event counts: normally its own time, and otherwise its arrival time.
	add(*step, *eventView) *reason
}

// reason describes a measurement in English and Chinese. It is empty for a step that measures nothing.
type reason struct {
	en, zh   string
	labels   map[string]string // further metadata for the alert
	maxLevel alert.Level       // the alert is at most this severe; 0 sets no limit
}

func newReason(en, zh string, args ...any) *reason {
	return &reason{en: fmt.Sprintf(en, args...), zh: strings.TrimSpace(fmt.Sprintf(zh, translateArguments(args)...))}
}

// baselineTTL is how long the baseline of an inactive key is kept.
const baselineTTL = 180 * 24 * time.Hour

// gauges lists all kinds of gauge, by the name that scenarios use. keep is how long a gauge keeps its state without
// events. A bucket has no such value, because idleTTL computes it from the leak rate.
//
// dnswatch.Span is the longest time for which that package considers an observation. dnswatch.Race is the longest
// expected time between a forged DNS response and the genuine one.
var gauges = map[string]struct {
	make   func() gauge
	keep   time.Duration
	learns bool // its state is saved across restarts
}{
	"once":      {make: func() gauge { return once{} }},
	"bucket":    {make: func() gauge { return &bucket{} }},
	"rhythm":    {make: func() gauge { return &periodicity{} }, keep: maxInterval},
	"beacon":    {make: func() gauge { return &beaconGauge{} }, keep: beacon.MaxInterval},
	"habit":     {make: func() gauge { return &habit{} }, keep: baselineTTL, learns: true},
	"volume":    {make: func() gauge { return &volume{} }, keep: baselineTTL, learns: true},
	"generated": {make: func() gauge { return &generated{} }, keep: dnswatch.Span},
	"tunnel":    {make: func() gauge { return &tunnel{} }, keep: time.Hour},
	"flux":      {make: func() gauge { return &flux{} }, keep: time.Hour},
	"forgery":   {make: func() gauge { return &forgery{} }, keep: dnswatch.Race},

	"lone-script": {make: func() gauge { return &loneScript{} }, keep: loneScriptTTL},
	"sweep":       {make: func() gauge { return &sweepGauge{} }, keep: slowSweepWindow},
	"mail":        {make: func() gauge { return mailGauge{} }},
}

// idleTTL returns how long the gauge of a key is kept after its last event.
func (st *step) idleTTL() time.Duration {
	// A full bucket drains in count leak intervals. The product is a float64, so that it cannot overflow.
	drainTime := min(float64(st.count)*float64(st.leakInterval), float64(baselineTTL))
	return max(gauges[st.gauge].keep, time.Duration(drainTime))
}

// once triggers on every event.
type once struct{}

func (once) add(*step, *eventView) *reason { return &reason{} }

// maxEventDelay is how late an event may arrive. An earlier timestamp means that a clock was reset.
const maxEventDelay = time.Hour

// bucket is a leaky bucket. Each event adds a drop, and one drop drains in each leak interval. The gauge triggers when
// level, the number of drops in the bucket, reaches the step's count. events counts all drops added since fillingSince,
// including those that have drained.
type bucket struct {
	level, events          int
	fillingSince, lastLeak time.Time
	values                 []uint32  // hashes of distinct values, oldest first
	firstValues            [2]uint32 // backs values at first, because most keys see few
}

func (b *bucket) add(st *step, view *eventView) *reason {
	// Events with neither a time of their own nor an arrival time (Ingest) cannot be shown to be close in time, so they
	// do not add up.
	if view.Time == 0 && view.Ingest == 0 {
		b.level = 0
	}
	switch passed := view.at.Sub(b.lastLeak); {
	// The bucket is empty, or has drained completely.
	case b.level == 0 || int(passed/st.leakInterval) >= b.level:
		*b = bucket{fillingSince: view.at, lastLeak: view.at}
		b.values = b.firstValues[:0]
	case passed > 0:
		drops := int(passed / st.leakInterval)
		b.level = b.level - drops
		b.lastLeak = b.lastLeak.Add(passed.Truncate(st.leakInterval))
		b.values = b.values[min(drops, len(b.values)):]
	// The clock was set back. Keep the level and restart the timing.
	case passed < -maxEventDelay:
		b.fillingSince = view.at
		b.lastLeak = view.at
	}
	// An event normally adds one drop for each repetition that it stands for, as in "message repeated 5 times". If the
	// step names a field to measure, measuredField.read is set, and the bucket counts the distinct values of that field
	// instead.
	drops := sigma.Repeats(view.Event)
	if st.measuredField.read != nil {
		drops = 1
		view.valueBuffer = st.measuredField.appendValue(view.valueBuffer[:0], view)
		sum := crc32.ChecksumIEEE(view.valueBuffer)
		if len(view.valueBuffer) == 0 || slices.Contains(b.values, sum) {
			return nil
		}
		b.values = append(b.values, sum)
	}
	b.level = b.level + drops
	b.events = b.events + drops
	if b.level < st.count {
		return nil
	}
	b.level = 0
	took := max(view.at.Sub(b.fillingSince).Round(time.Second), time.Second)
	if st.measuredField.read != nil {
		return newReason("%[2]d different %[3]s in %[1]s", "%s内出现 %d 个不同的%s", took, b.events, st.measuredField)
	}
	return newReason("%[2]d times in %[1]s", "%s内发生 %d 次", took, b.events)
}

const (
	minInterval, maxInterval = 3 * time.Second, 2 * time.Hour
	// jitter is how far an interval may deviate from the median interval, as a fraction of that median. Nine intervals
	// in ten must stay within it.
	jitter = 0.3
)

// periodicity detects periodic events. It triggers when the intervals between the last st.count events are nearly
// equal.
type periodicity struct {
	last      time.Time
	intervals []time.Duration
}

func (p *periodicity) add(st *step, view *eventView) *reason {
	at := view.at
	// use a flow's start, because its event time is its end
	if f := view.Find(event.EventStart); f != nil && f.Type() == event.TypeTime {
		at = time.UnixMicro(int64(f.Number()))
	}
	switch pause := at.Sub(p.last); {
	case pause.Abs() > maxInterval:
		*p = periodicity{last: at}
	case pause >= minInterval:
		p.last = at
		p.intervals = append(p.intervals, pause)
	case pause > 0: // a burst counts as one event
		p.last = at
	}
	if len(p.intervals) < st.count-1 {
		return nil
	}
	sorted := slices.Sorted(slices.Values(p.intervals))
	p.intervals = slices.Delete(p.intervals, 0, 1)
	median := sorted[len(sorted)/2]
	nearMedian := func(d time.Duration) bool { return (d - median).Abs().Seconds() <= jitter*median.Seconds() }
	outliers := slices.DeleteFunc(sorted, nearMedian)
	if len(outliers) > st.count/10 {
		return nil
	}
	return newReason("%d times, about every %s", "连续 %d 次，约每 %s一次", st.count, median.Round(time.Second))
}

// habit detects a value that is unusual for the key, compared with a learnt baseline.
type habit struct{ baseline.Habit }

func (h *habit) add(st *step, view *eventView) *reason {
	// For the hour of day, pass the two hours on either side as similar values. An hour that is close to a usual one is
	// not reported.
	var near []string
	if st.measuredField.name == "hour" {
		for _, d := range []time.Duration{-2, -1, 1, 2} {
			near = append(near, strconv.Itoa(baseline.Hour(view.at.Add(d*time.Hour))))
		}
	}
	value := st.measuredField.value(view)
	if value == "" || !h.AddWithCapacity(view.at, st.limits.LearnDays, st.habitCapacity, value, near...) {
		return nil
	}
	// Alerts are masked by looking for the sensitive values of one event, that of the scenario's last step. A value
	// from an earlier step may not occur in that event, and would then stay unmasked. Such a value is therefore left
	// out of the reason. Derived fields, which are computed rather than read from the event, are always shown.
	if !st.isLast && derivedFields[st.measuredField.name] == nil {
		return newReason("an unusual %s", "%s与平时不同", st.measuredField)
	}
	// LearnDays is the length of the learning period. Without one, every value is unusual at first.
	if st.limits.LearnDays == 0 {
		return newReason("%s %s is not yet usual", "%s为 %s，此前很少出现", st.measuredField, clip(st.measuredField.read(view)))
	}
	// h.Days counts the days with activity, including today. The reason gives the number of earlier days.
	return newReason("%s %s is not among the habits of %d days", "%s为 %s，与此前 %d 天的情况不符", st.measuredField,
		clip(st.measuredField.read(view)),
		h.Days-1)
}

// volume detects an hourly amount that is far above the learnt baseline, or that drifts upward.
type volume struct{ baseline.Volume }

func (v *volume) add(st *step, view *eventView) *reason {
	amount := 1.0
	if st.measuredField.read != nil {
		view.valueBuffer = st.measuredField.appendValue(view.valueBuffer[:0], view)
		n, err := strconv.ParseUint(string(view.valueBuffer), 10, 64)
		if err != nil {
			return nil
		}
		amount = float64(n)
	}
	// found is the measured amount, and v.Usual is the baseline.
	switch verdict, found := v.Add(view.at, amount, st.limits); verdict {
	case baseline.Surge:
		return newReason("%.0f in this hour; the busiest hour of a usual day has %.0f", "本小时已达 %.0f，平日最忙的一小时为 %.0f",
			found, v.Usual)
	case baseline.Drift:
		return newReason("drift, not learnt: the busiest hour of a day has crept from %.0f to %.0f",
			"缓慢漂移，未计入基线：每日最忙的一小时已从 %.0f 升至 %.0f", v.Usual, found)
	default:
		return nil
	}
}

// generated detects domain names that look algorithmically generated.
type generated struct{ dnswatch.Generated }

func (g *generated) add(_ *step, view *eventView) *reason {
	// view.model recognizes generated names, and worst is the name that looks most generated.
	worst, found := g.Add(view.model, view.at, view.domainName())
	if !found {
		return nil
	}
	// dnswatch.Batch is the number of domains that it takes to trigger.
	r := newReason("%d domains look generated, most of all %s", "%d 个域名像是算法生成的，最明显的是 %s", dnswatch.Batch,
		worst.Domain())
	for _, f := range view.model.Reasons(worst) {
		r.en = r.en + "; " + f.Name
		r.zh = r.zh + "；" + f.NameZH
	}
	return r
}

// tunnel detects data carried in DNS messages.
type tunnel struct {
	dnswatch.Tunnel
	burst dnswatch.TunnelBurst
}

func (t *tunnel) add(_ *step, view *eventView) *reason {
	name, kind := view.domainName(), view.Text(event.DNSQuestionType)
	// The embedded Tunnel examines only answers of type TXT or NULL (text). The burst detector, which triggers sooner
	// on a quick run of messages, examines every answer that has room for arbitrary data.
	answer, text := "", ""
	if dnswatch.CarriesData(kind) {
		answer = view.Text(event.DNSAnswersData)
	}
	if kind == "TXT" || kind == "NULL" {
		text = answer
	}
	// view.newest is the time of the newest event with the same key.
	bytes, messages, found := t.Add(view.model, view.newest, name, text)
	if !found {
		bytes, messages, found = t.burst.Add(view.model, view.newest, name, kind, answer)
	}
	if found {
		return newReason("%d bytes of data in %d messages", "%[2]d 条报文夹带了 %[1]d 字节数据", bytes, messages)
	}
	return nil
}

// mayCarryData reports whether a tunnel gauge needs to see the event. Other events are skipped, so that they
// create no gauge.
func (v *eventView) mayCarryData() bool {
	return v.model.MayCarryData(v.domainText(), v.Text(event.DNSQuestionType))
}

// flux detects fast-flux domains, whose addresses keep changing.
type flux struct{ dnswatch.Flux }

func (f *flux) add(_ *step, view *eventView) *reason {
	var ttl time.Duration // without a TTL, only the addresses are evaluated
	if t := view.Find(event.DNSAnswersTTL); t != nil && t.Type() == event.TypeInt {
		ttl = time.Duration(min(t.Number(), math.MaxInt32)) * time.Second
	}
	if networks, found := f.Add(view.at, view.resolved(), ttl); found {
		return newReason("its addresses keep changing, over %d unrelated networks", "解析地址不断变化，分布在 %d 个互不相关的网段",
			networks)
	}
	return nil
}

// forgery detects a DNS query that receives two conflicting answers.
type forgery struct{ dnswatch.Forgery }

func (f *forgery) add(_ *step, view *eventView) *reason {
	addresses := view.resolved()
	if earlier, found := f.Add(view.at, addresses); found {
		return newReason("answered twice: first %s, then %s", "同一查询收到两个应答：先是 %s，后是 %s", earlier, addresses[0])
	}
	return nil
}
