//go:build !race

package integration

const moving = true
