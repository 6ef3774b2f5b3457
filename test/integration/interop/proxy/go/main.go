// Writes a znode under a watch of the Go client. See proxy-clients.test.ts.
package main

import (
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
)

func main() {
	path := os.Args[2]
	var changes, cached atomic.Int32
	var isOver atomic.Bool
	count := zk.WithEventCallback(func(event zk.Event) {
		if event.Type == zk.EventSession {
			changes.Add(1)
		}
	})
	conn, _, err := zk.Connect(strings.Split(os.Args[1], ","), 30*time.Second, count)
	if err == nil {
		_, err = conn.Create(path, nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	}
	if err != nil {
		panic(err)
	}
	changes.Store(0)
	go func() {
		for {
			if _, stat, fired, err := conn.ExistsW(path); err == nil {
				cached.Store(stat.Version)
				<-fired
			}
		}
	}()
	go func() {
		fmt.Scanln()
		isOver.Store(true)
	}()
	fmt.Println("ready")
	var failures, writes, differences int32
	for ; !isOver.Load(); time.Sleep(10 * time.Millisecond) {
		if _, err := conn.Set(path, nil, writes); err == nil {
			writes++
		} else {
			failures++
		}
	}
	for tries := 0; tries < 100 && cached.Load() != writes; tries++ {
		time.Sleep(50 * time.Millisecond)
	}
	if cached.Load() != writes {
		differences++
	}
	fmt.Println(changes.Load(), failures, writes, differences)
}
