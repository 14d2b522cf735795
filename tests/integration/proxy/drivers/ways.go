// The ways to write of pgx and lib/pq. test_drivers.py describes the dialogue. With the argument
// "pool" or "ExecuteTx", it writes once and prints the error.
package main

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/cockroachdb/cockroach-go/v2/crdb"
	"github.com/jackc/pgx/v5"
	"github.com/lib/pq"
)

const one, add = "INSERT INTO t (id, a) VALUES (-1, 1)", "INSERT INTO t (a) VALUES ($1) RETURNING a"

var ctx, url = context.Background(), os.Getenv("DATABASE_URL")

func failure[T any](_ T, err error) error { return err }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func pgxWays() map[string]func() error {
	batch := func(c *pgx.Conn, queries ...string) error {
		var all pgx.Batch
		for _, query := range queries {
			all.Queue(query)
		}
		return c.SendBatch(ctx, &all).Close()
	}
	writes := map[string]func(*pgx.Conn) error{
		"Exec":           func(c *pgx.Conn) error { return failure(c.Exec(ctx, add, 1)) },
		"QueryRow":       func(c *pgx.Conn) error { return c.QueryRow(ctx, add, 1).Scan(new(int)) },
		"function":       func(c *pgx.Conn) error { return failure(c.Exec(ctx, "SELECT pay($1)", 1)) },
		"SendBatch":      func(c *pgx.Conn) error { return batch(c, "SELECT 1", one, "UPDATE t SET a = 2") },
		"block in batch": func(c *pgx.Conn) error { return batch(c, "BEGIN", one, "COMMIT", "SELECT 1") },
		"CopyFrom": func(c *pgx.Conn) error {
			return failure(c.CopyFrom(ctx, pgx.Identifier{"t"}, []string{"a"}, pgx.CopyFromRows([][]any{{1}})))
		},
		"nested BeginFunc": func(c *pgx.Conn) error {
			return pgx.BeginFunc(ctx, c, func(tx pgx.Tx) error {
				return pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) error { return failure(tx.Exec(ctx, add, 1)) })
			})
		},
		"LargeObjects": func(c *pgx.Conn) error {
			return pgx.BeginFunc(ctx, c, func(tx pgx.Tx) error {
				objects := tx.LargeObjects()
				return failure(objects.Create(ctx, 0))
			})
		},
	}
	ways := map[string]func() error{}
	for _, mode := range []string{"cache_statement", "cache_describe", "describe_exec", "exec", "simple_protocol"} {
		for name, write := range writes {
			ways[name+", "+mode] = func() error {
				link := must(pgx.Connect(ctx, url+"&default_query_exec_mode="+mode))
				defer link.Close(ctx)
				return write(link)
			}
		}
	}
	return ways
}

// These use one connection, because the pool of database/sql would repeat a write on another.
func pqWays() map[string]func() error {
	writes := map[string]func(*sql.Conn) error{
		"simple":   func(c *sql.Conn) error { return failure(c.ExecContext(ctx, one)) },
		"Exec":     func(c *sql.Conn) error { return failure(c.ExecContext(ctx, add, 1)) },
		"QueryRow": func(c *sql.Conn) error { return c.QueryRowContext(ctx, add, 1).Scan(new(int)) },
		"Prepare":  func(c *sql.Conn) error { return failure(must(c.PrepareContext(ctx, add)).Exec(1)) },
		"Tx": func(c *sql.Conn) error {
			tx := must(c.BeginTx(ctx, nil))
			return errors.Join(failure(tx.Exec(add, 1)), tx.Commit())
		},
		"CopyIn": func(c *sql.Conn) error {
			tx := must(c.BeginTx(ctx, nil))
			rows, err := tx.Prepare(pq.CopyIn("t", "a"))
			if err != nil {
				return errors.Join(err, tx.Rollback())
			}
			return errors.Join(failure(rows.Exec(1)), failure(rows.Exec()), tx.Commit())
		},
	}
	ways := map[string]func() error{}
	for _, binary := range []string{"binary_parameters=no", "binary_parameters=yes"} {
		for name, write := range writes {
			ways[name+", "+binary] = func() error {
				pool := must(sql.Open("postgres", url+"&"+binary))
				defer pool.Close()
				link := must(pool.Conn(ctx))
				defer link.Close()
				return write(link)
			}
		}
	}
	return ways
}

func main() {
	pool := must(sql.Open("postgres", url))
	switch os.Args[1] {
	case "pool":
		fmt.Println(failure(pool.Exec("INSERT INTO t (a) VALUES (1)")))
		return
	case "ExecuteTx":
		fmt.Printf("%T\n", crdb.ExecuteTx(ctx, pool, nil, func(tx *sql.Tx) error { return failure(tx.Exec(one)) }))
		return
	}
	ways := map[string]map[string]func() error{"pgx": pgxWays(), "pq": pqWays()}[os.Args[1]]
	fmt.Println(strings.Join(slices.Sorted(maps.Keys(ways)), ";"))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if err := ways[lines.Text()](); err != nil {
			fmt.Printf("%q\n", err)
		} else {
			fmt.Println("ok")
		}
	}
}
