// Package kafka reads topics of a Kafka cluster as a member of a consumer group. It commits the group's offsets only
// after the records are on this node's disk.
package kafka
