package remotemgmt

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/settings"
)

const (
	// linkStablePeriod is long enough for block lists to be applied, and for lost heartbeats to be noticed after that.
	linkStablePeriod = 30 * time.Second
	linkTimeout      = 2 * time.Minute
	linkPollPeriod   = time.Second
)

var (
	errLinkDown = errors.New("the settings wait until the link to the parent is up, because they could cut it")
	errLinkCut  = errors.New("the settings were taken back: the link to the parent did not stay up with them")
)

// findLinkRisk returns a policy whose change could cut the link to the parent, or "". A new blocking method puts the
// block lists in force at another place, and a new source may take over the interface that carries the link.
func findLinkRisk(earlier, policies []settings.Issued) (policyName string) {
	earlierChoice, _ := BlockingChoice(earlier)
	choice, policyName := BlockingChoice(policies)
	if policyName != "" && choice != earlierChoice && choice.Method != blocking.None {
		return policyName
	}
	for _, p := range policies {
		hasSameSources := func(old settings.Issued) bool { return reflect.DeepEqual(old.Sources, p.Sources) }
		if len(p.Sources) > 0 && !slices.ContainsFunc(earlier, hasSameSources) {
			return p.Policy
		}
	}
	return ""
}

// waitForLink reports whether the link is up for a whole period before linkTimeout has passed.
func (b *Builder) waitForLink(ctx context.Context, period time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, linkTimeout)
	defer cancel()
	upSince := time.Now()
	for {
		if !b.IsLinkUp() {
			upSince = time.Now()
		} else if time.Since(upSince) >= period {
			return true
		}
		if !task.Sleep(ctx, linkPollPeriod) {
			return false
		}
	}
}
