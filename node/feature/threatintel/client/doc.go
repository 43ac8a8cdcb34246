// Package client fetches data from threat intelligence providers. It limits the bytes read, and never connects to the
// node's own machine unless the operator allows it. Secrets are never sent to another host or included in errors.
package client
