package regionmap

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
	"fengsui/node/storage/docstore"
)

// MaxFileBytes limits a GeoJSON file.
const MaxFileBytes = 4 << 20

// These limits keep a map within the 1 MiB of a stored document.
const (
	maxAreas     = 200
	maxPoints    = 40_000
	maxNameChars = 40
	// Coordinates are rounded to about ten metres.
	stepsPerDegree = 10_000
)

var areaCode = lazyregexp.New(`^[0-9]{6,12}$`)

type featureCollection struct {
	Type     string    `json:"type"`
	Review   string    `json:"review"` // the map's official review number (审图号)
	Features []feature `json:"features"`
}

// feature is one administrative area. The common sources of Chinese maps use different property names: adcode or code
// for the area's code, and cp, centroid or center for the position of its label.
type feature struct {
	ID         stringOrNumber `json:"id"`
	Properties struct {
		ADCode   stringOrNumber `json:"adcode"`
		Code     stringOrNumber `json:"code"`
		Name     string         `json:"name"`
		NameEN   string         `json:"en"`
		CP       *Point         `json:"cp"`
		Centroid *Point         `json:"centroid"`
		Center   *Point         `json:"center"`
	} `json:"properties"`
	Geometry geometry `json:"geometry"`
}

type geometry struct {
	Type        string          `json:"type"`
	Coordinates json.RawMessage `json:"coordinates"`
}

type stringOrNumber string

// UnmarshalJSON implements json.Unmarshaler.
func (s *stringOrNumber) UnmarshalJSON(raw []byte) error {
	if string(raw) != "null" {
		*s = stringOrNumber(strings.Trim(string(raw), `"`))
	}
	return nil
}

// parseGeoJSON reads a FeatureCollection that has one feature for each area.
func parseGeoJSON(file []byte) (Map, error) {
	if len(file) > MaxFileBytes {
		return Map{}, docstore.Invalidf("the map's file is larger than %d MiB: simplify its outlines", MaxFileBytes>>20)
	}
	// Convert to plain UTF-8, because GIS programs on Windows write GBK or a byte order mark.
	text, _, err := usertext.Decode(file)
	var collection featureCollection
	if err == nil {
		err = json.Unmarshal(text, &collection)
	}
	if err != nil {
		return Map{}, docstore.Invalidf("the file is not GeoJSON: %v", err)
	}
	if collection.Type != "FeatureCollection" || len(collection.Features) == 0 || len(collection.Features) > maxAreas {
		return Map{}, docstore.Invalidf("a map must be a GeoJSON FeatureCollection of 1 to %d areas", maxAreas)
	}
	parsed := Map{Review: strings.TrimSpace(collection.Review)}
	points := 0
	for i, f := range collection.Features {
		area, err := f.toArea()
		if err != nil {
			return Map{}, docstore.Invalidf("feature %d of the map: %v", i+1, err)
		}
		if slices.ContainsFunc(parsed.Areas, func(a Area) bool { return a.Code == area.Code }) {
			return Map{}, docstore.Invalidf("two areas have the code %s: join them in one MultiPolygon", area.Code)
		}
		for _, ring := range area.Rings {
			points += len(ring)
		}
		parsed.Areas = append(parsed.Areas, area)
	}
	if points > maxPoints {
		return Map{}, docstore.Invalidf("the map has %d points, and the limit is %d: simplify its outlines",
			points, maxPoints)
	}
	return parsed, nil
}

func (f *feature) toArea() (Area, error) {
	p := &f.Properties
	// The ID comes last, because many programs use it to number the features.
	area := Area{Code: string(cmp.Or(p.ADCode, p.Code, f.ID)), Name: p.Name, NameEN: p.NameEN}
	if !areaCode.MatchString(area.Code) {
		return Area{}, fmt.Errorf("its adcode, code or id must be a division code of 6 to 12 digits, not %.20q", area.Code)
	}
	if !isShortLine(area.Name) || !isShortLine(cmp.Or(area.NameEN, area.Name)) {
		return Area{}, fmt.Errorf("it needs a name, in one line of at most %d characters", maxNameChars)
	}
	var err error
	area.Rings, err = f.Geometry.parseRings()
	if err != nil {
		return Area{}, err
	}
	largestRing := slices.MaxFunc(area.Rings, func(a, b []Point) int {
		return cmp.Compare(boundsOf(a).size(), boundsOf(b).size())
	})
	bounds := boundsOf(largestRing)
	middle := Point{(bounds.west + bounds.east) / 2, (bounds.south + bounds.north) / 2}
	area.Label, err = roundPoint(cmp.Or(p.CP, p.Centroid, p.Center, &middle)[:])
	return area, err
}

func isShortLine(s string) bool {
	return s != "" && utf8.RuneCountInString(s) <= maxNameChars && !strings.ContainsFunc(s, unicode.IsControl)
}

// parseRings returns the closed outlines of a geometry. It drops those that enclose nothing, as tiny islands do once
// they are rounded.
func (g *geometry) parseRings() ([][]Point, error) {
	var polygons [][][][]float64
	var err error
	switch g.Type {
	case "Polygon":
		polygons = make([][][][]float64, 1)
		err = json.Unmarshal(g.Coordinates, &polygons[0])
	case "MultiPolygon":
		err = json.Unmarshal(g.Coordinates, &polygons)
	default:
		return nil, fmt.Errorf("its geometry must be a Polygon or a MultiPolygon, not %.20q", g.Type)
	}
	if err != nil {
		return nil, fmt.Errorf("its coordinates are not those of a %s", g.Type)
	}
	var rings [][]Point
	for _, positions := range slices.Concat(polygons...) {
		ring := make([]Point, 0, len(positions)+1)
		for _, position := range positions {
			point, err := roundPoint(position)
			if err != nil {
				return nil, err
			}
			ring = append(ring, point)
		}
		if len(ring) == 0 {
			continue
		}
		ring = slices.Compact(append(ring, ring[0]))
		const pointsOfClosedTriangle = 4
		if len(ring) >= pointsOfClosedTriangle && boundsOf(ring).size() > 0 {
			rings = append(rings, ring)
		}
	}
	if len(rings) == 0 {
		return nil, errNoOutline
	}
	return rings, nil
}

var errNoOutline = errors.New("its outline encloses no area")

// roundPoint checks a GeoJSON position, and returns it without its altitude.
func roundPoint(position []float64) (Point, error) {
	if len(position) < 2 || math.Abs(position[0]) > 180 || math.Abs(position[1]) > 90 {
		shown := fmt.Sprint(position[:min(len(position), 2)])
		return Point{}, fmt.Errorf("%s is not a longitude and a latitude: export the map in degrees", shown)
	}
	round := func(degrees float64) float64 { return math.Round(degrees*stepsPerDegree) / stepsPerDegree }
	return Point{round(position[0]), round(position[1])}, nil
}

type box struct{ west, east, south, north float64 }

func (b box) size() float64 { return (b.east - b.west) * (b.north - b.south) }

func boundsOf(ring []Point) box {
	b := box{west: ring[0][0], east: ring[0][0], south: ring[0][1], north: ring[0][1]}
	for _, p := range ring {
		b = box{min(b.west, p[0]), max(b.east, p[0]), min(b.south, p[1]), max(b.north, p[1])}
	}
	return b
}
