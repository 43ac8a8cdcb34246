package device

import (
	"cmp"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
)

// Each device has an allowance (a token bucket) for each severity level. A flood of alerts from one device at one level
// therefore displaces neither the alerts of other devices nor more severe ones.
const (
	// Burst is how many alerts of one level a device may raise at once.
	Burst = 300
	// PerMinute is the rate at which that allowance is renewed.
	PerMinute = 30
	// DevicesMax is how many devices are counted and limited separately.
	DevicesMax = 1000

	// refillTime is how long an empty allowance takes to become full.
	refillTime = Burst * time.Minute / PerMinute
)

// Others is the name under which the devices beyond DevicesMax are counted.
const Others = "*"

// Off is a minimum level that no alert reaches, because levels run from 1 (critical) to 4 (low).
const Off alert.Level = 0

// Levels holds the minimum level that a device's report needs to become an alert of this site. ByDevice overrides
// Default, by device name. The zero value lets nothing through.
type Levels struct {
	Default  alert.Level
	ByDevice map[string]alert.Level
}

// Of returns the minimum level of the named device.
func (l *Levels) Of(name string) alert.Level {
	if level, ok := l.ByDevice[name]; ok {
		return level
	}
	return l.Default
}

// Counts describes what one device has reported since the detector was made.
type Counts struct {
	Name, Kind string
	Reported   uint64 // alerts of any level in its logs
	Severe     uint64 // those of them that are high or critical
	Raised     uint64 // those that became alerts
	Held       uint64 // those that exceeded the allowance
	Last       time.Time
	LastHeld   time.Time
}

type deviceState struct {
	Counts
	allowances [alert.Low + 1]*rate.Limiter // by level
}

// Detector raises the alerts that other security devices, such as firewalls, report in their logs. It is safe for
// concurrent use.
type Detector struct {
	isOwn  func(netip.Addr) bool
	levels atomic.Pointer[Levels]
	held   atomic.Uint64

	mu      sync.Mutex
	devices map[string]*deviceState
}

// NewDetector returns a detector that only counts until SetLevels is called. isOwn reports whether an address is the
// site's own.
func NewDetector(isOwn func(netip.Addr) bool) *Detector {
	d := &Detector{isOwn: isOwn, devices: map[string]*deviceState{}}
	d.SetLevels(Levels{})
	return d
}

// SetLevels replaces the minimum levels. The caller must not modify them afterwards.
func (d *Detector) SetLevels(levels Levels) { d.levels.Store(&levels) }

// Evaluate returns the alert that e reports if it reaches its device's minimum level, and nil otherwise.
func (d *Detector) Evaluate(e *event.Event) *alert.Alert {
	a := Convert(e, d.isOwn)
	if a == nil {
		return nil
	}
	minLevel := d.levels.Load().Of(firstLabel(a, alert.LabelDevice))
	d.countReport(a)
	// Grade is the level that Convert has assigned, which a.Level returns too. A higher number is less severe.
	if a.Grade > minLevel {
		return nil
	}
	return a
}

func firstLabel(a *alert.Alert, key string) string {
	if values := a.Metadata[key]; len(values) > 0 {
		return values[0]
	}
	return ""
}

func (d *Detector) countReport(a *alert.Alert) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	state := d.stateOf(a, now)
	state.Last = now
	state.Reported++
	if a.Grade <= alert.High {
		state.Severe++
	}
}

// Admit reports whether an alert is within its device's allowance. It admits all alerts of other detectors. Call it
// after suppression and aggregation, so that neither suppressed nor repeated alerts use up the allowance.
func (d *Detector) Admit(a *alert.Alert) bool {
	if a.Detector != alert.Device {
		return true
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	state := d.stateOf(a, now)
	level := min(a.Level(), alert.Low)
	if state.allowances[level] == nil {
		state.allowances[level] = rate.NewLimiter(rate.Every(time.Minute/PerMinute), Burst)
	}
	// An aggregated alert stands for a.Count reports, but takes only one token.
	if state.allowances[level].AllowN(now, 1) {
		state.Raised += a.Count
		return true
	}
	state.Held += a.Count
	state.LastHeld = now
	d.held.Add(a.Count)
	return false
}

// stateOf returns the state of an alert's device, and adds it if it is new. The caller holds mu.
func (d *Detector) stateOf(a *alert.Alert, now time.Time) *deviceState {
	name, kind := firstLabel(a, alert.LabelDevice), firstLabel(a, alert.LabelDeviceKind)
	if d.devices[name] == nil && len(d.devices) >= DevicesMax && !d.evictQuiet(now) {
		name, kind = Others, ""
	}
	if d.devices[name] == nil {
		d.devices[name] = &deviceState{Counts: Counts{Name: name, Kind: kind, Last: now}}
	}
	return d.devices[name]
}

// evictQuiet evicts one device that has been quiet for refillTime, and reports whether there was one. The allowances of
// such a device are full again, so the eviction cannot give it extra alerts. The caller holds mu.
func (d *Detector) evictQuiet(now time.Time) bool {
	for name, state := range d.devices {
		if name != Others && now.Sub(state.Last) >= refillTime {
			delete(d.devices, name)
			return true
		}
	}
	return false
}

// Devices returns the counts of each device, by name.
func (d *Detector) Devices() []Counts {
	d.mu.Lock()
	defer d.mu.Unlock()
	list := make([]Counts, 0, len(d.devices))
	for _, state := range d.devices {
		list = append(list, state.Counts)
	}
	slices.SortFunc(list, func(a, b Counts) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// Held returns how many alerts have exceeded an allowance, including those of devices that have been forgotten.
func (d *Detector) Held() uint64 { return d.held.Load() }
