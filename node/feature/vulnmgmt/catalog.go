package vulnmgmt

import (
	"bytes"
	"context"
	"slices"

	"fengsui/analyze/vuln/catalog"
	"fengsui/node/site/policy"
)

// activeCatalog merges the policies of kind "catalog" that are in force.
type activeCatalog struct {
	*catalog.Catalog
	edition        uint64 // identifies the catalogue's content; 0 until the node has applied its policies
	entryCount     int
	issuedPackages []Package
}

// Package is a set of catalogue entries that was distributed with a security warning. Issuer and Name identify the
// policy that carried it.
type Package struct {
	Issuer string `json:"issuer"`
	Name   string `json:"name"`
	catalog.Package
}

// Packages lists the packages in force.
func (svc *Service) Packages() []Package { return svc.catalog.Load().issuedPackages }

// Build implements policy.Builder. It merges the policies in docs into one catalogue. Where policies disagree, the
// policy of the higher site wins.
//
// The first result is a function that activates the catalogue and returns its entry count. The second holds the error
// text for each policy that could not be read.
func (svc *Service) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	next := &activeCatalog{Catalog: catalog.New()}
	refused := map[policy.Key]string{}
	for _, d := range slices.Backward(docs) {
		if policy.Empty(d.Body) {
			continue
		}
		if _, err := next.Read(bytes.NewReader(d.Body)); err != nil {
			refused[d.Key] = err.Error()
		}
		// Read has appended this policy's packages to the catalogue. Record where they came from.
		for _, p := range next.Catalog.Packages[len(next.issuedPackages):] {
			next.issuedPackages = append(next.issuedPackages, Package{Issuer: d.Issuer, Name: d.Name, Package: p})
		}
	}
	return func(context.Context) (int, error) {
		next.edition, next.entryCount = next.Edition(), next.Len()
		svc.catalog.Store(next)
		svc.wakeRun()
		return next.entryCount, nil
	}, refused
}
