// A steady load from etcd's Go client for the runbook tests. It writes, reads, watches and renews a
// lease until its input ends. It prints "ok" for each write that it has read back and seen in its
// watch, "failed" for a request that fails, and "ended" if it loses the watch or the lease.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	timeout         = time.Minute
	pause           = 100 * time.Millisecond
	leaseTTLSeconds = 120
)

func main() {
	endpoints := flag.String("endpoints", "", "the members' URLs, separated by commas")
	authorities := flag.String("cacert", "", "the file with the trusted authorities; none for no TLS")
	certificate := flag.String("cert", "", "the file with the client's certificate")
	certificateKey := flag.String("cert-key", "", "the file with its key")
	user := flag.String("user", "", "NAME:PASSWORD")
	key := flag.String("key", "", "the key to write")
	flag.Parse()

	name, password, _ := strings.Cut(*user, ":")
	client := must(clientv3.New(clientv3.Config{
		Endpoints: strings.Split(*endpoints, ","), Username: name, Password: password,
		TLS: tlsConfig(*authorities, *certificate, *certificateKey), DialTimeout: timeout, Logger: zap.NewNop(),
	}))
	go func() {
		must(io.Copy(io.Discard, os.Stdin))
		os.Exit(0)
	}()
	go renew(client)
	events := client.Watch(context.Background(), *key, clientv3.WithCreatedNotify())
	if created := <-events; !created.Created || created.Err() != nil {
		log.Fatal("ended: the watch was not created: ", created.Err())
	}
	for round := 0; ; round++ {
		if revision, err := writeAndRead(client, *key, strconv.Itoa(round)); err != nil {
			fmt.Println("failed:", err)
		} else {
			awaitEvent(events, revision)
			fmt.Println("ok")
		}
		time.Sleep(pause) // limits the load
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal("ended: ", err)
	}
	return value
}

func tlsConfig(file, certificate, key string) *tls.Config {
	if file == "" {
		return nil
	}
	authorities := x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(must(os.ReadFile(file))) {
		log.Fatal("ended: no certificate in ", file)
	}
	config := &tls.Config{RootCAs: authorities}
	if certificate != "" {
		config.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(certificate, key))}
	}
	return config
}

func renew(client *clientv3.Client) {
	lease := must(client.Grant(context.Background(), leaseTTLSeconds))
	for range must(client.KeepAlive(context.Background(), lease.ID)) {
	}
	log.Fatal("ended: the lease is lost")
}

func writeAndRead(client *clientv3.Client, key, value string) (int64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	put, err := client.Put(ctx, key, value)
	if err != nil {
		return 0, err
	}
	_, err = client.Get(ctx, key)
	return put.Header.Revision, err
}

func awaitEvent(events clientv3.WatchChan, revision int64) {
	for response := range events {
		if err := response.Err(); err != nil {
			log.Fatal("ended: the watch has failed: ", err)
		}
		for _, event := range response.Events {
			if event.Kv.ModRevision == revision {
				return
			}
		}
	}
	log.Fatal("ended: the watch's channel is closed")
}
