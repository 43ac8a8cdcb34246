package honeypot

import "context"

// Move reassigns the honeypots of one node to another, so that a restored node listens where the lost one did.
func (svc *Service) Move(ctx context.Context, from, to string) error {
	all, err := svc.honeypots.All()
	for _, c := range all {
		if err == nil && c.Node == from {
			moved := *c
			moved.Node = to
			err = svc.cfg.Docs.Commit(ctx, "decoy "+c.ID, "moved to "+to, svc.honeypots.Put(&moved))
		}
	}
	return err
}
