package upstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"

	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/feature/platformdata"
	"fengsui/node/site/thirdparty"
	"fengsui/node/storage/docstore"
)

const (
	policiesPath    = "/policies"
	maxPolicies     = 64
	maxReasonLength = 200

	stateApplied = "applied"
	stateRefused = "refused"
)

// policyKeyPattern matches ISSUER/KIND/NAME. An issuer has no hyphen, so that two policies never get one local name.
var policyKeyPattern = lazyregexp.New(`^[A-Za-z0-9]{1,18}/[a-z]{1,32}/[\pL\pN][\pL\pN._-]{0,63}$`)

// AcceptedPolicy is a policy that this site has issued on the platform's behalf.
type AcceptedPolicy struct {
	Kind    string `json:"kind"`
	Name    string `json:"name" doc:"at this site"`
	Version uint64 `json:"version" doc:"the platform's version that was handled last"`
	Refusal string `json:"refusal,omitempty" doc:"why that version is not in force"`
}

// trackedPolicy is an AcceptedPolicy with the registration under which its version was handled.
type trackedPolicy struct {
	AcceptedPolicy
	Registration string `json:"registration,omitempty"`
}

// policyList holds the policies that may be in force here, by ISSUER/KIND/NAME at the platform.
type policyList struct {
	docstore.Head
	Policies map[string]trackedPolicy `json:"policies"`
}

func policyKey(p thirdparty.ForeignPolicy) string { return p.Issuer + "/" + p.Kind + "/" + p.Name }

func policyPath(p thirdparty.ForeignPolicy) string {
	return policiesPath + "/" + url.PathEscape(p.Issuer) + "/" + url.PathEscape(p.Kind) + "/" + url.PathEscape(p.Name)
}

