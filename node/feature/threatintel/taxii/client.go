package taxii

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"fengsui/node/feature/threatintel/client"
)

// Poll fetches the objects that were added to a collection after the cursor. It passes each page to handle as a bundle,
// until there are no more pages or handle reports that it has enough. It returns the cursor from which to continue.
func Poll(
	ctx context.Context,
	client *client.Client,
	collection, cursor string,
	handle func(bundle []byte) (enough bool, err error),
) (string, error) {
	u, err := url.Parse(collection)
	if err != nil || !strings.Contains(u.Path, "/collections/") {
		return "", errors.New("the URL is not that of a collection: want …/collections/ID/")
	}
	u.Path = strings.TrimSuffix(strings.TrimSuffix(u.Path, "/"), "/objects") + "/objects/"
	query := u.Query()
	requested := map[string]bool{}
	next := "" // the server's token for the next page
	for {
		query.Del("next")
		if next != "" { // keep added_after unchanged, because next is valid only with the same filters
			query.Set("next", next)
		} else if cursor != "" {
			query.Set("added_after", cursor)
		}
		u.RawQuery = query.Encode()
		if requested[u.RawQuery] {
			return "", errors.New("the server says that there is more, and gives the same page again")
		}
		requested[u.RawQuery] = true
		body, header, err := client.Get(ctx, u.String(), mediaType)
		if err != nil {
			return "", err
		}
		var page struct {
			More    bool
			Next    string
			Objects json.RawMessage
		}
		if err := json.Unmarshal(body, &page); err != nil {
			return "", fmt.Errorf("the response is not a TAXII 2.1 envelope: %w", err)
		}
		enough, err := handle(fmt.Appendf(nil, `{"type":"bundle","objects":%s}`, cmp.Or(string(page.Objects), "[]")))
		last, dateErr := time.Parse(time.RFC3339Nano, header.Get(headerAddedLast))
		// Stopping early requires a timestamp from which to resume, and matters only if there are more pages. An error
		// from handle is returned below, with the updated cursor.
		stopEarly := enough && dateErr == nil && page.More
		if stopEarly { // resume just before the timestamp, which more objects on the next page may share
			last = last.Add(-time.Microsecond)
		}
		if dateErr == nil {
			cursor = formatTimestamp(last)
		}
		next = page.Next
		if err != nil || stopEarly || !page.More {
			return cursor, err
		}
	}
}
