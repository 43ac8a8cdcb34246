package response

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

// Device is a firewall, switch or cloud that carries out orders. An order is a request to block or isolate an address.
// A device's ID is its name.
//
// A device is controlled according to a profile, a YAML text that lists the steps for each action on that kind of
// device. The Profile field names a built-in profile, or is empty if Text holds a custom one. If Networks is set, the
// device isolates only hosts within those networks.
type Device struct {
	docstore.Head
	driver.Access
	Profile string `json:"profile,omitempty" maxLength:"64" doc:"one of those that are shipped; without it, text describes the device"`
	// Text is the YAML of the device's profile. A built-in profile is copied here, so that an upgrade cannot change how
	// an earlier action is undone.
	Text     string   `json:"text,omitempty" maxLength:"32768" doc:"the profile as YAML. A shipped one is copied, so that no upgrade changes how an act is undone"`
	Networks []string `json:"networks,omitempty" format:"networks" maxItems:"200" doc:"it isolates hosts of these networks only; default: any"`
	Exempt   []string `json:"spare,omitempty" format:"networks" maxItems:"500" doc:"addresses and networks that it is never turned against"`
	DryRun   bool     `json:"dry,omitempty" doc:"on trial: new orders show what they would send"`
	Actions  []string `json:"acts,omitempty" readOnly:"true"`
	Leased   bool     `json:"leased,omitempty" readOnly:"true" doc:"it ends acts by itself when the line is lost"`
	// Since is when the device was added, or when DryRun last changed. The site's emergency plan creates orders
	// automatically, in response to alerts and to completed steps of a procedure. Alerts and steps from before Since
	// cause no orders on this device.
	Since time.Time `json:"since,omitzero" readOnly:"true" doc:"the plan orders nothing for what happened before"`
}

func (d Device) withoutSecret() Device {
	d.Secret = ""
	return d
}

// CanActOn reports whether the device may carry out an action. It blocks any address that is not exempt, but isolates
// only hosts in its networks, if it lists any.
func (d *Device) CanActOn(action string, target netip.Addr) bool {
	isCovered := action == plan.Block || len(d.Networks) == 0 || containsAddr(d.Networks, target)
	return isCovered && slices.Contains(d.Actions, action) && !containsAddr(d.Exempt, target)
}

// usesAgents reports whether the device stands for the agents on the site's hosts.
func (d *Device) usesAgents() bool {
	if d.Profile != "" {
		return d.Profile == driver.ViaAgent
	}
	p, err := driver.Read([]byte(d.Text))
	return err == nil && p.Via == driver.ViaAgent
}

// Profile describes a built-in profile. Via names the way in which the device is reached, such as over HTTP, by a
// script or through host agents. Settings maps each of the profile's parameters to its default. Text is the YAML.
type Profile struct {
	Name     string            `json:"name"`
	Title    notify.Text       `json:"title"`
	Via      string            `json:"via"`
	Actions  []string          `json:"acts"`
	Settings map[string]string `json:"settings,omitempty" doc:"with their defaults"`
	Text     string            `json:"text"`
}

// Profiles lists the built-in profiles.
func Profiles() (list []Profile, err error) {
	texts := driver.BuiltinProfiles()
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		p, err := driver.Read([]byte(texts[name]))
		if err != nil {
			return nil, fmt.Errorf("the profile %s: %w", name, err)
		}
		// A profile's title has the form "Chinese | English".
		zh, en, _ := strings.Cut(p.Title, " | ")
		list = append(list, Profile{
			Name:     name,
			Title:    notify.Text{ZH: zh, EN: en},
			Via:      p.Via,
			Actions:  slices.Sorted(maps.Keys(p.Acts)),
			Settings: p.Settings,
			Text:     texts[name],
		})
	}
	return list, nil
}

func (s *Service) driverOf(device *Device) (*driver.Device, error) {
	p, err := driver.Read([]byte(device.Text))
	if err != nil {
		return nil, fmt.Errorf("the profile of %s: %w", device.ID, err)
	}
	deviceDriver := &driver.Device{Access: device.Access, Profile: p, Agents: s.cfg.Agents}
	return deviceDriver, deviceDriver.Check()
}

var deviceNamePattern = lazyregexp.New(`^[\pL\d][\pL\d_.-]{0,31}$`)

