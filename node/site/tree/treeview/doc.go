// Package treeview prints the tree of sites for a terminal, one line per site. For a large tree, it shows only the
// cities and the sites that need attention.
package treeview