// syncPolicies waits for the platform's list to change, and makes this site's policies follow it.
func (s *session) syncPolicies(ctx context.Context) error {
	// This comes first, because it must also happen while the platform cannot be reached.
	if err := s.withdrawForbiddenPolicies(ctx); err != nil {
		return err
	}
	var list thirdparty.ForeignPolicies
	if err := s.client.get(ctx, policiesPath+"?wait=25&seen="+url.QueryEscape(s.policyMark), &list); err != nil {
		s.policyMark = ""
		return err
	}
	switch {
	case list.ETag == "":
		return missingMember(policiesPath, "mark")
	case list.Policies == nil:
		return missingMember(policiesPath, "policies")
	}
	listed := map[string]bool{}
	for _, p := range list.Policies {
		listed[policyKey(p)] = true
	}
	errs := []error{s.withdrawPolicies(ctx, func(key string, _ trackedPolicy) bool { return !listed[key] })}
	maps.DeleteFunc(s.reported, func(key string, _ thirdparty.ForeignOutcome) bool { return !listed[key] })
	// An unchanged list is handled too, because a policy's state at this site can change.
	s.policyMark = list.ETag
	for _, p := range list.Policies {
		outcome, err := s.handlePolicy(ctx, p)
		if err == nil && outcome.State != "" {
			err = s.reportOutcome(ctx, p, outcome)
		}
		if err != nil || outcome.State == "" {
			s.policyMark = ""
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// reportOutcome sends an outcome unless the platform has it.
func (s *session) reportOutcome(ctx context.Context, p thirdparty.ForeignPolicy, o thirdparty.ForeignOutcome) error {
	if s.reported[policyKey(p)] == o {
		return nil
	}
	err := s.client.post(ctx, policyPath(p)+"/outcome", o, nil)
	if err == nil {
		s.reported[policyKey(p)] = o
	}
	return err
}

func (s *session) withdrawForbiddenPolicies(ctx context.Context) error {
	return s.withdrawPolicies(ctx, func(_ string, p trackedPolicy) bool {
		return !slices.Contains(s.link.Accept, p.Kind)
	})
}

func (s *session) withdrawPolicies(ctx context.Context, isEnded func(key string, p trackedPolicy) bool) error {
	list, err := readDocument(s.policies)
	if err != nil {
		return err
	}
	for key, p := range list.Policies {
		if !isEnded(key, p) {
			continue
		}
		// A policy of which every version was refused does not exist here.
		err := s.cfg.WithdrawPolicy(ctx, p.Kind, p.Name)
		if err == nil || api.CodeOf(err) == api.CodeNotFound {
			err = s.trackPolicy(ctx, key, nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// trackPolicy stores a policy's state, or forgets the policy if p is nil.
func (s *session) trackPolicy(ctx context.Context, key string, p *trackedPolicy) error {
	list, err := readDocument(s.policies)
	if err != nil {
		return err
	}
	policies := map[string]trackedPolicy{}
	maps.Copy(policies, list.Policies)
	delete(policies, key)
	if p != nil {
		policies[key] = *p
	}
	list.Policies = policies
	return s.cfg.Docs.Commit(ctx, "", "", s.policies.Put(list))
}

// handlePolicy applies a listed policy unless that has been done. The outcome has no state while the site's nodes are
// still putting the policy into force.
func (s *session) handlePolicy(ctx context.Context, p thirdparty.ForeignPolicy) (thirdparty.ForeignOutcome, error) {
	outcome := thirdparty.ForeignOutcome{Version: p.Version, State: stateRefused}
	list, err := readDocument(s.policies)
	if err != nil {
		return outcome, err
	}
	tracked, isTracked := list.Policies[policyKey(p)]
	switch {
	case !thirdparty.IsSupportedKind(p.Kind) || !slices.Contains(s.link.Accept, p.Kind):
		outcome.Reason = "the site's operator does not accept this kind of policy"
	case !policyKeyPattern.MatchString(policyKey(p)):
		outcome.Reason = "the policy's issuer or name has characters that the site does not accept"
	case !isTracked && len(list.Policies) >= maxPolicies:
		outcome.Reason = fmt.Sprintf("the site accepts %d policies of a platform", maxPolicies)
	default:
		if tracked.Version != p.Version || tracked.Registration != s.link.Registration {
			tracked, err = s.applyPolicy(ctx, p)
		}
		if err != nil {
			return outcome, err
		}
		return s.readOutcome(ctx, tracked.AcceptedPolicy)
	}
	return outcome, nil
}

// readOutcome asks the site's nodes, since an issued policy need not be in force: a block list needs enforcement.
func (s *session) readOutcome(ctx context.Context, p AcceptedPolicy) (thirdparty.ForeignOutcome, error) {
	outcome := thirdparty.ForeignOutcome{Version: p.Version, State: stateRefused, Reason: p.Refusal}
	if p.Refusal != "" {
		return outcome, nil
	}
	here, err := s.cfg.PolicyState(ctx, p.Kind, p.Name)
	switch here.State {
	case stateApplied:
		outcome.State = stateApplied
	case stateRefused, "held", "ended", api.PolicyDeclined:
		outcome.Reason = platformdata.Clip(cmp.Or(here.Reason, here.State), maxReasonLength)
	default:
		outcome.State = ""
	}
	return outcome, err
}

// applyPolicy fetches a policy and issues it as this site's own, with all the checks that a person's policy gets.
func (s *session) applyPolicy(ctx context.Context, p thirdparty.ForeignPolicy) (trackedPolicy, error) {
	tracked := trackedPolicy{AcceptedPolicy: AcceptedPolicy{Kind: p.Kind, Name: "upstream-" + p.Issuer + "-" + p.Name}}
	var fetched thirdparty.ForeignPolicy
	if err := s.client.get(ctx, policyPath(p), &fetched); err != nil {
		return tracked, err
	}
	// Without this check, any JSON object would pass for a policy that has been emptied. A version that is newer than
	// the listed one is fetched again with the next list.
	if policyKey(fetched) != policyKey(p) || fetched.Version != p.Version {
		return tracked, fmt.Errorf("the platform has not returned the listed version %d of %s", p.Version, policyKey(p))
	}
	// The policy is tracked before it is issued, so that a crash in between cannot leave it in force for ever.
	if err := s.trackPolicy(ctx, policyKey(p), &tracked); err != nil {
		return tracked, err
	}
	err := s.cfg.IssuePolicy(ctx, tracked.Kind, tracked.Name, fetched.Text)
	if err != nil {
		if !slices.Contains([]api.Code{api.CodeBadRequest, api.CodeRefused, api.CodeTooLarge}, api.CodeOf(err)) {
			return tracked, err
		}
		tracked.Refusal = describeRefusal(err)
	}
	tracked.Version = fetched.Version
	tracked.Registration = s.link.Registration
	return tracked, s.trackPolicy(ctx, policyKey(p), &tracked)
}

// describeRefusal returns the reason that the platform is told. It has no hint, since hints are for this site's people.
func describeRefusal(err error) string {
	reason := err.Error()
	if problem, ok := errors.AsType[*api.Problem](err); ok {
		reason = problem.Message
	}
	return platformdata.Clip(reason, maxReasonLength)
}
