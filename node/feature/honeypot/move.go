package honeypot

import "context"

// Move reassigns the honeypots of the node named from to the node named to. A node that was restored from a backup thus
// runs the honeypots of the lost node that it replaces. Move stops at the first error.
func (svc *Service) Move(ctx context.Context, from, to string) error {
	all, err := svc.honeypots.All()
	for _, c := range all {
		if err == nil && c.Node == from {
			moved := *c
			moved.Node = to
			// The two strings name the honeypot and the action in the audit trail.
			err = svc.cfg.Docs.Commit(ctx, "decoy "+c.ID, "moved to "+to, svc.honeypots.Put(&moved))
		}
	}
	return err
}
