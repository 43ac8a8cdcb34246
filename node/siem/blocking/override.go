package blocking

import (
	"context"
	"time"

	"fengsui/node/api"
)

// override is a method that a site above has issued. It takes the place of the site's choice on this node.
type override struct {
	Choice
	since time.Time
}

// Preset sets the method that a site above has issued, before the Service is first used.
func (s *Service) Preset(choice Choice) {
	if choice == (Choice{}) {
		s.override.Store(nil)
		return
	}
	s.override.Store(&override{choice, time.Now()})
}

// Override makes this node follow a method that a site above has issued. The zero Choice goes back to the site's own.
func (s *Service) Override(choice Choice) error {
	s.Preset(choice)
	return s.followChoice()
}

// Test returns the reason why this node cannot block by a method.
func (s *Service) Test(ctx context.Context, choice Choice) error {
	if err := s.Check(choice); err != nil {
		return err
	}
	return s.testChoice(ctx, choice)
}

func (s *Service) checkNotOverridden() error {
	if s.override.Load() == nil {
		return nil
	}
	return api.Problemf(api.CodeConflict, "ask the site above, or end its changes with: fengsui uplink allow read",
		"a policy of a site above decides this setting")
}
