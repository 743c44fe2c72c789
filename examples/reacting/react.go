// Prints each change of a node's membership, from the output of `muster watch`.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/exec"
)

type change struct{ Cluster, Seq, Kind, Name, Aspect, From, To string }

func main() {
	watch := exec.Command("muster", "watch", "-o", "jsonl")
	watch.Stderr = os.Stderr
	lines, err := watch.StdoutPipe()
	if err == nil {
		err = watch.Start()
	}
	if err != nil {
		log.Fatal(err)
	}
	for changes := json.NewDecoder(lines); ; {
		var one change
		if err := changes.Decode(&one); err != nil {
			log.Fatal(err, watch.Wait())
		}
		if one.Kind == "node" && one.Aspect == "membership" {
			fmt.Println(one.Name, "is now", one.To)
		}
	}
}
