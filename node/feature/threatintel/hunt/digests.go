package hunt

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// digestFields has the field of each kind of digest that a sensor may compute. It is read-only.
var digestFields = map[string]string{
	"md5": "file.hash.md5", "sha1": "file.hash.sha1", "sha256": "file.hash.sha256", "sm3": "fengsui.file.hash.sm3",
}

// ListDigestKinds returns the kinds of digest that a sensor may compute.
func ListDigestKinds() []string { return slices.Sorted(maps.Keys(digestFields)) }

// FilterWithoutDigest returns a filter for the files in traffic that have some digest, but not this kind. It asks the
// events and not the settings, which may have changed since. It returns "" for any other kind of value.
func FilterWithoutDigest(kind string) string {
	if digestFields[kind] == "" {
		return ""
	}
	hasDigest := strings.Join(slices.Sorted(maps.Values(digestFields)), ":* or ") + ":*"
	return fmt.Sprintf("event.dataset:=%s (%s) -%s:*", event.KindFile, hasDigest, digestFields[kind])
}

// LacksDigest reports whether a node has stored a file in traffic without this kind of digest.
func LacksDigest(ctx context.Context, store Store, node, kind string) (lacks bool, err error) {
	q := victorialogs.Query{
		Query:        FilterWithoutDigest(kind) + " | limit 1",
		ExtraFilters: []string{fmt.Sprintf("{%s=%q}", event.Node, node)},
	}
	err = store.Query(ctx, event.ClassTraffic, q, func(victorialogs.Row) error {
		lacks = true
		return nil
	})
	return lacks, err
}