// SetDevice adds or changes a device, and returns it without its secret. isMachineOwner is true if the caller owns the
// node's machine, as a user of the node's command line does.
func (s *Service) SetDevice(ctx context.Context, device Device, isMachineOwner bool) (Device, error) {
	if !deviceNamePattern.MatchString(device.ID) {
		return Device{}, docstore.Invalidf("a device's name has up to 32 letters, digits and _.-")
	}
	for _, text := range slices.Concat(device.Networks, device.Exempt) {
		if !netrange.ParseUnmapped(text).IsValid() {
			return Device{}, docstore.Invalidf("%.64q is neither an address nor a network", text)
		}
	}
	if err := s.fillDefaults(&device); err != nil {
		return Device{}, err
	}
	deviceDriver, err := s.driverOf(&device)
	if err != nil {
		return Device{}, docstore.Invalidf("%v", err)
	}
	if deviceDriver.Privileged() && !isMachineOwner {
		return Device{}, fmt.Errorf("%w: scripts and plain HTTP are set up at the node's command line", ErrNotAllowed)
	}
	// A device may act through the agents on hosts. Only the machine's owner may give such a device a custom profile.
	// The reason is that even a dry run, which needs no approval, runs the profile's check step on those hosts. Any
	// user could otherwise run arbitrary commands there.
	if deviceDriver.UsesAgents() && device.Profile == "" && !isMachineOwner {
		return Device{}, fmt.Errorf(
			"%w: use the profile agent; other agent profiles are set up at the node's command line",
			ErrNotAllowed)
	}
	if err := s.verifyQuarantineGroup(ctx, &device, deviceDriver); err != nil {
		return Device{}, err
	}
	device.Actions = slices.Sorted(maps.Keys(deviceDriver.Profile.Acts))
	// The device counts as leased only if every one of its actions has a lease.
	device.Leased = !slices.ContainsFunc(device.Actions, func(act string) bool {
		return deviceDriver.Profile.Acts[act].Lease == 0
	})
	auditedAction := strings.TrimSpace("set " + device.Profile + " " + device.Address)
	if device.LegacyAlgorithms {
		auditedAction += " --legacy-algorithms"
	}
	if err := s.cfg.Docs.Commit(ctx, "device "+device.ID, auditedAction, s.devices.Put(&device)); err != nil {
		return Device{}, err
	}
	stored, err := s.devices.Get(device.ID)
	if err != nil {
		return Device{}, err
	}
	return stored.withoutSecret(), nil
}

// fillDefaults completes a device from its profile and from its stored version. It refuses a change that needs the
// secret to be entered again, and a change of the profile or settings while the device has open orders.
func (s *Service) fillDefaults(device *Device) error {
	all, err := s.devices.All()
	if err != nil {
		return err
	}
	old := all[device.ID]
	// Copy the built-in profile if the device is new, its profile or text has changed, or it has a setting that its
	// stored copy lacks. Otherwise the device keeps that copy.
	if device.Profile != "" {
		newOrChanged := old == nil || old.Profile != device.Profile || old.Text != device.Text
		if newOrChanged || hasUnknownSetting(device) {
			device.Text = driver.BuiltinProfiles()[device.Profile]
		}
	}
	if device.Text == "" {
		return docstore.Invalidf("a device wants a description, or one of the profiles %s",
			strings.Join(slices.Sorted(maps.Keys(driver.BuiltinProfiles())), ", "))
	}
	device.Since = time.Now().Truncate(time.Second)
	if old == nil {
		return nil
	}
	if old.DryRun == device.DryRun {
		device.Since = old.Since
	}
	sameProfileAndSettings := device.Text == old.Text && maps.Equal(device.Settings, old.Settings)
	if device.Secret == "" && old.Secret != "" {
		// Reuse the stored secret only if it will be sent to the same peer in the same way. Otherwise a caller who does
		// not know the secret could have it sent anywhere. Fingerprint identifies the peer's SSH host key or
		// certificate.
		fingerprintChanged := old.Fingerprint != "" && device.Fingerprint != old.Fingerprint
		if !sameProfileAndSettings || device.Address != old.Address || fingerprintChanged {
			return docstore.Invalidf(
				"changing the address, fingerprint, profile or a setting requires the secret again")
		}
		device.Secret = old.Secret
	}
	if !sameProfileAndSettings {
		return s.checkNoOpenOrders(device.ID)
	}
	return nil
}

// hasUnknownSetting reports whether a device has a setting that its copy of the profile lacks.
func hasUnknownSetting(device *Device) bool {
	p, err := driver.Read([]byte(device.Text))
	if err != nil {
		return false
	}
	for name := range device.Settings {
		if _, known := p.Settings[name]; !known {
			return true
		}
	}
	return false
}

// checkNoOpenOrders returns an error if a device has open orders. Changing or removing such a device could make it
// impossible to undo them.
func (s *Service) checkNoOpenOrders(device string) error {
	open, err := s.openOrders(func(o *Order) bool { return o.Device == device })
	if len(open) > 0 {
		return docstore.Invalidf("%s has %d open orders: lift them first", device, len(open))
	}
	return err
}

// RemoveDevice deletes a device that has no open orders, and on which the site does not block.
func (s *Service) RemoveDevice(ctx context.Context, name string) error {
	if list, _ := s.cfg.DeviceList(); list.Device != "" && list.Device == name {
		return docstore.Invalidf("this site blocks on %s: choose another blocking method first", name)
	}
	v, err := s.devices.Get(name)
	if err = errors.Join(err, s.checkNoOpenOrders(name)); err != nil {
		return err
	}
	return s.cfg.Docs.Commit(ctx, "device "+name, "removed", s.devices.Remove(v))
}

func containsAddr(networks []string, a netip.Addr) bool {
	return slices.ContainsFunc(networks, func(text string) bool { return netrange.ParseUnmapped(text).Contains(a) })
}
