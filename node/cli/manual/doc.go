// Package manual turns help into man pages, so that they cannot fall behind.
package manual
