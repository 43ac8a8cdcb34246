package taxii

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/intel/threat"
)

// Discovery is the path of the discovery endpoint, which the standard fixes.
const Discovery = "/taxii2/"

const (
	apiRoot          = Discovery + "intel/"
	mediaType        = "application/taxii+json;version=2.1"
	stixType         = "application/stix+json;version=2.1"
	headerAddedFirst = "X-TAXII-Date-Added-First"
	headerAddedLast  = "X-TAXII-Date-Added-Last"
	pageMax          = 1000
	pageTimeout      = 30 * time.Second
)

// Collection identifies a TAXII collection.
type Collection struct{ ID, Title string }

// Store provides the collections and objects that are served.
type Store interface {
	Collections() []Collection
	// Objects calls visit for the objects added after the given time, in the order in which they were added, until
	// visit returns false. No two objects have been added in the same microsecond.
	Objects(
		ctx context.Context,
		collection string,
		after time.Time,
		visit func(o threat.Object, added time.Time) bool,
	) error
}

type resource = map[string]any

func formatTimestamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000000Z") }

func writeJSON(w http.ResponseWriter, status int, body resource) {
	w.Header().Set("Content-Type", mediaType)
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client has disconnected, so the error cannot be reported
}

// Refuse responds with a TAXII error message.
func Refuse(w http.ResponseWriter, status int, reason string) {
	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Basic realm="TAXII", Bearer realm="TAXII"`)
	}
	writeJSON(w, status, resource{
		"title":       http.StatusText(status),
		"description": reason,
		"http_status": strconv.Itoa(status),
	})
}

// Handler serves all paths below Discovery.
func Handler(store Store, title string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		Refuse(w, http.StatusNotFound, "begin at "+Discovery)
	})
	mux.HandleFunc(Discovery+"{$}", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, resource{"title": title, "default": apiRoot, "api_roots": []string{apiRoot}})
	})
	// This is the API root. The standard requires a positive max_content_length, although this server accepts no
	// uploads.
	mux.HandleFunc(apiRoot+"{$}", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, resource{"title": title, "versions": []string{mediaType}, "max_content_length": 1})
	})
	mux.HandleFunc(apiRoot+"collections/{$}", func(w http.ResponseWriter, _ *http.Request) {
		var list []any
		for _, c := range slices.SortedFunc(slices.Values(store.Collections()), func(a, b Collection) int {
			return cmp.Compare(a.ID, b.ID)
		}) {
			list = append(list, c.resource())
		}
		writeJSON(w, http.StatusOK, listResource("collections", list))
	})
	// memberName is the JSON member that holds the list. The standard calls it "objects" in a manifest too.
	objects := listing{store: store, memberName: "objects", render: func(o threat.Object, _ time.Time) any { return o }}
	manifest := listing{store: store, memberName: "objects", render: manifestRecord}
	versions := listing{
		store:      store,
		memberName: "versions",
		render:     func(o threat.Object, _ time.Time) any { return o["modified"] },
	}
	// These are the endpoints of one collection, by their path below it.
	endpoints := map[string]func(http.ResponseWriter, *http.Request, Collection){
		"": func(w http.ResponseWriter, _ *http.Request, c Collection) {
			writeJSON(w, http.StatusOK, c.resource())
		},
		"manifest/":                  manifest.serve,
		"objects/":                   objects.serve,
		"objects/{object}/":          objects.serve,
		"objects/{object}/versions/": versions.serve,
	}
	for path, serve := range endpoints {
		mux.HandleFunc(apiRoot+"collections/{id}/"+path+"{$}", func(w http.ResponseWriter, r *http.Request) {
			all := store.Collections()
			if i := slices.IndexFunc(all, func(c Collection) bool { return c.ID == r.PathValue("id") }); i >= 0 {
				serve(w, r, all[i])
			} else {
				Refuse(w, http.StatusNotFound, "there is no such collection")
			}
		})
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method != http.MethodGet && r.Method != http.MethodHead:
			Refuse(w, http.StatusForbidden, "the collections can only be read")
		case !slices.ContainsFunc(strings.Split(cmp.Or(r.Header.Get("Accept"), "*/*"), ","), isAcceptable):
			Refuse(w, http.StatusNotAcceptable, "the server speaks "+mediaType)
		default:
			mux.ServeHTTP(w, r)
		}
	})
}

func isAcceptable(mediaRange string) bool {
	kind, parameters, _ := mime.ParseMediaType(mediaRange) // a malformed value yields an empty kind
	if kind == "application/taxii+json" {
		version := parameters["version"]
		return version == "" || version == "2.1"
	}
	return kind == "*/*" || kind == "application/*"
}

func (c Collection) resource() resource {
	return resource{
		"id":          c.ID,
		"title":       c.Title,
		"can_read":    true,
		"can_write":   false,
		"media_types": []string{stixType},
	}
}

func manifestRecord(o threat.Object, added time.Time) any {
	return resource{
		"id":         o.ID(),
		"date_added": formatTimestamp(added),
		"version":    o["modified"],
		"media_type": stixType,
	}
}

// listResource returns a resource that holds the named list. It omits an empty list, as the standard requires.
func listResource(name string, list []any) resource {
	if len(list) == 0 {
		return resource{}
	}
	return resource{name: list}
}

// listing is a paged endpoint that returns one value for each object.
type listing struct {
	store      Store
	memberName string
	render     func(threat.Object, time.Time) any
}

func (l listing) serve(w http.ResponseWriter, r *http.Request, c Collection) {
	f, err := parseFilter(r.URL.RawQuery)
	if err != nil {
		Refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), pageTimeout)
	defer cancel()
	var list []any
	objectID := r.PathValue("object")
	more := false
	err = l.store.Objects(ctx, c.ID, f.after, func(o threat.Object, added time.Time) bool {
		isOtherObject := objectID != "" && o.ID() != objectID
		if isOtherObject || !f.matches(o) {
			return true
		}
		more = len(list) == f.limit
		if more {
			return false
		}
		list = append(list, l.render(o, added))
		if len(list) == 1 {
			w.Header().Set(headerAddedFirst, formatTimestamp(added))
		}
		w.Header().Set(headerAddedLast, formatTimestamp(added))
		// Returning false ends the iteration. A request for one object ends at its first match.
		return objectID == ""
	})
	page := listResource(l.memberName, list)
	switch {
	case err != nil:
		Refuse(w, http.StatusServiceUnavailable,
			"the collection could not be read through: try again, with added_after if you can")
	case objectID != "" && list == nil:
		Refuse(w, http.StatusNotFound, "there is no such object")
	default:
		if more {
			// The cursor "next" is the time at which the page's last object was added. parseFilter treats it like
			// added_after.
			page["more"], page["next"] = true, w.Header().Get(headerAddedLast)
		}
		writeJSON(w, http.StatusOK, page)
	}
}

// filter holds the query parameters of a request for a listing. It selects at most limit objects that were added later
// than after.
type filter struct {
	url.Values
	after time.Time
	limit int
}

func parseFilter(query string) (f filter, err error) {
	f.Values, err = url.ParseQuery(query)
	if err != nil {
		return f, fmt.Errorf("the query is malformed: %w", err)
	}
	for name, values := range f.Values {
		if len(values) > 1 {
			return f, fmt.Errorf("%.50q is given more than once", name)
		}
	}
	f.limit, err = strconv.Atoi(cmp.Or(f.Get("limit"), strconv.Itoa(pageMax)))
	if err != nil || f.limit < 1 {
		return f, fmt.Errorf("the limit %.50q is not a positive number", f.Get("limit"))
	}
	f.limit = min(f.limit, pageMax)
	if after := cmp.Or(f.Get("next"), f.Get("added_after")); after != "" {
		f.after, err = time.Parse(time.RFC3339Nano, after)
		if err != nil {
			return f, fmt.Errorf("%.50q is not a timestamp", after)
		}
	}
	return f, nil
}

// matches applies the match[...] parameters, each of which is a comma-separated list of accepted values. The version
// keywords "first", "last" and "all" accept any object.
func (f filter) matches(o threat.Object) bool {
	for _, field := range []string{"id", "type", "spec_version"} {
		if wanted := f.Get("match[" + field + "]"); wanted != "" &&
			!slices.Contains(strings.Split(wanted, ","), o.Text(field)) {
			return false
		}
	}
	return slices.ContainsFunc(strings.Split(f.Get("match[version]"), ","), func(version string) bool {
		if slices.Contains([]string{"", "first", "last", "all"}, version) {
			return true
		}
		// In STIX, an object's version is its modification time. A malformed value yields the zero time.
		at, _ := time.Parse(time.RFC3339Nano, version)
		return at.Equal(o.Time("modified"))
	})
}
