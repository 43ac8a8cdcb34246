package response

import (
	"context"
	"errors"
	"maps"
	"time"

	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

const verifyTimeout = 5 * time.Second

// verifyQuarantineGroup checks a new or changed device that isolates cloud machines by moving them into a quarantine
// security group. It refuses the device if that group lets traffic pass.
//
// A cloud that does not answer is accepted, because the group is checked again whenever a machine is to be isolated.
// The check is skipped if neither the profile (d.Text) nor the settings have changed, so that the device's access key
// can always be replaced.
func (s *Service) verifyQuarantineGroup(ctx context.Context, d *Device, device *driver.Device) error {
	old, _ := s.devices.Get(d.ID) // nil if the device is new
	unchanged := old != nil && old.Text == d.Text && maps.Equal(old.Settings, d.Settings)
	if !device.Profile.Quarantines(plan.Isolate) || unchanged {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	// The callback discards the transcript of the session.
	session, err := device.Open(ctx, func(driver.Exchange) {})
	if err == nil {
		defer session.Close(ctx)
		_, err = session.Verify(ctx, driver.Job{Act: plan.Isolate})
	}
	if errors.Is(err, driver.ErrNotIsolating) {
		return docstore.Invalidf("%v", err)
	}
	return nil
}
