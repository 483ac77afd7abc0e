// The driver of etcd's Go client for ordinary-days and slow-days. DriverProcess.java describes its protocol.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"os"
	"strconv"
	"strings"
	"sync/atomic"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc/metadata"
)

const lockTTLSeconds = 3600

// A call collects its result, and reports it once or, for a stream, after each message.
type call struct {
	id       string
	count    int64
	checksum uint32
}

func (c *call) add(fields ...[]byte) {
	for _, field := range fields {
		c.checksum = crc32.Update(c.checksum, crc32.IEEETable, field)
	}
	c.count++
}

func (c *call) report() {
	fmt.Println(c.id, "ok", c.count, c.checksum)
}

type client struct {
	*clientv3.Client
	mutex   *concurrency.Mutex
	watches atomic.Int64
}

func main() {
	clients := map[string]*client{}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 4<<20)
	for lines.Scan() {
		words := strings.Split(lines.Text(), " ")
		if words[2] == "connect" {
			clients[words[1]] = &client{}
		}
		caller := clients[words[1]]
		go func() {
			result := &call{id: words[0]}
			if err := caller.execute(context.Background(), result, words[2], words[3:]); err != nil {
				fmt.Println(result.id, "error", strings.ReplaceAll(err.Error(), "\n", " "))
			} else {
				result.report()
			}
		}()
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
}

func (c *client) execute(ctx context.Context, result *call, method string, args []string) (err error) {
	switch method {
	case "connect":
		c.Client, err = clientv3.New(clientv3.Config{
			Endpoints: strings.Split(args[0], ","), Username: "root", Password: args[1], Logger: zap.NewNop(),
		})
	case "put":
		_, err = c.Put(ctx, args[0], args[1])
	case "get":
		err = c.read(ctx, result, args[0])
	case "list":
		options := []clientv3.OpOption{clientv3.WithPrefix()}
		if args[1] == "true" {
			options = append(options, clientv3.WithSort(clientv3.SortByValue, clientv3.SortAscend))
		}
		err = c.read(ctx, result, args[0], options...)
	case "watch":
		err = c.watch(ctx, result, args[0], number(args[1]), args[2] == "true")
	case "lease":
		err = c.lease(ctx, result, args[0], number(args[1]))
	case "renew":
		_, err = c.KeepAliveOnce(ctx, clientv3.LeaseID(number(args[0])))
	case "keepAlive":
		err = c.keepAlive(ctx, result, clientv3.LeaseID(number(args[0])))
	case "revoke":
		_, err = c.Revoke(ctx, clientv3.LeaseID(number(args[0])))
	case "lock":
		err = c.lock(ctx, args[0])
	case "unlock":
		err = c.mutex.Unlock(ctx)
	case "recover": // the library does that by itself
	default:
		log.Fatal("unknown method ", method)
	}
	return err
}

func number(text string) int64 {
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func (c *client) read(ctx context.Context, result *call, key string, options ...clientv3.OpOption) error {
	response, err := c.Get(ctx, key, options...)
	if err != nil {
		return err
	}
	for _, kv := range response.Kvs {
		result.add(kv.Key, kv.Value)
	}
	return nil
}

func (c *client) watch(ctx context.Context, result *call, prefix string, revision int64, previous bool) error {
	// Watches with equal metadata share a stream. One in six does, and the others get their own.
	if c.watches.Add(1)%6 != 0 {
		ctx = metadata.AppendToOutgoingContext(ctx, "watch", result.id)
	}
	options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithRev(revision), clientv3.WithCreatedNotify()}
	if previous {
		options = append(options, clientv3.WithPrevKV())
	}
	for response := range c.Watch(ctx, prefix, options...) {
		if err := response.Err(); err != nil {
			return err
		}
		for _, event := range response.Events {
			var before []byte
			if event.PrevKv != nil {
				before = event.PrevKv.Value
			}
			result.add(event.Kv.Key, event.Kv.Value, before)
		}
		result.report()
	}
	return errors.New("a closed channel")
}

func (c *client) lease(ctx context.Context, result *call, key string, ttl int64) error {
	lease, err := c.Grant(ctx, ttl)
	if err != nil {
		return err
	}
	result.count = int64(lease.ID)
	_, err = c.Put(ctx, key, "", clientv3.WithLease(lease.ID))
	return err
}

func (c *client) keepAlive(ctx context.Context, result *call, lease clientv3.LeaseID) error {
	renewals, err := c.KeepAlive(ctx, lease)
	if err != nil {
		return err
	}
	for range renewals {
		result.add()
		result.report()
	}
	return errors.New("a closed channel")
}

func (c *client) lock(ctx context.Context, name string) error {
	session, err := concurrency.NewSession(c.Client, concurrency.WithTTL(lockTTLSeconds))
	if err != nil {
		return err
	}
	c.mutex = concurrency.NewMutex(session, name)
	return c.mutex.Lock(ctx)
}
