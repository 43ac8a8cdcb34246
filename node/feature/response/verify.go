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

// verifyNew refuses to set up a cloud whose quarantine group (the security group into which isolated machines are
// moved) lets traffic pass. A cloud that does not answer is accepted, because every order checks again. Changes other
// than to the profile or the settings are not checked, so that a key can always be replaced.
func (s *Service) verifyNew(ctx context.Context, d *Device, device *driver.Device) error {
	old, _ := s.devices.Get(d.ID) // nil if the device is new
	unchanged := old != nil && old.Text == d.Text && maps.Equal(old.Settings, d.Settings)
	if !device.Profile.Quarantines(plan.Isolate) || unchanged {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	session, err := device.Open(ctx, func(driver.Exchange) {})
	if err == nil {
		defer session.Close(ctx)
		_, err = session.Verify(ctx, driver.Job{Act: plan.Isolate})
	}
	if errors.Is(err, driver.ErrLeaks) {
		return docstore.Invalidf("%v", err)
	}
	return nil
}
