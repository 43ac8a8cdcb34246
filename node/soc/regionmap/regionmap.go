// Package regionmap stores the map of a site's subdivisions, which the console draws on the home page and the wall
// display. An administrator loads it from a GeoJSON file. A site has at most one map, and sends it to no other site.
package regionmap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore"
)

// Point is a longitude and a latitude, in degrees.
type Point [2]float64

// Area is one subdivision.
type Area struct {
	Code   string    `json:"code" doc:"the site with this code is marked in the area"`
	Name   string    `json:"name"`
	NameEN string    `json:"name_en,omitempty"`
	Label  Point     `json:"label" doc:"longitude and latitude of the area's marker"`
	Rings  [][]Point `json:"rings" doc:"closed outlines, of islands and holes too"`
}

// Map is a site's map. It has no areas if the site has loaded none. Review is the review number, under which the
// Chinese authorities approve a map for publication.
type Map struct {
	docstore.Head
	Review string `json:"review,omitempty" doc:"the official review number (审图号)"`
	Areas  []Area `json:"areas,omitempty"`
}

// documentID is the ID of the only document, and its name in the audit trail.
const documentID = "map"

// Service loads, returns and removes the map. It is safe for concurrent use.
type Service struct {
	site identity.Site
	docs *docstore.Store
	maps *docstore.Collection[*Map]
}

// New returns the service of a site.
func New(site identity.Site, docs *docstore.Store) *Service {
	return &Service{site: site, docs: docs, maps: docstore.Open[*Map](docs, "maps", 1 /* maximum documents */)}
}

// Get returns the stored map, or an empty one.
func (s *Service) Get() (Map, error) {
	stored, err := s.maps.Get(documentID)
	if errors.Is(err, docstore.ErrUnknown) {
		return Map{}, nil
	}
	if err != nil {
		return Map{}, err
	}
	return *stored, nil
}

// Load replaces the map with that of a GeoJSON file. If review is empty, the file must have the review number.
func (s *Service) Load(ctx context.Context, file []byte, review string) (Map, error) {
	loaded, err := parseGeoJSON(file)
	if err != nil {
		return Map{}, err
	}
	loaded.Review = cmp.Or(strings.TrimSpace(review), loaded.Review)
	if !isShortLine(loaded.Review) {
		return Map{}, docstore.Invalidf("the map needs its review number, in one line of at most %d characters",
			maxNameChars)
	}
	// Area codes are hierarchical, so the site's subdivisions share its prefix. Require that of only one area, because
	// a county that was transferred from another region keeps its old code.
	isWithinSite := func(a Area) bool { return strings.HasPrefix(a.Code, s.site.Prefix()) }
	if !slices.ContainsFunc(loaded.Areas, isWithinSite) {
		return Map{}, docstore.Invalidf("this is the map of another region: no area has a code within %s", s.site)
	}
	err = docstore.Retry(func() error {
		previous, err := s.Get()
		if err != nil {
			return err
		}
		loaded.Head = docstore.Head{ID: documentID, Version: previous.Version}
		return s.docs.Commit(ctx, documentID, "map loaded", s.maps.Put(&loaded))
	})
	if err != nil {
		return Map{}, err
	}
	return s.Get()
}

// Remove deletes the map. It fails with [docstore.ErrUnknown] if there is none.
func (s *Service) Remove(ctx context.Context) error {
	stored, err := s.maps.Get(documentID)
	if errors.Is(err, docstore.ErrUnknown) {
		return fmt.Errorf("%w: the site has loaded no map", docstore.ErrUnknown)
	}
	if err != nil {
		return err
	}
	return s.docs.Commit(ctx, documentID, "removed", s.maps.Remove(stored))
}
