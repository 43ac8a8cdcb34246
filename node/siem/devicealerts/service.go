// Package devicealerts stores the minimum level that an alert from another security device, such as a firewall, needs
// to become an alert of this site.
//
// This choice is one document in the ledger, the site's replicated database. A new site writes it at its first start. A
// site that was made without built-in detection has no such document. The alerts of its devices are only counted, and
// the state is "offered" until an operator decides.
package devicealerts

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/device"
	"fengsui/node/api"
	"fengsui/node/storage/docstore"
)

// Words for a minimum level, besides the names of the levels.
const (
	// LevelOff lets no alert through.
	LevelOff = "off"
	// LevelDefault makes a device follow the site's minimum level.
	LevelDefault = "default"
)

const (
	settingsID  = "site"
	auditObject = "device-alerts"
	// newSiteLevel is the minimum level of a new site.
	newSiteLevel = "high"
)

// levelByWord has no entry for LevelOff. Looking it up, or any unknown word, yields the zero value, device.Off.
var levelByWord = map[string]alert.Level{
	"critical": alert.Critical, "high": alert.High, "medium": alert.Medium, "low": alert.Low,
}

// settings is the stored choice. MinLevel is "" while nobody has chosen one for the site.
type settings struct {
	docstore.Head
	MinLevel string            `json:"min_level,omitempty"`
	Devices  map[string]string `json:"devices,omitempty"` // the minimum level of each device that has its own
}

// DeviceAlerts describes which alerts of security devices become alerts of the site.
type DeviceAlerts struct {
	State     string            `json:"state" enum:"on,off,offered" doc:"offered: the site was upgraded, and nobody has decided yet"`
	MinLevel  string            `json:"min_level" enum:"critical,high,medium,low,off" doc:"of the devices that have none of their own"`
	Burst     int               `json:"burst" doc:"alerts that one device may raise at once at each level"`
	PerMinute int               `json:"per_minute" doc:"and after that, in a minute"`
	Devices   []ReportingDevice `json:"devices" doc:"those that have reported to this node since its start, or have a level of their own"`
}

// ReportingDevice is one security device, with its counts since this node started.
type ReportingDevice struct {
	Name     string    `json:"name" doc:"as in reported_by of its alerts; * stands for the devices that are too many to list"`
	Kind     string    `json:"kind,omitempty" doc:"firewall, ips, waf, antivirus or platform"`
	MinLevel string    `json:"min_level" enum:"critical,high,medium,low,off"`
	OwnLevel bool      `json:"own_level" doc:"min_level was set for this device, and is not the site's"`
	Reported uint64    `json:"reported" doc:"alerts of any level in its logs"`
	Severe   uint64    `json:"severe" doc:"those of them that are high or critical"`
	Raised   uint64    `json:"raised" doc:"those that became alerts; repeats are added when their window closes"`
	Held     uint64    `json:"held" doc:"those that the rate limit held back"`
	Last     time.Time `json:"last,omitzero"`
	LastHeld time.Time `json:"last_held,omitzero"`
}

// DeviceLevelChange sets the minimum level of one device, or of the site.
type DeviceLevelChange struct {
	Device   string `json:"device,omitempty" maxLength:"256" doc:"its name; absent: every device without a level of its own"`
	MinLevel string `json:"min_level" enum:"critical,high,medium,low,off,default" doc:"default: the device follows the site again"`
}

// Service keeps the site's choice in force on one node.
type Service struct {
	store     *docstore.Store
	documents *docstore.Collection[*settings]
	detector  *device.Detector
	isNewSite bool

	mu      sync.Mutex // held throughout Load, so that the detector gets the newest choice last
	current settings
}

// New returns a Service that configures detector. A new site acts as if it had already stored its first choice,
// so that the first device logs can raise alerts without waiting for the write to the ledger.
func New(store *docstore.Store, detector *device.Detector, isNewSite bool) *Service {
	return &Service{
		store:     store,
		documents: docstore.Open[*settings](store, "device alert settings", 1), // holds at most one document
		detector:  detector,
		isNewSite: isNewSite,
	}
}

// read returns a copy of the stored choice that the caller may modify.
func (s *Service) read() (settings, error) {
	stored, err := s.documents.Get(settingsID)
	if errors.Is(err, docstore.ErrUnknown) {
		initial := settings{Head: docstore.Head{ID: settingsID}, Devices: map[string]string{}}
		if s.isNewSite {
			initial.MinLevel = newSiteLevel
		}
		return initial, nil
	}
	if err != nil {
		return settings{}, fmt.Errorf("read the settings of device alerts: %w", err)
	}
	chosen := *stored
	chosen.Devices = map[string]string{}
	maps.Copy(chosen.Devices, stored.Devices)
	return chosen, nil
}

