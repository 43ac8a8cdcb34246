package blocking

import (
	"context"
	"errors"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/siem/enforce"
	"fengsui/node/storage/docstore"
)

// Method is a way in which a site blocks addresses.
type Method string

// These are the methods.
const (
	Unset   Method = "unset"   // nobody has chosen yet
	Machine Method = "machine" // nftables on each node
	Device  Method = "device"  // a response device, such as a firewall or switch
	None    Method = "none"    // the site has decided not to block
)

// Choice is a request to block by a method.
type Choice struct {
	Method Method `json:"method" enum:"machine,device,none"`
	Device string `json:"device,omitempty" maxLength:"64" doc:"for the method device: the response device's name"`
}

// Setting describes how this node's site blocks.
type Setting struct {
	Method   Method    `json:"method" enum:"unset,machine,device,none"`
	Device   string    `json:"device,omitempty"`
	FileMode string    `json:"file_mode,omitempty" enum:"off,nftables" doc:"enforce.mode, if this node's file sets it"`
	Tested   time.Time `json:"tested,omitzero" doc:"when the method passed its test"`
	Problem  string    `json:"problem,omitempty" doc:"why the method does not work now"`
	Devices  []string  `json:"devices" doc:"the response devices that can block"`
}

const choiceID = "site"

// storedChoice is the site's one document.
type storedChoice struct {
	docstore.Head
	Choice
	// UsedMachine stays set once Machine was chosen. A node that was down while the choice changed then knows that a
	// table of its own may be left in the kernel.
	UsedMachine bool `json:"used_machine,omitempty"`
}

func (s *Service) readChoice() (storedChoice, error) {
	all, err := s.choices.All()
	if stored := all[choiceID]; stored != nil {
		return *stored, err
	}
	return storedChoice{Head: docstore.Head{ID: choiceID}, Choice: Choice{Method: Unset}}, err
}

// effectiveChoice is like readChoice, but a method that a site above has issued comes first.
func (s *Service) effectiveChoice() (storedChoice, error) {
	stored, err := s.readChoice()
	if issued := s.override.Load(); issued != nil {
		stored.Choice = issued.Choice
		stored.Changed = issued.since
	}
	return stored, err
}

// resolveMethod returns the method at this node, where the configuration file comes before the site's choice.
func (s *Service) resolveMethod(chosen Method) Method {
	switch {
	case s.cfg.FileMode == config.EnforceNftables:
		return Machine
	case s.cfg.FileMode == config.EnforceOff && chosen != Device:
		return None
	}
	return chosen
}

// Setting returns how the site blocks.
func (s *Service) Setting() (Setting, error) {
	stored, err := s.effectiveChoice()
	if err != nil {
		return Setting{}, err
	}
	devices, err := s.cfg.Devices().ListBlockers()
	if err != nil {
		return Setting{}, err
	}
	setting := Setting{Method: s.resolveMethod(stored.Method), FileMode: s.cfg.FileMode, Devices: devices}
	if setting.Method != Machine && setting.Method != Device {
		return setting, nil
	}
	if setting.Method == stored.Method {
		setting.Device = stored.Device
		setting.Tested = stored.Changed
	}
	setting.Problem = s.Status().Reason
	return setting, nil
}

// Choose tests a method and makes it the site's. The blocks that were ordered earlier then take effect there. If the
// test fails, nothing changes. Choosing the present method again repeats its test.
func (s *Service) Choose(ctx context.Context, choice Choice) (Setting, error) {
	if err := s.checkNotOverridden(); err != nil {
		return Setting{}, err
	}
	if err := s.Test(ctx, choice); err != nil {
		return Setting{}, err
	}
	err := docstore.Retry(func() error {
		stored, err := s.readChoice()
		if err != nil {
			return err
		}
		stored.Choice = choice
		stored.UsedMachine = stored.UsedMachine || choice.Method == Machine
		return s.cfg.Docs.Commit(ctx, "blocking method", describeChoice(choice), s.choices.Put(&stored))
	})
	if err != nil {
		return Setting{}, err
	}
	if err := s.followChoice(); err != nil {
		return Setting{}, err
	}
	return s.Setting()
}

// describeChoice returns the words of the audit record.
func describeChoice(choice Choice) string {
	switch choice.Method {
	case Machine:
		return "set to this machine"
	case Device:
		return "set to the device " + choice.Device
	default:
		return "set to no blocking"
	}
}

// Check returns the reason why a method cannot be chosen, without testing it.
func (s *Service) Check(choice Choice) error {
	switch {
	case choice.Method != Machine && choice.Method != Device && choice.Method != None:
		return api.Problemf(api.CodeBadRequest, "", "%.32q is no blocking method: choose machine, device or none",
			choice.Method)
	case choice.Method == Device && strings.TrimSpace(choice.Device) == "":
		return api.Problemf(api.CodeBadRequest, "", "name the device that is to block")
	case choice.Method != Device && choice.Device != "":
		return api.Problemf(api.CodeBadRequest, "", "only the method device takes a device's name")
	case s.resolveMethod(choice.Method) != choice.Method:
		return api.Problemf(api.CodeConflict, "to choose here, remove that key from the file and restart the node",
			"this node's configuration file decides: enforce.mode is %s", s.cfg.FileMode)
	}
	return nil
}

func (s *Service) testChoice(ctx context.Context, choice Choice) error {
	switch choice.Method {
	case Machine:
		if err := s.cfg.Firewall.SelfTest(ctx); err != nil {
			return explainFirewallError(err)
		}
	case Device:
		if err := s.cfg.Devices().TestBlocker(ctx, choice.Device, enforce.TestAddress()); err != nil {
			return api.Problemf(api.CodeRefused, "correct the device's settings, and test again",
				"the device %s failed the test: %v", choice.Device, err)
		}
	}
	return nil
}

// explainFirewallError adds the remedy to a failed test of this machine's firewall.
func explainFirewallError(err error) error {
	const failed = "this machine failed the test: %v"
	switch {
	case errors.Is(err, enforce.ErrCapability):
		return api.Problemf(api.CodeRefused,
			"run the node as the packaged service or as root; or run setcap cap_net_raw,cap_net_admin+ep PROGRAM "+
				"and restart it; a container needs --cap-add NET_ADMIN", failed, err)
	case errors.Is(err, enforce.ErrUnsupported):
		return api.Problemf(api.CodeRefused, "load the kernel module with modprobe nf_tables, or block on a device",
			failed, err)
	}
	return api.Problemf(api.CodeRefused, "see what nft list ruleset says on that machine, or block on a device",
		failed, err)
}
