package response

import (
	"context"
	"fmt"
	"time"

	"fengsui/node/auth/approval"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/docstore"
)

// RecordApproval gives the approval that an order waits for, on the strength of one that was given on paper or by
// telephone. It is refused if another account could approve. It returns the approval as it was stored.
func (s *Service) RecordApproval(
	ctx context.Context, who cases.Caller, id string, given approval.OfflineApproval,
) (*Order, approval.OfflineApproval, error) {
	if err := given.Normalize(time.Now(), who.Name, who.FullName); err != nil {
		return nil, given, docstore.Invalidf("%v", err)
	}
	o, err := s.grantApproval(ctx, who, id, &given, func(o *Order) error {
		if o.State != Waiting || s.mustEnd(o) {
			return docstore.Invalidf("the order is not awaiting approval")
		}
		return checkOnlyOfficer(who, o.nextApproval().Role.EN)
	})
	return o, given, err
}

func checkOnlyOfficer(who cases.Caller, role string) error {
	if who.Staff && who.HasColleague != nil {
		hasColleague, err := who.HasColleague(role)
		if err != nil || !hasColleague {
			return err
		}
	}
	return fmt.Errorf("%w: another member of staff has an account here, and must approve in person", ErrNotAllowed)
}
