package posture

import (
	"context"
	"time"

	"fengsui/federation/task"
)

// A snapshot of at least cacheMinAssets assets is slow to build, so it is cached. One that is asked for after
// renewalAge is still returned, and renewed in the background. After maxSnapshotAge the caller waits for a new one.
const (
	cacheMinAssets = 10_000
	renewalAge     = 30 * time.Second
	maxSnapshotAge = 3 * time.Minute
)

func (s *snapshot) isUsable(scope string, maxAge time.Duration) bool {
	return s != nil && s.scope == scope && time.Since(s.at).Abs() < maxAge
}

func (svc *Service) getSnapshot(ctx context.Context, scope string) (*snapshot, error) {
	snap := svc.cachedSnapshot.Load()
	if !snap.isUsable(scope, maxSnapshotAge) {
		return svc.renewSnapshot(ctx, scope)
	}
	if !snap.isUsable(scope, renewalAge) {
		task.Signal(svc.renewalWanted)
	}
	return snap, nil
}

func (svc *Service) renewSnapshot(ctx context.Context, scope string) (*snapshot, error) {
	if err := svc.buildMu.Lock(ctx); err != nil {
		return nil, err
	}
	defer svc.buildMu.Unlock()
	// Another caller may have built it meanwhile.
	if snap := svc.cachedSnapshot.Load(); snap.isUsable(scope, renewalAge) {
		return snap, nil
	}
	built, err := svc.buildSnapshot(ctx, scope)
	if err == nil && len(built.assets) >= cacheMinAssets {
		svc.cachedSnapshot.Store(built)
	}
	return built, err
}

// renewCachedSnapshot renews the cached snapshot, or frees it if nobody has asked for it lately.
func (svc *Service) renewCachedSnapshot(ctx context.Context) error {
	snap := svc.cachedSnapshot.Load()
	if snap == nil {
		return nil
	}
	if !snap.isUsable(snap.scope, maxSnapshotAge) {
		svc.cachedSnapshot.CompareAndSwap(snap, nil)
		return nil
	}
	_, err := svc.renewSnapshot(ctx, snap.scope)
	return err
}
