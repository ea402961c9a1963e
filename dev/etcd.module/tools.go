// The etcd server that dev/etcd builds. go.mod has its version, and go.sum has the checksums of all its sources.

//go:build tools

package tools

import _ "go.etcd.io/etcd/server/v3"