// Load puts the stored choice into force.
func (s *Service) Load() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	chosen, err := s.read()
	if err != nil {
		return err
	}
	levels := device.Levels{Default: levelByWord[chosen.MinLevel], ByDevice: map[string]alert.Level{}}
	for name, word := range chosen.Devices {
		levels.ByDevice[name] = levelByWord[word]
	}
	s.current = chosen
	s.detector.SetLevels(levels)
	return nil
}

// Run follows the changes that any node of the site makes, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	for {
		changed := s.documents.Watch()
		if err := s.Load(); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
	}
}

// SaveFirstChoice stores the choice with which a new site begins, unless one is stored already.
func (s *Service) SaveFirstChoice(ctx context.Context) error {
	chosen, err := s.read()
	if err != nil || chosen.Version != 0 && chosen.MinLevel != "" { // only a stored document has a version
		return err
	}
	chosen.MinLevel = newSiteLevel
	return s.store.Commit(ctx, auditObject, "set "+chosen.MinLevel, s.documents.Put(&chosen))
}

// SetLevel stores a minimum level and puts it into force.
func (s *Service) SetLevel(ctx context.Context, change DeviceLevelChange) (DeviceAlerts, error) {
	if err := s.checkChange(change); err != nil {
		return DeviceAlerts{}, err
	}
	err := docstore.Retry(func() error {
		chosen, err := s.read()
		if err != nil {
			return err
		}
		switch {
		case change.Device == "":
			chosen.MinLevel = change.MinLevel
		case change.MinLevel == LevelDefault:
			delete(chosen.Devices, change.Device)
		default:
			chosen.Devices[change.Device] = change.MinLevel
		}
		if len(chosen.Devices) > device.DevicesMax {
			return api.Problemf(api.CodeBadRequest, "set the level of some devices to default",
				"at most %d devices can have a level of their own", device.DevicesMax)
		}
		action := strings.TrimSpace("set " + change.MinLevel + " " + change.Device)
		return s.store.Commit(ctx, auditObject, action, s.documents.Put(&chosen))
	})
	if err == nil {
		err = s.Load()
	}
	return s.List(), err
}

// checkChange refuses a device that this node does not know, because its name is most likely mistyped.
func (s *Service) checkChange(change DeviceLevelChange) error {
	if change.Device == "" {
		if change.MinLevel == LevelDefault {
			return api.Problemf(api.CodeBadRequest, "", "only a device can have the level default: name one")
		}
		return nil
	}
	isNamed := func(d ReportingDevice) bool { return d.Name == change.Device }
	// Others is not a device, but the name under which the devices beyond DevicesMax are counted.
	if change.Device == device.Others || !slices.ContainsFunc(s.List().Devices, isNamed) {
		return api.Problemf(api.CodeNotFound, "see: fengsui device list",
			"no device named %.80q has reported an alert to this node", change.Device)
	}
	return nil
}

// List describes the choice in force and the devices.
func (s *Service) List() DeviceAlerts {
	s.mu.Lock()
	chosen := s.current
	s.mu.Unlock()

	out := DeviceAlerts{State: api.BuiltinOn, MinLevel: chosen.MinLevel, Burst: device.Burst, PerMinute: device.PerMinute}
	switch chosen.MinLevel {
	case "":
		out.State, out.MinLevel = api.BuiltinOffered, LevelOff
	case LevelOff:
		out.State = api.BuiltinOff
	}
	byName := map[string]ReportingDevice{}
	for _, c := range s.detector.Devices() {
		byName[c.Name] = ReportingDevice{
			Name: c.Name, Kind: c.Kind, MinLevel: out.MinLevel, Reported: c.Reported, Severe: c.Severe,
			Raised: c.Raised, Held: c.Held, Last: c.Last, LastHeld: c.LastHeld,
		}
	}
	for name, word := range chosen.Devices {
		d := byName[name]
		d.Name, d.MinLevel, d.OwnLevel = name, word, true
		byName[name] = d
	}
	out.Devices = make([]ReportingDevice, 0, len(byName))
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		out.Devices = append(out.Devices, byName[name])
	}
	return out
}
