// Package module is the contract between a node and its features.
//
// A feature's service package holds its logic. The sub-package <name>mod is the feature's module. It has a constructor
// that takes the modules it depends on, and a Spec with its tables, routes and commands.
//
// node/modules.go lists all modules in order. A module never imports one that comes later in that list. If it needs
// something from a later module, it declares a field in its Hooks struct, and the later module sets that field.
package module

import (
	"maps"

	"fengsui/federation/fsm"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/module/command"
	"fengsui/node/storage/idempotency"
	"fengsui/node/storage/schema"
)

// Module is one feature of a node.
type Module interface {
	Spec() Spec
}

// Spec declares a module's contributions to a node. All fields except Open and Ready are also used without a running
// node: for help, the OpenAPI document and restores. Only Name is required.
type Spec struct {
	Name     string // used in error messages
	Tables   []Table
	Routes   func(*api.Router)
	Commands func() []command.Command
	// Hooks points to the struct of dependencies that later modules provide; see [CheckHooks].
	Hooks any

	// Enter is called at the very start of every process. If the process is a sandboxed child that this module has
	// started, Enter does the child's work and does not return.
	Enter func()
	// Open creates the module's services and adds them to the host's lifecycle. Modules open in list order. At this
	// stage the node does not yet accept or send any data.
	Open func(*Host) error
	// Ready is called, in the same order, when all modules are open and before any service starts.
	Ready func() error
}

// Table is a table of the site's replicated state. Kinds lists the numbers of the commands that change it. The name and
// these numbers are part of the on-disk format, and are listed in package schema.
type Table struct {
	Name  string
	Kinds []uint16
	Table fsm.Table
	Audit map[uint16]audit.Subject // by command kind, for kinds that package audit cannot describe itself
}

// Tables collects the tables of all modules. The journal table stores the audit trail for all of them, so its Trail
// function gets the Audit entries of every table. The tables are wrapped so that a retried request is not applied
// twice.
func Tables(site identity.Site, specs []Spec) []fsm.Spec {
	var all []fsm.Spec
	subjects := map[uint16]audit.Subject{}
	for _, s := range specs {
		for _, t := range s.Tables {
			maps.Copy(subjects, t.Audit)
			spec := fsm.Spec{Name: t.Name, Kinds: t.Kinds, Table: t.Table}
			if t.Name == schema.TableJournal {
				spec.Trail = audit.Trail(site, subjects)
			}
			all = append(all, spec)
		}
	}
	return idempotency.Guard(all)
}
