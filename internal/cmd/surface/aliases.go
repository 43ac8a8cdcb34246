package main

import (
	"go/types"
	"maps"
	"strings"

	"golang.org/x/exp/apidiff"
)

// followAliases gives each released type the name and package that it has today, because apidiff compares the types
// of other packages by name alone. It returns the changes to the members of those types that apidiff would not look
// into: the ones that have moved, and the ones that an alias exports from an internal package.
func followAliases(released, current *apidiff.Module) (changes []apidiff.Change) {
	isLibrary := map[*types.Package]bool{}
	for _, pkg := range released.Packages {
		isLibrary[pkg] = true
	}
	successors := map[*types.TypeName]*types.TypeName{}
	for _, before := range released.Packages {
		for _, now := range current.Packages {
			if before.Path() == now.Path() {
				maps.Copy(successors, findSuccessors(before, now, isLibrary))
			}
		}
	}
	// Each moved type gets a package that holds only it. All are renamed first, because they refer to each other.
	moved := map[*types.Package]*types.Package{}
	for before, now := range successors {
		home := before.Pkg()
		isMoved := home.Path() != now.Pkg().Path() || !isLibrary[home]
		if isMoved {
			home = types.NewPackage(now.Pkg().Path(), now.Pkg().Name())
			moved[home] = now.Pkg()
		}
		// go/types cannot rename, and every use of the type points to this object.
		*before = *types.NewTypeName(before.Pos(), home, now.Name(), before.Type())
		if isMoved {
			home.Scope().Insert(before)
		}
	}
	for before, now := range moved {
		report := apidiff.ModuleChanges(
			&apidiff.Module{Path: released.Path, Packages: []*types.Package{before}},
			&apidiff.Module{Path: current.Path, Packages: []*types.Package{now}})
		changes = append(changes, report.Changes...)
	}
	return changes
}

// findSuccessors maps the types that a released package exported to the ones that its aliases name today.
func findSuccessors(before, now *types.Package, isLibrary map[*types.Package]bool) map[*types.TypeName]*types.TypeName {
	successors := map[*types.TypeName]*types.TypeName{}
	for _, name := range before.Scope().Names() {
		old := findDefinition(before, name)
		successor := findDefinition(now, name)
		if old == nil || successor == nil || successor == now.Scope().Lookup(name) {
			continue
		}
		// A type of another library is compared where it is defined, and that of another module must stay the same.
		isInternal := !isLibrary[old.Pkg()] && strings.HasPrefix(old.Pkg().Path(), "fengsui/")
		if isInternal || old == before.Scope().Lookup(name) {
			successors[old] = successor
		}
	}
	return successors
}

// findDefinition returns the exported, defined type for which an exported name stands, or nil.
func findDefinition(pkg *types.Package, name string) *types.TypeName {
	object, ok := pkg.Scope().Lookup(name).(*types.TypeName)
	if !ok || !object.Exported() {
		return nil
	}
	named, ok := types.Unalias(object.Type()).(*types.Named)
	if !ok || !named.Obj().Exported() || named.Origin() != named {
		return nil
	}
	return named.Obj()
}
