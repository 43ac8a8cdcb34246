// Package nodebench measures the ledger and the capacity of a machine, with real nodes that run in this process.
package nodebench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"fengsui/federation/task"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/module"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/policy/policymod"
)

// measuredNode is a node with the modules that the benchmarks use most.
type measuredNode struct {
	*node.Node
	mesh      *mesh.Mesh
	detection *detectionmod.Module
}

func newMeasuredNode(n *node.Node) *measuredNode {
	return &measuredNode{Node: n, mesh: moduleOf[*mesh.Mesh](n), detection: moduleOf[*detectionmod.Module](n)}
}

func moduleOf[M module.Module](n *node.Node) (found M) {
	for _, m := range n.Modules() {
		if m, ok := m.(M); ok {
			return m
		}
	}
	return found
}

// newConfig returns the configuration of a node that listens only on loopback.
func newConfig(dataDir, name string) (config.Config, error) {
	cfg := *config.Default()
	// Find a free UDP port by binding one. It is released below, so that the node can listen on it.
	port, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		return cfg, err
	}
	cfg.Site = "440106" // any valid site code will do
	cfg.Node = name
	cfg.Data = dataDir
	cfg.Listen = port.LocalAddr().String()
	return cfg, port.Close()
}

func startNode(cfg config.Config, engine []string) (*measuredNode, error) {
	n, err := node.Open(&cfg, node.Options{Version: "bench", Engine: engine})
	if err != nil {
		return nil, errors.Join(err, n.Stop())
	}
	n.Start()
	return newMeasuredNode(n), nil
}

// loadRules issues signatures, and waits until they are in force.
func (n *measuredNode) loadRules(ctx context.Context, rules []byte) error {
	before := n.detection.Status().Signatures
	request := api.PolicyRequest{Kind: "ruleset", Name: "bench", Body: rules}
	if _, err := moduleOf[*policymod.Module](n.Node).Issue(ctx, request); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, 5*time.Minute, errors.New("the rules did not come into force"))
	defer cancel()
	return pollUntil(ctx, 50*time.Millisecond, func() (bool, error) {
		return n.detection.Status().Signatures != before, nil
	})
}

// replay runs a capture through the sensor, to its end.
func (n *measuredNode) replay(ctx context.Context, capture string) (api.Replay, error) {
	sensor := moduleOf[*sensormod.Module](n.Node).Service
	job, err := sensor.Start(ctx, api.ReplayRequest{Path: capture})
	if err == nil {
		job, err = sensor.Wait(ctx, job.ID)
	}
	if err == nil && job.State != "done" {
		err = fmt.Errorf("the replay is %s: %s", job.State, job.Error)
	}
	return job, err
}

// pollUntil calls f at every interval until it returns true or an error, or ctx ends.
func pollUntil(ctx context.Context, interval time.Duration, f func() (bool, error)) error {
	for {
		if done, err := f(); done || err != nil {
			return err
		}
		if !task.Sleep(ctx, interval) {
			return context.Cause(ctx)
		}
	}
}
