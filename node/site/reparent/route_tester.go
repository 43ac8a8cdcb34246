package reparent

import (
	"context"
	"sync"
	"time"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
)

const (
	routeTestInterval  = 10 * time.Minute
	routeRetryInterval = 30 * time.Second
	// minRouteFailures keeps a restart of the top site from counting as a broken route.
	minRouteFailures = 2
)

// RouteTester tests this site's direct route before it is needed. All exported fields are required.
type RouteTester struct {
	Site  identity.Site
	Tree  *topology.Lineage
	Probe func(context.Context) error // returns nil if the top site would accept the uplink

	mu       sync.Mutex
	failures int // in a row
	lastErr  error
}

// Job returns the job that makes the tests. It runs on every node, because any of them may come to hold the uplink.
func (r *RouteTester) Job() background.Job {
	return background.Job{
		Name:      "test the direct route",
		Pass:      r.testRoute,
		EveryNode: true,
		Watch:     []background.Watch{r.Tree.Changed},
		Pause:     probeTimeout,
	}
}

func (r *RouteTester) testRoute(ctx context.Context) (next time.Duration, _ error) {
	var err error
	if r.Tree.Document().Place(r.Site).Direct {
		// A test gets no more time than a failover does.
		probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		err = r.Probe(probeCtx)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastErr = err
	if err != nil {
		r.failures++
		return routeRetryInterval, nil
	}
	r.failures = 0
	return routeTestInterval, nil
}

// Err returns why the route does not work. It is nil if the route works, or if the site has none.
func (r *RouteTester) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failures < minRouteFailures {
		return nil
	}
	return r.lastErr
}
