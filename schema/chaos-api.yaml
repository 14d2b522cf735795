openapi: 3.1.0
info:
  title: faultline-chaosd
  version: 0.10.0
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    Injects faults into CockroachDB nodes and reverts them: at their deadline, on request, or when chaosd restarts
    after a crash. 202 means that a fault was accepted and recorded; its `state` shows whether it took effect. A GET
    changes nothing. Unknown fields and parameters are ignored.

    Requests of a browser need a known Host and, if present, a known Origin (`--web.allow-host`, `--web.allow-origin`;
    localhost and the web UI's own origin are known). `x-faultline-role` is the minimum role for a call. Without
    `--web.token-file`, chaosd's own user and root are operators, unless they call through a proxy, and others are viewers.

    A connection carries one request and is closed after the response. A body has a Content-Length, or is chunked
    and has no trailers.
servers:
  - {url: "http://127.0.0.1:8096", description: Default address}
security:
  - bearer: []
tags:
  - {name: faults, description: Inject and revert faults}
  - {name: experiments, description: "Several faults in steps, once or on a schedule"}
  - {name: looking, description: "Targets, faults and events"}
  - {name: original, description: The two calls of the first version}
  - {name: health, description: Health checks and metrics}
paths:
  /api/chaos/v1/capabilities:
    get:
      operationId: getCapabilities
      tags: [looking]
      summary: Supported faults, and the state of the runtime
      x-faultline-role: viewer
      responses:
        "200":
          description: Also available while the runtime does not respond.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Capabilities"}
              example:
                runtime: docker
                runtime_ok: true
                runtime_detail: Docker Engine 20.10.24, API 1.41
                hosts: []
                max_duration_s: 1800
                mode: normal
                guard: enforce
                lever_engaged: false
                faults:
                  - {kind: stop, support: supported, reason: ""}
                  - {kind: kill, support: supported, reason: ""}
                  - {kind: pause, support: supported, reason: ""}
                  - {kind: restart, support: supported, reason: ""}
                  - {kind: net.partition, support: supported, reason: ""}
                  - kind: net.latency
                    support: degraded
                    reason: "this kernel has no netem (sch_netem); only SQL clients can be delayed (path sql), by a relay in the target's network"
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
  /api/chaos/v1/targets:
    get:
      operationId: listTargets
      tags: [looking]
      summary: All containers, pods or processes that chaosd may inject faults into
      x-faultline-role: viewer
      responses:
        "200":
          description: Empty if there are no targets.
          content:
            application/json:
              schema:
                type: object
                required: [targets]
                properties:
                  targets: {type: array, items: {$ref: "#/components/schemas/Target"}}
              example:
                targets:
                  - name: crdb-2
                    container_id: 4c01db0b339c
                    runtime: docker
                    state: running
                    state_since_ms: 1795423255000
                    addresses: [crdb-2, 172.30.0.12]
                    node_id: 2
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/faults:
    get:
      operationId: listFaults
      tags: [looking]
      summary: Active faults, or all known ones
      x-faultline-role: viewer
      parameters:
        - name: state
          in: query
          schema: {type: string, enum: [open, all], default: open}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 500}}
        - {name: cursor, in: query, schema: {$ref: "#/components/schemas/PlainText"}, description: next_cursor of the previous page.}
      responses:
        "200":
          description: In order of creation.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/FaultList"}
                  - type: object
                    required: [next_cursor]
                    properties:
                      next_cursor: {type: [string, "null"], description: "Null on the last page."}
              example:
                next_cursor: null
                faults:
                  - id: f-6b042173e3f7-1
                    kind: kill
                    state: active
                    target: crdb-2
                    node_id: 2
                    reason: ""
                    created_at_ms: 1795423330800
                    active_at_ms: 1795423330900
                    expires_at_ms: 1795423390800
                    ended_at_ms: null
                    overdue: false
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "422": {$ref: "#/components/responses/Invalid"}
    post:
      operationId: injectFault
      tags: [faults]
      summary: Inject one or more faults
      description: |
        With `target` or `node_id`, the response is that fault. With `select` or `faults`, it is a list, and either all or none
        of the faults are injected. With `--guard=enforce` (the default), a fault that would lose quorum, affect
        a majority of the nodes, or has an unknown effect returns 409 `plan_not_accepted` with its plan. To inject it, send the same
        body with that plan's hash as `accept_plan`. A fault on a reserved node returns 409 `conflict`. An order is dropped if its sender
        closes the connection before the fault is recorded, or if that takes over 33 s. The default `seed` of a selection is 0.

        A target can have several active faults if they do not conflict. These exclude each other: stop, kill, restart and pause;
        net.latency and net.bandwidth; net.isolate and all other net faults; net.partition or net.loss with the same peers;
        memory.pressure and faults that stop the node. stop, kill and restart also exclude net faults. Faults can be reverted in
        any order.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        description: At most 64 KiB.
        content:
          application/json:
            schema: {$ref: "#/components/schemas/InjectOrder"}
            examples:
              half_of_a_zone: {value: {kind: kill, duration_s: 60, select: {locality: [zone=a], mode: percent, percent: 50}}}
              two_at_once:
                value:
                  faults: [{kind: kill, target: crdb-2, duration_s: 60}, {kind: pause, node_id: 3, duration_s: 30}]
                  accept_plan: 5f0c1d6f9f9b4b0f8a3e0c6a54c1d2e3
              by_name: {value: {kind: stop, target: crdb-2, duration_s: 60, grace_s: 20}}
              by_node: {value: {kind: pause, node_id: 2, duration_s: 15}}
              partition: {value: {kind: net.partition, target: crdb-1, peers: [crdb-2, crdb-3], direction: both, duration_s: 60}}
              loss: {value: {kind: net.loss, node_id: 2, percent: 30, duration_s: 60}}
      responses:
        "202":
          description: Accepted. Poll `Location` or the events for its state.
          headers:
            Location: {schema: {type: string}, description: "Path of the fault, or of the list."}
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Fault"}, {$ref: "#/components/schemas/Injected"}]}
              example:
                id: f-6b042173e3f7-1
                kind: stop
                state: queued
                target: crdb-2
                node_id: 2
                reason: ""
                created_at_ms: 1795423330800
                active_at_ms: null
                expires_at_ms: 1795423390800
                ended_at_ms: null
                overdue: false
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409":
          description: |
            The target has a conflicting fault (which is named) or is not running, node ids are unknown, or the plan must be
            accepted. In the last case `code` is plan_not_accepted, and `plan` is included (see PlanNotAccepted).
          content:
            application/problem+json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/Problem"}
                  - {type: object, properties: {plan: {$ref: "#/components/schemas/Plan"}}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
        "501": {$ref: "#/components/responses/Unsupported"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/plans:
    post:
      operationId: planFaults
      tags: [faults]
      summary: Predict the effect of a fault without injecting it
      description: |
        Takes the body of POST /api/chaos/v1/faults, selects the targets and asks the exporter for the effect on ranges.
        `guard.verdict` is the result that POST /faults would have: `allow`, `needs_acceptance` (send `plan_hash` as
        `accept_plan`) or `refuse`. Takes at most a second, plus up to 8 s while the exporter waits for renewed liveness records, and 4 s per fault with the role `leaseholder`.
        For 6 s after an approval, POST /faults with the same fault does not wait for them again. If the exporter
        does not respond or cannot tell, the risk is `unknown_impact`. Such calls are handled one at a time; after 30 s of waiting they return 503
        without any effect.
      x-faultline-role: viewer
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - name: wait
          in: query
          description: With `false`, the plan comes at once and may be `checking`. Repeat the request until it is not, which continues the same check.
          schema: {type: boolean, default: true}
      requestBody:
        required: true
        description: At most 64 KiB.
        content:
          application/json:
            schema: {$ref: "#/components/schemas/InjectOrder"}
            examples:
              two_of_a_region:
                value: {kind: pause, duration_s: 15, select: {locality: "region=eu", mode: random, count: 2, seed: 7}}
      responses:
        "200":
          description: The plan.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Plan"}
              example:
                plan_hash: 5f0c1d6f9f9b4b0f8a3e0c6a54c1d2e3
                targets:
                  - {kind: kill, target: crdb-2, container_id: 4c01db0b339c, node_id: 2, state: running, obstacle: ""}
                answer: "no"
                risks:
                  - {kind: quorum_loss, ranges: 14, sentence: 14 ranges would lose quorum, needs_acceptance: true}
                guard: {mode: enforce, verdict: needs_acceptance, reasons: [14 ranges would lose quorum]}
                forecast:
                  ranges_total: 65
                  lease_lost: 20
                  quorum_lost: 14
                  quorum_lost_already: 0
                  under_replicated: 25
                  system_ranges: []
                  can_lose_nodes_after: 0
                  sentence: Killing n2 would cost 14 ranges their quorum
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
        "501": {$ref: "#/components/responses/Unsupported"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/faults/{id}/plan:
    get:
      operationId: getFaultPlan
      tags: [looking]
      summary: The plan with which a fault was injected
      x-faultline-role: viewer
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/PlainText"}, example: f-6b042173e3f7-1}
      responses:
        "200":
          description: The stored plan.
          content:
            application/json:
              schema:
                type: object
                required: [fault_id, plan]
                properties:
                  fault_id: {type: string}
                  plan:
                    description: "Null: injected without a plan (the guard was off, or an earlier release injected it)."
                    oneOf: [{$ref: "#/components/schemas/PlanNote"}, {type: "null"}]
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
  /api/chaos/v1/faults/{id}:
    get:
      operationId: getFault
      tags: [looking]
      summary: One fault
      x-faultline-role: viewer
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/PlainText"}, example: f-6b042173e3f7-1}
      responses:
        "200":
          description: The fault with its forecast and its outcome.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/FaultRecord"}
              example:
                id: f-6b042173e3f7-1
                kind: kill
                state: reverted
                target: crdb-2
                node_id: 2
                reason: its deadline passed
                created_at_ms: 1795423330800
                active_at_ms: 1795423330900
                expires_at_ms: 1795423390800
                ended_at_ms: 1795423391000
                overdue: false
                forecast:
                  lease_lost: 20
                  quorum_lost: 0
                  quorum_lost_already: 0
                  under_replicated: 65
                  can_lose_nodes_after: 0
                  sentence: Killing n2 leaves 65 ranges under-replicated
                outcome:
                  ranges_unavailable: 0
                  under_replicated: 65
                  can_lose_nodes: 0
                  verdicts: [available, degraded]
                  watched_ms: 59800
                  unwatched_ms: 300
                  blind: ""
                  together_with: []
                score: as forecast
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    delete:
      operationId: undoFault
      tags: [faults]
      summary: Revert a fault now
      description: Can be repeated. A fault that has ended is returned as it is.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/PlainText"}, example: f-6b042173e3f7-1}
      responses:
        "202":
          description: The fault is being reverted or has ended.
          headers:
            Location: {schema: {type: string}, description: Path of the fault.}
          content: {application/json: {schema: {$ref: "#/components/schemas/Fault"}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/experiments:
    get:
      operationId: listExperiments
      tags: [experiments]
      summary: Active experiments, or all known ones
      x-faultline-role: viewer
      parameters:
        - name: state
          in: query
          schema: {type: string, enum: [open, all], default: open}
      responses:
        "200":
          description: In order of creation, with the last 50 that have ended.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ExperimentList"}
              example:
                experiments:
                  - id: e-6b042173e3f7-1
                    name: lose one, then drain one
                    desired: "on"
                    state: scheduled
                    reason: ""
                    created_at_ms: 1795423330800
                    ended_at_ms: null
                    next_run_at_ms: 1795509730800
                    runs_total: 1
                    runs_missed: 0
                    steps_total: 2
                    expect: {ranges_without_quorum: 0, writes_lost: 0, clients_back_within_s: 20, healed_within_s: null}
                    last_run:
                      number: 1
                      state: aborted
                      reason: "abort condition 1 is met: 14 ranges are unavailable"
                      started_at_ms: 1795423330900
                      ended_at_ms: 1795423341000
                      step: 2
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "422": {$ref: "#/components/responses/Invalid"}
    post:
      operationId: createExperiment
      tags: [experiments]
      summary: Run several faults in steps, once or on a schedule
      description: |
        The faults of a step have the fields of POST /faults and start together. The next step starts when all of them have ended
        and `wait_s` has passed, and with `until` when the cluster has healed. `for_each` is expanded again for every run. `workload` and
        `checks` are refused: only `faultline run` runs them. Each step is planned when the experiment is created, when a run starts and when it is injected. If
        a plan must be accepted, the response is 409 `plan_not_accepted` with the plan of each step. Send the same body with that
        response's `plan_hash` as `accept_plan`. Each step is then allowed as long as its plan does not change. A run that is not
        allowed to start is recorded as `refused`.

        A run is aborted and its faults are reverted when an `abort` condition is met or cannot be checked for about five seconds,
        when one of its faults fails or ends early, when the cluster does not heal in a step's `timeout_s`, when the emergency stop is engaged, and when chaosd restarts. A run does not start while
        a condition is met, or while `steady_state` is not met. The report of each run evaluates `expect`. Unknown fields outside of
        the faults are an error.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        description: At most 64 KiB.
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ExperimentOrder"}
            examples:
              once:
                value:
                  name: lose one, then drain one
                  hypothesis: No range loses quorum.
                  steps:
                    - {faults: [{kind: kill, target: crdb-2, duration_s: 30}], wait_s: 60}
                    - {faults: [{kind: stop, target: crdb-3, duration_s: 60}, {kind: pause, node_id: 4, duration_s: 15}]}
                  abort: [{verdict: unavailable}, {ranges_unavailable: 1, for_s: 5}]
                  steady_state: {nodes_up: 5, can_lose_nodes: 1}
                  expect: {writes_lost: 0, clients_back_within_s: 20}
              nightly:
                value:
                  name: a node goes every night
                  steps: [{faults: [{kind: kill, duration_s: 60, select: {role: most_leases, mode: one}}]}]
                  schedule: {every_s: 86400, window: {from: "23:00", to: "02:00", days: [mon, tue, wed, thu]}}
                  abort: [{promql: "sum(rate(sql_failure_count[1m])) > 10", for_s: 10}]
      responses:
        "202":
          description: Accepted. The first run starts at once or on schedule. Poll `Location` or the events for its state.
          headers:
            Location: {schema: {type: string}, description: Path of the experiment.}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ExperimentRecord"}
              example:
                id: e-6b042173e3f7-1
                name: lose one
                desired: "on"
                state: scheduled
                reason: ""
                created_at_ms: 1795423330800
                ended_at_ms: null
                next_run_at_ms: 1795423330800
                runs_total: 0
                runs_missed: 0
                steps_total: 1
                expect: {ranges_without_quorum: 0, writes_lost: 0, clients_back_within_s: 20, healed_within_s: null}
                last_run: null
                definition:
                  name: lose one
                  steps: [{faults: [{kind: kill, target: crdb-2, duration_s: 30}]}]
                  expect: {ranges_without_quorum: 0, writes_lost: 0, clients_back_within_s: 20}
                accepted_plans: [null]
                runs: []
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409":
          description: |
            A step is not possible now (a target has an active fault or is not running, or the emergency stop is engaged), the steady state is
            not met, too many experiments are active, or plans must be accepted. In the last case `code` is plan_not_accepted, with `plan_hash` and `plans`.
            Also if an expectation of an experiment without a schedule needs the probe, which has not begun to write; if the probe is off, that is 422.
          content:
            application/problem+json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/Problem"}
                  - type: object
                    properties:
                      plan_hash: {type: string, description: Hash over all plans. Send it as accept_plan.}
                      plans: {type: array, items: {$ref: "#/components/schemas/Plan"}, description: "One per step that has faults, with for_each expanded."}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
        "501": {$ref: "#/components/responses/Unsupported"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/experiment-plans:
    post:
      operationId: planExperiment
      tags: [experiments]
      summary: List the steps of an experiment with their plans, without running it
      description: |
        Takes the body of POST /api/chaos/v1/experiments, expands `for_each`, and plans every step as POST /plans does, on the cluster
        as it is now. Only the first plan waits for renewed liveness records; the others use the forecast, and wait for them at their turn. The
        steady state is not checked. 503 if planning takes more than 20 s.
      x-faultline-role: viewer
      parameters:
        - name: forecast
          in: query
          description: With 0 the exporter is not asked for the effect, and each risk is `unknown_impact`. That tells at once whether the steps are possible.
          schema: {type: integer, minimum: 0, maximum: 1, default: 1}
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        description: At most 64 KiB.
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ExperimentOrder"}
            examples:
              rolling_restart:
                value:
                  name: rolling restart
                  steps: [{for_each: node, faults: [{kind: stop, duration_s: 20}], until: healed}]
      responses:
        "200":
          description: The steps in their order.
          content: {application/json: {schema: {$ref: "#/components/schemas/ExperimentPlan"}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
        "501": {$ref: "#/components/responses/Unsupported"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/experiments/{id}:
    get:
      operationId: getExperiment
      tags: [experiments]
      summary: One experiment with its definition and its runs
      x-faultline-role: viewer
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/PlainText"}, example: e-6b042173e3f7-1}
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ExperimentRecord"}
              example:
                id: e-6b042173e3f7-1
                name: lose one
                desired: "on"
                state: done
                reason: ""
                created_at_ms: 1795423330800
                ended_at_ms: 1795423361300
                next_run_at_ms: null
                runs_total: 1
                runs_missed: 0
                steps_total: 1
                expect: {ranges_without_quorum: 0, writes_lost: 0, clients_back_within_s: 20, healed_within_s: null}
                last_run: {number: 1, state: done, reason: "", started_at_ms: 1795423330900, ended_at_ms: 1795423361300, step: 1}
                definition:
                  name: lose one
                  steps: [{faults: [{kind: kill, target: crdb-2, duration_s: 30}]}]
                  expect: {ranges_without_quorum: 0, writes_lost: 0, clients_back_within_s: 20}
                accepted_plans: [null]
                runs:
                  - number: 1
                    state: done
                    reason: ""
                    started_at_ms: 1795423330900
                    ended_at_ms: 1795423361300
                    step: 1
                    records:
                      - id: f-6b042173e3f7-1
                        kind: kill
                        state: reverted
                        target: crdb-2
                        node_id: 2
                        reason: its deadline passed
                        created_at_ms: 1795423330900
                        active_at_ms: 1795423331000
                        expires_at_ms: 1795423360900
                        ended_at_ms: 1795423361200
                        overdue: false
                        experiment: {id: e-6b042173e3f7-1, run: 1, step: 1}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    delete:
      operationId: stopExperiment
      tags: [experiments]
      summary: Stop an experiment
      description: |
        Reverts its faults and cancels all further steps and runs. Can be repeated. An experiment that has ended is returned as it
        is. 503: the experiment is stopped, but this could not be written to disk.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/PlainText"}, example: e-6b042173e3f7-1}
      responses:
        "202":
          description: The experiment is being stopped or has ended.
          headers:
            Location: {schema: {type: string}, description: Path of the experiment.}
          content: {application/json: {schema: {$ref: "#/components/schemas/ExperimentRecord"}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/experiments/{id}/heartbeat:
    post:
      operationId: sendHeartbeat
      tags: [experiments]
      summary: Say that the client of a run is still there
      description: |
        Only for an experiment that was created with `client`. Send it twice a second. Once the checks are over, send them with their
        states, in the order in which they were declared. Only the first results count.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/PlainText"}, example: e-6b042173e3f7-1}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Heartbeat"}, example: {}}}
      responses:
        "200":
          description: The experiment.
          content: {application/json: {schema: {$ref: "#/components/schemas/Experiment"}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/heal:
    post:
      operationId: healAll
      tags: [faults]
      summary: Revert all faults now
      description: >-
        Only reverts what chaosd did. Stops all experiments, including scheduled ones. Finds faults that are missing in the journal
        by their marks. Can be repeated.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
      responses:
        "202":
          description: The faults that are being reverted.
          content: {application/json: {schema: {$ref: "#/components/schemas/FaultList"}, example: {faults: []}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/lever:
    get:
      operationId: getLever
      tags: [looking]
      summary: Whether the emergency stop is engaged
      x-faultline-role: viewer
      responses:
        "200":
          description: The current state.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lever"}
              example: {engaged: false, reason: "", since_ms: 1795423330800}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
    put:
      operationId: moveLever
      tags: [faults]
      summary: Engage or release the emergency stop
      description: |
        While the emergency stop is engaged, all faults are reverted and new ones are refused (409), also after a restart of chaosd. Running
        experiments are aborted, and scheduled runs are refused. 503: the emergency stop is engaged, but this could not be written to disk.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LeverOrder"}
            example: {engaged: true, reason: release night}
      responses:
        "200":
          description: The emergency stop was engaged or released.
          content: {application/json: {schema: {$ref: "#/components/schemas/Lever"}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/lesson:
    get:
      operationId: getLesson
      tags: [looking]
      summary: The step of the web UI's lesson
      x-faultline-role: viewer
      responses:
        "200":
          description: The step that all browsers show.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lesson"}
              example: {revision: 1795423330800, step: 2, table: bank.accounts, nodes: [2], changed_at_ms: 1795423330800}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
    put:
      operationId: changeLesson
      tags: [faults]
      summary: Move the web UI's lesson to a step
      description: |
        This injects and reverts nothing. 409: `revision` is not the current one, because somebody else has moved the lesson.
        After `duration_s`, and after a restart of chaosd, the lesson is at its first step again.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LessonOrder"}
            example: {revision: 0, step: 2, table: bank.accounts, nodes: [2], duration_s: 900}
      responses:
        "200":
          description: The lesson was moved.
          content: {application/json: {schema: {$ref: "#/components/schemas/Lesson"}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
  /api/chaos/v1/events:
    get:
      operationId: pollEvents
      tags: [looking]
      summary: Events since a seq (long poll)
      description: |
        Responds at once if there are events after `after`, if `boot` has changed, or without `after`. Otherwise it responds at the
        next event or after `wait_ms`. `targets` and `faults` are complete as of `seq` or later, so after a gap a client has missed
        only events.
      x-faultline-role: viewer
      parameters:
        - {name: after, in: query, schema: {type: integer, minimum: 0}, description: The last known seq.}
        - {name: boot, in: query, schema: {type: string, pattern: "^[^\\u0000-\\u001f\\u007f]*$"}, description: The boot that seq belongs to.}
        - {name: wait_ms, in: query, schema: {type: integer, minimum: 0, maximum: 30000, default: 0}}
      responses:
        "200":
          description: New events, or none.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Events"}
              example:
                boot: 6b042173e3f7
                seq: 5
                gap: false
                events:
                  - seq: 5
                    at_ms: 1795423330900
                    kind: fault_state
                    target: crdb-2
                    node_id: 2
                    fault_id: f-6b042173e3f7-1
                    experiment_id: null
                    state: active
                    sentence: kill of crdb-2 is active
                targets: []
                faults: []
                experiments: []
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/v1/audit:
    get:
      operationId: readAudit
      tags: [looking]
      summary: The audit log, newest first
      x-faultline-role: admin
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: cursor, in: query, schema: {type: integer, minimum: 1}, description: next_cursor of the previous page.}
      responses:
        "200":
          description: Without tokens and bodies. The newest 1000 entries; older ones are in --state-dir.
          content:
            application/json:
              schema:
                type: object
                required: [entries, next_cursor]
                properties:
                  entries: {type: array, items: {$ref: "#/components/schemas/AuditEntry"}}
                  next_cursor: {type: [integer, "null"], description: "Null on the last page."}
              example:
                next_cursor: null
                entries:
                  - seq: 17
                    request_id: 6b042173e3f7-42
                    at_ms: 1795423330800
                    role: operator
                    remote: 127.0.0.1
                    method: POST
                    path: /api/chaos/v1/faults
                    status: 202
                    outcome: "f-6b042173e3f7-1: kill of crdb-2 is queued"
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "422": {$ref: "#/components/responses/Invalid"}
  /api/chaos/v1/openapi.yaml:
    get:
      operationId: getOpenApi
      tags: [looking]
      summary: This document
      x-faultline-role: none
      security: []
      responses:
        "200": {description: The document of this version., content: {application/yaml: {schema: {type: string}}}}
        "403": {$ref: "#/components/responses/Forbidden"}
  /api/chaos/node/stop:
    post:
      operationId: originalStop
      tags: [original]
      summary: Stop a node
      description: |
        Like POST /api/chaos/v1/faults with kind stop, and with the same guard.
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: name, in: query, required: true, schema: {$ref: "#/components/schemas/PlainText"}, description: Name of the target.}
        - name: duration_s
          in: query
          schema: {type: integer, minimum: 1}
          description: The default is --fault.default-duration.
        - {name: accept_plan, in: query, schema: {type: string}, description: "plan_hash of the accepted plan, from the 409 `plan_not_accepted`."}
      responses:
        "202":
          description: Accepted.
          headers:
            Location: {schema: {type: string}, description: Path of the fault.}
          content: {application/json: {schema: {$ref: "#/components/schemas/Fault"}}}
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /api/chaos/node/start:
    post:
      operationId: originalStart
      tags: [original]
      summary: Revert the active faults of a node, and start or resume it
      x-faultline-role: operator
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: name, in: query, required: true, schema: {$ref: "#/components/schemas/PlainText"}, description: Name of the target.}
      responses:
        "202":
          description: Accepted. `target` is the previous state. A running node is not changed.
          content:
            application/json:
              schema:
                type: object
                required: [target, fault]
                properties:
                  target: {$ref: "#/components/schemas/Target"}
                  fault:
                    description: The fault that is being reverted, if any.
                    oneOf: [{$ref: "#/components/schemas/Fault"}, {type: "null"}]
        "400": {$ref: "#/components/responses/Malformed"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/WrongType"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "409": {$ref: "#/components/responses/Conflict"}
  /metrics:
    get:
      operationId: getMetrics
      tags: [health]
      summary: Metrics of chaosd for Prometheus
      x-faultline-role: none
      security: []
      responses:
        "200":
          description: Text format 0.0.4.
          content: {text/plain; version=0.0.4; charset=utf-8: {schema: {type: string}}}
        "403": {$ref: "#/components/responses/Forbidden"}
  /-/healthy:
    get:
      operationId: getHealthy
      tags: [health]
      summary: Whether the process is running
      x-faultline-role: none
      security: []
      responses:
        "200": {description: Running., content: {text/plain: {schema: {type: string}, example: "healthy\n"}}}
        "403": {$ref: "#/components/responses/Forbidden"}
  /-/ready:
    get:
      operationId: getReady
      tags: [health]
      summary: Whether faults can be injected
      x-faultline-role: none
      security: []
      responses:
        "200": {description: Ready., content: {text/plain: {schema: {type: string}, example: "ready\n"}}}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
components:
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      schema: {type: string, minLength: 1, maxLength: 128, pattern: "^[!-~]+$"}
      description: |
        A repeated call with the same key returns the first response, with `Idempotency-Replayed: true`, and has no further effect.
        A different call with that key is an error (422), and so is a concurrent one (409). After an error, the key can be used
        again. The last 1000 keys are kept for a day, until chaosd restarts. Keys of experiments survive a restart; then the
        response is the experiment's current state.
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: A token of --web.token-file.}
  responses:
    Malformed:
      description: The request has invalid JSON or percent-encoding.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unauthorized:
      description: The token is missing or wrong.
      headers:
        WWW-Authenticate: {schema: {type: string}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Forbidden:
      description: The role is not sufficient, or Host or Origin is unknown.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: Unknown target, node or fault. The response lists the known ones.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Conflict:
      description: |
        The target has an active fault (which is named) or is not running, or node ids are unknown.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: The body is over 64 KiB.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    WrongType:
      description: The content type is not application/json.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Invalid:
      description: A field is missing or has an invalid type or value.
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
          example:
            type: urn:faultline:problem:invalid
            title: A field cannot be used
            status: 422
            detail: duration_s is missing; give a whole number
            code: invalid
            errors: [{pointer: /duration_s, detail: duration_s is missing; give a whole number}]
    Unsupported:
      description: This machine does not support that kind of fault. See the reason in the capabilities.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unavailable:
      description: The runtime does not respond, chaosd is shutting down, or there are too many polls.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    PlainText:
      type: string
      minLength: 1
      pattern: "^[^\\u0000-\\u001f\\u007f]+$"
      description: Text without control characters.
    LeverOrder:
      type: object
      required: [engaged, reason]
      properties:
        engaged: {type: boolean}
        reason: {type: string, minLength: 1, maxLength: 300}
    Lever:
      type: object
      required: [engaged, reason, since_ms]
      properties:
        engaged: {type: boolean}
        reason: {type: string}
        since_ms: {type: integer}
    LessonOrder:
      type: object
      required: [revision, step, duration_s]
      properties:
        revision: {type: integer, minimum: 0, description: The revision that the caller has read.}
        step: {type: integer, minimum: 1, maximum: 6}
        table: {type: string, maxLength: 1000}
        nodes: {type: array, maxItems: 64, items: {type: integer, minimum: 1, maximum: 2147483647}}
        duration_s: {type: integer, minimum: 1, maximum: 86400}
    Lesson:
      type: object
      required: [revision, step, table, nodes, changed_at_ms]
      properties:
        revision: {type: integer, description: It grows with each change.}
        step: {type: integer, description: "From 1 to 5, and 6 once the lesson is over."}
        table: {type: string, description: "The table that the lesson follows, or an empty text."}
        nodes: {type: array, items: {type: integer}, description: The nodes whose faults belong to this step.}
        changed_at_ms: {type: [integer, "null"]}
    FaultKind:
      type: string
      enum: [stop, kill, pause, restart, net.partition, net.isolate, net.loss, net.latency, net.bandwidth, cpu.throttle, memory.pressure, disk.fill, disk.slow, disk.stall, client.reset, client.silence, client.ambiguous]
      description: |
        net.*: affects the ports that the running nodes listen on, advertise and join, in the target's own network, but not loopback, the console
        or Faultline's own containers. Rules follow containers that get another address. partition: blocks traffic between the
        target and its peers. isolate: blocks traffic with everyone. loss: drops a percentage of packets. latency (see path) and
        bandwidth: affect what the target sends.
        cpu.throttle, memory.pressure: lower the container's limits.
        disk.fill: fills the volume of the store. If the node stops meanwhile, it is started again.
        disk.slow, disk.stall: limit the container's I/O on the disk of its store; stall blocks it. CockroachDB exits when a
        sync takes 20 s. The fault then stays active until its deadline, and the node is started again.
        client.*: hit only the SQL clients of the node. reset: resets their open connections. silence: drops the packets of those.
        ambiguous: loses the replies to some commits that took effect; it is refused on a node that offers TLS.
    FaultState:
      type: string
      enum: [queued, injecting, active, reverting, reverted, failed, revert_failed]
      description: |
        active: its effect is proven. failed: it had no effect, or was reverted at once. reverting: also while its node is awaited.
        revert_failed: chaosd keeps trying to revert it, or its node has not come back.
    InjectOrder:
      description: One fault, or several under `faults`.
      anyOf:
        - allOf:
            - {$ref: "#/components/schemas/FaultRequest"}
            - {$ref: "#/components/schemas/Acceptance"}
        - allOf:
            - type: object
              required: [faults]
              properties:
                faults: {type: array, minItems: 1, maxItems: 16, items: {$ref: "#/components/schemas/FaultRequest"}}
            - {$ref: "#/components/schemas/Acceptance"}
    Acceptance:
      type: object
      properties:
        accept_plan: {type: [string, "null"], description: plan_hash of the accepted plan.}
        reserved_by: {type: [string, "null"], description: The holder on whose behalf its reserved nodes may be broken.}
    FaultRequest:
      type: object
      required: [kind, duration_s]
      description: |
        Exactly one of target, node_id and select is required, except in a step with for_each. A plan and an injection refuse the same
        faults, with the field /kind: one that may stop the node (stop, kill, restart, memory.pressure, disk.*) if its data would be lost, as
        with --rm or a store in memory (409); a limit that would change nothing (409); and what the target cannot have (501), such as
        net.* in a shared network, or disk.* without a volume.
      properties:
        kind: {$ref: "#/components/schemas/FaultKind"}
        target: {type: [string, "null"], minLength: 1, description: "Name of the target, or any name of its node: id (n3), container, pod, host or host:port. An ambiguous name is refused."}
        node_id: {type: [integer, "null"], description: CockroachDB's node id. Needs the exporter.}
        select: {oneOf: [{$ref: "#/components/schemas/Selector"}, {type: "null"}]}
        duration_s:
          type: integer
          minimum: 1
          description: The fault is reverted after this time, which chaosd's --fault.max-duration limits. For a restart, the node must run again by then.
        after_s:
          type: [integer, "null"]
          minimum: 0
          maximum: 3600
          description: Only in a step. The fault begins this long after the step, or a few seconds later if its plan waits for evidence. The default is 0.
        grace_s:
          type: [integer, "null"]
          minimum: 0
          description: Only for stop and restart. The time from SIGTERM to SIGKILL, less than duration_s. The default is 30 or half of duration_s, whichever is less.
        peers:
          type: [array, "null"]
          minItems: 1
          items: {type: [string, integer]}
          description: |
            Names of targets, or node ids. net.partition requires them, except with `select`, where the default is all targets that
            are not selected. net.loss, net.latency and net.bandwidth affect all peers by default. Not for other kinds.
        direction:
          type: [string, "null"]
          enum: [both, in, out, null]
          description: |
            in: what the target receives; out: what it sends. The default is both for net.partition and net.isolate, and in for
            net.loss. net.latency and net.bandwidth only support out.
        percent:
          type: [integer, "null"]
          minimum: 0
          description: "net.loss: 1 to 100 percent of the packets. cpu.throttle: percent of one CPU, at least 1. client.ambiguous: up to 100 percent of the commits."
        every_s: {type: [integer, "null"], minimum: 1, maximum: 3600, description: "client.reset: the time between resets. By default there is one, at the start."}
        reply:
          type: [string, "null"]
          enum: [close, error, null]
          description: "client.ambiguous: what the client gets in place of the reply. close (default): its connection ends. error: error 40003."
        latency_ms: {type: [integer, "null"], minimum: 1, maximum: 60000, description: "net.latency: added to a round trip. With path sql at most 5000, including jitter_ms."}
        jitter_ms: {type: [integer, "null"], minimum: 0, maximum: 60000, description: "net.latency. The default is 0, and netem allows at most 2147. In Docker, packets keep their order, so a busy link's delay is near the upper end."}
        path:
          type: [string, "null"]
          enum: [all, sql, null]
          description: |
            Only for net.latency. all (default): everything that the target sends, or only to `peers`. Needs a kernel with netem.
            sql: new connections of SQL clients, through a relay in the target's network. Works on any kernel. Clients are all except
            other targets and Faultline's own containers. CockroachDB then sees the target's own address as the client's. Existing
            connections are not delayed. Relayed connections are closed when the fault ends.
        rate_kbit: {type: [integer, "null"], minimum: 8, maximum: 10000000, description: "net.bandwidth, in 1000 bits per second."}
        headroom_mb:
          type: [integer, "null"]
          minimum: 8
          maximum: 1000000
          description: memory.pressure. The memory that the target can use in addition to its use at the start. Above it, the kernel may kill the node.
        leave_mb:
          type: [integer, "null"]
          minimum: 0
          maximum: 1073741824
          description: |
            disk.fill. What the node can still write, in 1024 * 1024 bytes. At least 10240 if the
            volume is on the Docker Engine's own disk or is only a folder of a disk.
        read_kb_s: {type: [integer, "null"], minimum: 8, maximum: 100000, description: "disk.slow, in 1024 bytes per second. At least one of the three limits is required."}
        write_kb_s: {type: [integer, "null"], minimum: 8, maximum: 100000, description: "disk.slow, in 1024 bytes per second."}
        iops: {type: [integer, "null"], minimum: 2, maximum: 5000, description: "disk.slow, reads per second, and the same number of writes."}
        on_restart:
          type: [string, "null"]
          enum: [end, reapply, ignore, null]
          description: |
            For net.*, disk.slow and disk.stall, when the target restarts. end (default): the fault ends. reapply: it is injected
            again. ignore: it stays active without an effect.
    Fault:
      type: object
      required: [id, kind, state, target, node_id, reason, created_at_ms, active_at_ms, expires_at_ms, ended_at_ms, overdue]
      properties:
        id: {type: string}
        kind: {$ref: "#/components/schemas/FaultKind"}
        state: {$ref: "#/components/schemas/FaultState"}
        target: {type: string}
        detail: {type: string, description: "The parameters as text. Omitted if there are none."}
        node_id: {type: [integer, "null"]}
        reason:
          type: string
          description: |
            The reason for the state. Starts with "injected_unverified" if the fault was injected but had no effect, or only a part of it. Ends with
            ": undone" if it was reverted because another node failed and both together would lose quorum.
        created_at_ms: {type: integer}
        active_at_ms: {type: [integer, "null"]}
        expires_at_ms: {type: integer}
        ended_at_ms: {type: [integer, "null"]}
        overdue: {type: boolean, description: More than two seconds past its deadline and not reverted.}
        degraded: {type: string, description: "The part of the fault that this machine cannot inject. Omitted if the fault is injected completely."}
        peers: {type: array, items: {type: string}, description: "The targets that a network fault names. Omitted if it names none."}
        parameters:
          type: object
          additionalProperties: {type: [string, integer]}
          description: The parameters with which a request would repeat the fault, apart from its peers. Left out if there are none.
        delay_ms: {type: integer, description: "The delay that a net.latency adds between nodes. Omitted for the path sql, and for other kinds."}
        simulated: {type: boolean, description: "True: the simulator acts as if it had this fault. Otherwise omitted."}
        killed: {type: boolean, description: "True: the node should have drained, and was killed. `degraded` says why. Otherwise omitted."}
        unconfirmed: {type: string, description: "What the database has not confirmed of its end, and why. With the state revert_failed or failed, the node has not come back. Omitted if nothing is in doubt."}
        hits:
          type: object
          required: [connections, commits]
          description: "What a fault of clients has hit so far, renewed every 5 seconds and at its end. Omitted if nothing was counted."
          properties:
            connections: {type: integer}
            commits: {type: integer, description: "They took effect, and their replies were lost."}
            idle: {type: integer, description: "Those connections that had sent nothing for 5 seconds, and whose client did not connect again. Omitted if 0."}
            bypassed: {type: integer, description: "Connections of clients that reached the node past the relay of client.ambiguous. They are reset, so that their clients connect again. Omitted if there are none."}
            unread: {type: integer, description: "Connections whose application could not be read. If they may be Faultline's own, or passed with TLS, they do not count as hit. Omitted if 0."}
            applications: {type: array, items: {type: string}, description: "Each application_name that was hit, up to 16. Omitted if none is known."}
        experiment: {$ref: "#/components/schemas/ExperimentMark"}
        forecast:
          description: "What its plan expected. Omitted if there was none."
          oneOf: [{$ref: "#/components/schemas/FaultForecast"}, {type: "null"}]
    FaultForecast:
      type: object
      required: [quorum_lost, lease_lost, under_replicated]
      description: "The number of ranges that lose quorum, their lease or a replica. Null: unknown."
      properties:
        quorum_lost: {type: integer}
        lease_lost: {type: [integer, "null"]}
        under_replicated: {type: [integer, "null"]}
    FaultRecord:
      allOf:
        - {$ref: "#/components/schemas/Fault"}
        - type: object
          required: [forecast, outcome, score]
          properties:
            forecast:
              description: "Of the plan under which it was injected. Null: no forecast was recorded."
              oneOf: [{$ref: "#/components/schemas/KeptForecast"}, {type: "null"}]
            outcome:
              description: |
                The state of the cluster during the fault and once after it, as reported by the exporter. Null: no report yet, or no
                exporter.
              oneOf: [{$ref: "#/components/schemas/Outcome"}, {type: "null"}]
            score:
              type: [string, "null"]
              description: |
                The grade of the forecast in the exporter's report. Begins with "as forecast", "better", "worse" or "unknown"
                (no forecast, no grade, or no reports from the exporter for more than five seconds); "so far" while it is active. Null:
                the fault is not in effect.
    KeptForecast:
      type: object
      required: [lease_lost, quorum_lost, quorum_lost_already, under_replicated, can_lose_nodes_after, sentence]
      properties:
        lease_lost: {type: [integer, "null"]}
        quorum_lost: {type: integer}
        quorum_lost_already: {type: [integer, "null"]}
        under_replicated: {type: [integer, "null"]}
        can_lose_nodes_after: {type: [integer, "null"]}
        sentence: {type: string}
    Outcome:
      type: object
      description: For the entire cluster, whatever the cause, as the exporter reports it. Null means unknown, not zero.
      required: [ranges_unavailable, under_replicated, can_lose_nodes, verdicts, watched_ms, unwatched_ms, blind, together_with]
      properties:
        ranges_unavailable: {type: [integer, "null"], description: "The fault's forecast.actual in the exporter's report."}
        under_replicated: {type: [integer, "null"], description: "The maximum in that report."}
        can_lose_nodes: {type: [integer, "null"], description: The minimum.}
        verdicts:
          type: array
          description: All cluster states that occurred, in the order of their first occurrence.
          items: {type: string, enum: [available, degraded, settling, unavailable, unreachable, unknown]}
        watched_ms: {type: integer}
        unwatched_ms: {type: integer, description: "The time in effect that the report does not cover."}
        blind: {type: string, description: "Why the last report was not valid. Empty if it was."}
        together_with: {type: array, items: {type: string}, description: Faults that were active at the same time.}
    Selector:
      type: object
      required: [mode]
      additionalProperties: false
      description: |
        Targets that match all given criteria. At least one of names, node_ids, labels, locality and role is required, except in mode random and for client.*.
        No match is an error. The same seed selects the same of these targets.
      properties:
        names: {type: [array, "null"], minItems: 1, maxItems: 256, items: {type: string, minLength: 1}, description: The names of the targets.}
        node_ids: {type: [array, "null"], minItems: 1, maxItems: 256, items: {type: integer}, description: CockroachDB's node ids.}
        labels: {type: [object, "null"], minProperties: 1, additionalProperties: {type: string}, description: "Labels of the container with their exact values."}
        locality:
          description: "Locality tiers that the node must have, as a list or separated by commas."
          oneOf:
            - {type: string, pattern: "^[^=,]+=[^,]+(,[^=,]+=[^,]+)*$"}
            - {type: array, minItems: 1, maxItems: 256, items: {type: string, pattern: "^[^=]+=.+$"}}
            - {type: "null"}
        role:
          type: [string, "null"]
          enum: [most_leases, gateway, leaseholder, quorum, null]
          description: |
            most_leases: the match with the most leases. gateway: the node that the exporter currently reads from. leaseholder: nodes
            with leases of `table`; mode one selects the one with the most, then the lowest node id. quorum: just enough nodes for
            a range to lose quorum, in any mode; they are chosen again when the fault begins. If the exporter does not know, the
            fault is refused (409).
        table:
          type: [string, "null"]
          maxLength: 256
          description: "For the role leaseholder: database.table or database.schema.table with at most 1000 ranges. Quote names that contain dots."
        mode: {type: string, enum: [one, all, random, percent], description: "How many of the matching targets to select. Except for `all`, only running targets are selected."}
        count: {type: [integer, "null"], minimum: 1, description: For mode random.}
        percent: {type: [integer, "null"], minimum: 1, maximum: 100, description: "For mode percent, rounded up."}
        seed: {type: [integer, "null"], minimum: 0, description: The same seed repeats a random choice.}
    Injected:
      type: object
      required: [faults, plan_hash]
      properties:
        faults: {type: array, items: {$ref: "#/components/schemas/Fault"}}
        plan_hash: {type: [string, "null"], description: "Null: the guard is off."}
    Plan:
      type: object
      required: [plan_hash, targets, risks, guard, forecast]
      properties:
        plan_hash:
          type: string
          description: Covers the kinds, targets, broken nodes and the risks that must be accepted.
        answer:
          type: string
          enum: ["yes", "no", cannot_tell]
          description: >-
            Whether the plan is safe, whatever the guard's mode is; `guard` says whether it is allowed.
            It is yes only with a forecast and without a risk that needs acceptance.
        checking:
          type: boolean
          description: Only with `wait=false`. The forecast is there, and the answer may still become yes.
        caveats:
          type: array
          items: {type: string}
          description: Where a fault does not do quite what its name says, such as clients that it cannot reach, or where a time may be too short for re-replication. They need no acceptance.
        conditions:
          type: array
          description: The conditions of the exporter's answer, as in impact.schema.json. Empty if it gave none.
          items:
            type: object
            required: [name, claim, state, evidence, age_ms]
            properties:
              name: {type: string}
              claim: {type: string}
              state: {type: string, enum: [holds, assumed, fails, unknown]}
              evidence: {type: string}
              age_ms: {type: [integer, "null"]}
              checked: {type: boolean, description: "false if the answer was decided without this condition."}
        targets:
          type: array
          items:
            type: object
            required: [kind, target, container_id, node_id, state, obstacle]
            properties:
              kind: {$ref: "#/components/schemas/FaultKind"}
              target: {type: string}
              container_id: {type: string}
              node_id: {type: [integer, "null"]}
              state: {type: string}
              obstacle: {type: string, description: "Why the fault is not possible now. Empty if it is."}
              manifests: {type: array, items: {type: object, additionalProperties: true}, description: "In Kubernetes: the objects of Chaos Mesh that chaosd would create."}
        risks:
          type: array
          items:
            type: object
            required: [kind, ranges, sentence]
            properties:
              kind: {type: string, enum: [lease_loss, under_replication, quorum_loss, majority_of_nodes, unknown_impact, other_containers, machine]}
              ranges: {type: [integer, "null"]}
              sentence: {type: string}
              needs_acceptance: {type: boolean, description: "Whether a guard that enforces asks for acceptance because of this risk."}
        guard:
          type: object
          required: [mode, verdict, reasons]
          properties:
            mode: {type: string, enum: ["off", warn, enforce]}
            verdict: {type: string, enum: [allow, needs_acceptance, refuse]}
            reasons: {type: array, items: {type: string}}
        forecast:
          description: "The exporter's forecast for these nodes together with those that are already down. Null: unknown."
          oneOf: [{$ref: "#/components/schemas/Forecast"}, {type: "null"}]
    Forecast:
      type: object
      required: [ranges_total, lease_lost, quorum_lost, quorum_lost_already, under_replicated, system_ranges, can_lose_nodes_after, sentence]
      properties:
        ranges_total: {type: integer}
        lease_lost: {type: [integer, "null"], description: "Null: unknown for some node."}
        quorum_lost: {type: integer, description: Ranges that would lose quorum.}
        quorum_lost_min: {type: integer, description: "Present if running nodes count as unavailable. quorum_lost is then an upper bound, and this is the lower one."}
        quorum_lost_already: {type: integer}
        under_replicated: {type: integer}
        system_ranges: {type: array, items: {type: string}}
        can_lose_nodes_after: {type: [integer, "null"]}
        sentence: {type: string}
        without_free_node: {type: [integer, "null"], description: "Replicas of these nodes that no other node could take if they stayed down. Null: unknown."}
        time_until_store_dead_ms: {type: [integer, "null"], description: "After this time the cluster declares a node dead and re-replicates its data. Null: unknown."}
        rebuild: {type: string, description: "One sentence on what happens if these nodes stay down. Empty: unknown."}
    PlanNotAccepted:
      description: The problem with the code `plan_not_accepted`.
      allOf:
        - {$ref: "#/components/schemas/Problem"}
        - type: object
          properties:
            plan: {$ref: "#/components/schemas/Plan"}
            plan_hash: {type: string, description: "Of an experiment: covers the plans of all steps."}
            plans: {type: array, items: {$ref: "#/components/schemas/Plan"}, description: "Of an experiment: one for each step with faults."}
    PlanNote:
      type: object
      required: [plan_hash, verdict, accepted, lease_lost, quorum_lost, under_replicated, sentence]
      properties:
        plan_hash: {type: string}
        verdict: {type: string, enum: [allow, needs_acceptance]}
        accepted: {type: boolean, description: The risks were accepted.}
        lease_lost: {type: [integer, "null"], description: "Null here and below: unknown."}
        quorum_lost: {type: [integer, "null"]}
        under_replicated: {type: [integer, "null"]}
        sentence: {type: string}
    ExperimentMark:
      type: object
      required: [id, run, step]
      description: The experiment that injected it. Runs and steps count from 1.
      properties:
        id: {type: string}
        run: {type: integer}
        step: {type: integer}
    ExperimentOrder:
      type: object
      required: [name, steps]
      additionalProperties: false
      description: The faults and pauses of one run can take at most 24 hours. It can have at most 1000 faults.
      properties:
        name: {type: string, minLength: 1, maxLength: 100}
        hypothesis: {type: [string, "null"], maxLength: 500, description: The expected result.}
        steps: {type: array, minItems: 1, maxItems: 16, items: {$ref: "#/components/schemas/ExperimentStep"}}
        schedule: {oneOf: [{$ref: "#/components/schemas/Schedule"}, {type: "null"}], description: "The default is one run, now."}
        abort:
          type: [array, "null"]
          minItems: 1
          maxItems: 8
          items: {$ref: "#/components/schemas/AbortCondition"}
        steady_state: {oneOf: [{$ref: "#/components/schemas/SteadyState"}, {type: "null"}]}
        expect: {oneOf: [{$ref: "#/components/schemas/Expectations"}, {type: "null"}]}
        accept_plan: {type: [string, "null"], description: plan_hash of the accepted plans.}
        client:
          description: "With this, a fault begins only within 1 s of a heartbeat, and the run is aborted after 10 s without one. It cannot pass until its checks have. Not with a schedule."
          oneOf: [{$ref: "#/components/schemas/Heartbeat"}, {type: "null"}]
    Heartbeat:
      type: object
      additionalProperties: false
      properties:
        checks: {type: array, minItems: 1, maxItems: 100, items: {$ref: "#/components/schemas/RunCheck"}}
    RunCheck:
      type: object
      additionalProperties: false
      required: [name, kind]
      description: The workload or a check of the client. It is open until the client reports it, and cannot tell if the client has gone.
      properties:
        name: {type: string, minLength: 1, maxLength: 100}
        kind: {type: string, enum: [workload, sql, http, command]}
        state: {type: string, enum: [open, passed, failed, cannot_tell]}
        longest_gap_ms: {type: [integer, "null"], minimum: 0, maximum: 1000000000}
        spans:
          type: array
          maxItems: 500
          description: Attempts in a row that ended alike.
          items:
            type: object
            additionalProperties: false
            required: [from_ms, to_ms, state]
            properties:
              from_ms: {type: integer, minimum: 0, maximum: 9000000000000}
              to_ms: {type: integer, minimum: 0, maximum: 9000000000000}
              state: {type: string, enum: [open, passed, failed, cannot_tell]}
    SteadyState:
      type: object
      additionalProperties: false
      description: |
        What the exporter must report before a run begins. Without it, or with null, nothing is checked. An experiment without a
        schedule is refused with 409 while it is not met; a scheduled run is then recorded as `refused`.
      properties:
        nodes_up: {type: [integer, "null"], minimum: 0, maximum: 1000000000, description: At least this many nodes are up.}
        can_lose_nodes: {type: [integer, "null"], minimum: 0, maximum: 1000000000, description: "At least this number of nodes can fail without a loss of quorum."}
        ranges_without_quorum: {type: [integer, "null"], minimum: 0, maximum: 1000000000, description: At most this many ranges have no quorum.}
        ranges_underreplicated: {type: [integer, "null"], minimum: 0, maximum: 1000000000, description: At most this many ranges are under-replicated.}
    Expectations:
      type: object
      additionalProperties: false
      description: "What every run must meet. The exporter's report of the run evaluates it. Null: not expected."
      properties:
        ranges_without_quorum: {type: [integer, "null"], minimum: 0, maximum: 1000000000, description: The number of ranges that may be without quorum at any one time.}
        writes_lost: {type: [integer, "null"], minimum: 0, maximum: 1000000000, description: The number of acknowledged test writes that may be lost.}
        stale_reads: {type: [integer, "null"], minimum: 0, maximum: 1000000000, description: The number of the probe's reads that may miss a write which another node had acknowledged.}
        clients_back_within_s: {type: [integer, "null"], minimum: 1, maximum: 86400, description: "The time from the first fault until clients are back at 80 percent of their earlier rate."}
        tables_back_within_s: {type: [integer, "null"], minimum: 1, maximum: 86400, description: "The longest time for which a table may be unavailable, in an outage or while a lease moves. That time is measured as a range, and its upper bound must be within the limit."}
        healed_within_s: {type: [integer, "null"], minimum: 1, maximum: 86400, description: "After the last fault has ended, all nodes are up, and all ranges have the replicas that the cluster is large enough for. That includes the 30 s in which a node that has returned is suspect."}
        rebuilt_within_s: {type: [integer, "null"], minimum: 1, maximum: 86400, description: "The time from the first fault until the replicas of the dead nodes are re-replicated to other nodes. It includes the time until the cluster declares them dead."}
        p99_ms: {type: [integer, "null"], minimum: 1, maximum: 3600000, description: "The p99 latency of successful test writes, in the worst second from the first fault to the end of the report."}
        writes_failed_percent: {type: [number, "null"], minimum: 0, maximum: 100, description: "The share of test writes that may fail from the first fault to the end of the report. Only nodes that a load balancer would use count."}
        alerts: {type: [array, "null"], minItems: 1, maxItems: 16, items: {$ref: "#/components/schemas/AlertExpectation"}, description: "What the alerts of your Prometheus must do. The exporter needs --prometheus.address."}
    AlertExpectation:
      type: object
      additionalProperties: false
      description: It needs either silent, or one or both of the time limits.
      properties:
        match:
          type: [object, "null"]
          maxProperties: 16
          additionalProperties: {type: string, minLength: 1, maxLength: 200}
          description: "Labels that the alert must have, such as alertname and severity. A value may list several, separated by vertical bars. Without any label, it is every alert whose severity is not info or none."
        pages: {type: [boolean, "null"], description: "If true, the expectation applies to paging alerts. Without match, Faultline chooses them by their severity. Alerts that are already firing are left out."}
        fires_within_s: {type: [integer, "null"], minimum: 1, maximum: 86400, description: The time from the first fault until such an alert fires.}
        resolves_within_s: {type: [integer, "null"], minimum: 1, maximum: 86400, description: "The time from the end of the last fault until none of them fires any more. One must have fired."}
        silent: {type: [boolean, "null"], description: "True: no such alert may fire."}
        step: {type: [integer, "null"], minimum: 1, maximum: 1000, description: "Limits the expectation to the faults of this step, and to the time until the next step with faults. The first step is 1."}
    ExperimentStep:
      type: object
      additionalProperties: false
      description: Its faults, then wait_s, then until. It needs at least one of the three.
      properties:
        for_each:
          type: [string, "null"]
          enum: [node, zone, null]
          description: "Repeats the step for every node or zone of the cluster, one after the other. Its faults then name no target. Needs the exporter."
        faults: {type: [array, "null"], minItems: 1, maxItems: 16, items: {$ref: "#/components/schemas/FaultRequest"}}
        revert_when:
          type: [string, "null"]
          enum: [rebuilt, alerts_decided, null]
          description: "Reverts the step's faults before duration_s is over. rebuilt: 5 s after the replicas of its nodes are re-replicated to other nodes. alerts_decided: once the expected alerts that name this step have been evaluated; the next step then waits for Prometheus. Needs the exporter."
        wait_s:
          type: [integer, "null"]
          minimum: 0
          maximum: 3600
          description: "The pause after the last fault of the step has ended. Abort conditions still apply. The default is 0."
        until:
          type: [string, "null"]
          enum: [healed, null]
          description: "After the faults and the pause, the step lasts until the cluster has been healed for 10 s. Needs the exporter."
        timeout_s:
          type: [integer, "null"]
          minimum: 15
          maximum: 86400
          description: "For until. The run is aborted if the cluster has not healed in this time. The default is 600."
    ExpandedStep:
      type: object
      required: [written_as, turn, faults, wait_s, until, timeout_s, longest_s]
      description: A step as it runs. One with for_each becomes one of these for each node or zone.
      properties:
        written_as: {type: integer, description: "The step of the request that it comes from, from 1."}
        turn: {type: string, description: "The node (n3) or the zone (region=eu,zone=a) of for_each; else empty."}
        faults: {type: array, items: {$ref: "#/components/schemas/FaultRequest"}, description: With their targets. Empty if the step only waits.}
        revert_when: {type: string, enum: [rebuilt, alerts_decided], description: Omitted if the faults last until their deadline.}
        wait_s: {type: integer}
        until: {type: [string, "null"], enum: [healed, null]}
        timeout_s: {type: [integer, "null"]}
        longest_s: {type: integer, description: "Its longest fault, wait_s and timeout_s together."}
    ExperimentPlan:
      type: object
      required: [plan_hash, steps]
      properties:
        plan_hash: {type: string, description: Hash over all plans. Send it as accept_plan.}
        steps:
          type: array
          items:
            allOf:
              - {$ref: "#/components/schemas/ExpandedStep"}
              - type: object
                required: [plan]
                properties:
                  plan: {oneOf: [{$ref: "#/components/schemas/Plan"}, {type: "null"}], description: "Null: the step only waits."}
    Schedule:
      type: object
      required: [every_s]
      additionalProperties: false
      description: |
        The first run starts at once, or as soon as `not_before_ms` and `window` allow. The next one follows after `every_s`, or when the
        window opens. A run only starts if it can end within the window and before `not_after_ms`. A run that is more than 30 seconds
        late is counted as missed and skipped.
      properties:
        every_s: {type: integer, minimum: 60, maximum: 2678400, description: At least the duration of one run.}
        times: {type: [integer, "null"], minimum: 1, maximum: 100000, description: "The number of runs, including refused ones. The default is no limit."}
        not_before_ms: {type: [integer, "null"], minimum: 0, maximum: 253402300799000}
        not_after_ms: {type: [integer, "null"], minimum: 0, maximum: 253402300799000}
        window:
          oneOf:
            - type: object
              required: [from, to]
              additionalProperties: false
              description: In UTC. Can span midnight; `days` are then the days on which it starts.
              properties:
                from: {type: string, pattern: "^([01][0-9]|2[0-3]):[0-5][0-9]$"}
                to: {type: string, pattern: "^([01][0-9]|2[0-3]):[0-5][0-9]$"}
                days:
                  type: [array, "null"]
                  minItems: 1
                  items: {type: string, enum: [mon, tue, wed, thu, fri, sat, sun]}
                  description: The default is every day.
            - {type: "null"}
    AbortCondition:
      type: object
      additionalProperties: false
      description: "Exactly one of verdict, ranges_unavailable and promql. The run is aborted when the condition is met for `for_s`."
      properties:
        verdict:
          type: [string, "null"]
          enum: [degraded, unavailable, unreachable, null]
          description: The cluster state is this or worse. The state settling is ignored.
        ranges_unavailable: {type: [integer, "null"], minimum: 1, maximum: 1000000000, description: "At least this number of ranges without quorum, by the exporter's highest valid count."}
        promql:
          type: [string, "null"]
          minLength: 1
          maxLength: 2000
          description: |
            Needs --prometheus.address. Works like the expression of an alert rule: the condition is met if the result has any series.
            Use absent() to detect missing series.
        for_s: {type: [integer, "null"], minimum: 0, maximum: 3600, description: "How long the condition must be true before the run is aborted. The default is 0."}
    ExperimentState:
      type: string
      enum: [scheduled, running, stopping, done, stopped, aborted, refused]
      description: |
        scheduled: waits for the next run. stopping: its faults are being reverted. stopped: on request. aborted: ended early, see the
        reason. refused: did not start, see the reason. An experiment with a schedule is done when the schedule ends, whatever the
        results of its runs.
    ExperimentRun:
      type: object
      required: [number, state, reason, started_at_ms, ended_at_ms, step]
      properties:
        number: {type: integer, description: Starts at 1.}
        state: {$ref: "#/components/schemas/ExperimentState"}
        reason: {type: string, description: "Why it has ended early; while it runs, what its step waits for."}
        started_at_ms: {type: integer}
        ended_at_ms: {type: [integer, "null"]}
        step: {type: integer, description: "The current or last step, from 1."}
    Experiment:
      type: object
      required: [id, name, desired, state, reason, created_at_ms, ended_at_ms, next_run_at_ms, runs_total, runs_missed, steps_total, expect, last_run]
      properties:
        id: {type: string}
        name: {type: string}
        desired: {type: string, enum: ["on", "off"], description: The requested state.}
        state: {$ref: "#/components/schemas/ExperimentState"}
        reason: {type: string}
        created_at_ms: {type: integer}
        ended_at_ms: {type: [integer, "null"]}
        next_run_at_ms: {type: [integer, "null"]}
        runs_total: {type: integer}
        runs_missed: {type: integer, description: Runs that were skipped because they were late.}
        steps_total: {type: integer, description: "With for_each expanded, as is the step of a run."}
        expect: {$ref: "#/components/schemas/Expectations"}
        last_run: {oneOf: [{$ref: "#/components/schemas/ExperimentRun"}, {type: "null"}]}
        definition:
          description: "The request, without accept_plan and client. Null: not readable by this version of chaosd."
          oneOf: [{$ref: "#/components/schemas/ExperimentOrder"}, {type: "null"}]
        checks: {type: array, items: {$ref: "#/components/schemas/RunCheck"}, description: Left out if its client has declared none.}
    ExperimentRecord:
      allOf:
        - {$ref: "#/components/schemas/Experiment"}
        - type: object
          required: [definition, accepted_plans, runs]
          properties:
            steps:
              type: array
              items: {$ref: "#/components/schemas/ExpandedStep"}
              description: Of the current or last run; before the first one, as they were planned.
            accepted_plans:
              type: array
              items: {type: [string, "null"]}
              description: "The hash of each step's accepted plan. Null: no acceptance was needed."
            runs:
              type: array
              description: The last 20, oldest first.
              items:
                allOf:
                  - {$ref: "#/components/schemas/ExperimentRun"}
                  - type: object
                    required: [records]
                    properties:
                      records: {type: array, items: {$ref: "#/components/schemas/Fault"}, description: One per step and target.}
    ExperimentList:
      type: object
      required: [experiments]
      properties:
        experiments: {type: array, items: {$ref: "#/components/schemas/Experiment"}}
    FaultList:
      type: object
      required: [faults]
      properties:
        faults: {type: array, items: {$ref: "#/components/schemas/Fault"}}
    Target:
      type: object
      required: [name, container_id, runtime, state, state_since_ms, addresses, node_id]
      properties:
        name: {type: string, description: "With several Docker hosts: container@host."}
        container_id: {type: string, description: "process:<name> for a local process. With several Docker hosts it ends in @host."}
        runtime: {type: string, enum: [docker, process, kubernetes, systemd]}
        state: {type: string, enum: [created, running, paused, restarting, exited, removed, unknown]}
        state_since_ms: {type: [integer, "null"]}
        addresses: {type: array, items: {type: string}, description: host or host:port that the node may advertise.}
        node_id: {type: [integer, "null"], description: "Null: unknown."}
        reason: {type: string, description: Why the state is unknown; left out otherwise.}
    Capabilities:
      type: object
      required: [runtime, runtime_ok, runtime_detail, hosts, max_duration_s, faults, mode, guard, lever_engaged]
      properties:
        mode: {type: string, enum: [normal, heal-only, read-only]}
        guard: {type: string, enum: ["off", warn, enforce]}
        disk_problem: {type: string, description: "Says that the disk of the journal is full, or that the last write has failed. Faults that cannot be recorded are refused. Left out if all is well."}
        has_exporter: {type: boolean, description: "Without one, chaosd knows no node id and no impact."}
        cluster_id: {type: string, description: The cluster whose nodes the targets are. Left out while no target has a node id.}
        lever_engaged: {type: boolean, description: New faults are refused.}
        role: {type: string, enum: [viewer, operator, admin], description: The caller's role.}
        runtime: {type: string, enum: [docker, process, kubernetes, systemd]}
        runtime_ok: {type: boolean}
        runtime_detail: {type: string, description: "Its version, or why it does not respond."}
        hosts:
          type: array
          description: Docker hosts with names. runtime_ok is true while at least one of them responds.
          items:
            type: object
            required: [name, ok, detail]
            properties:
              name: {type: string}
              ok: {type: boolean}
              detail: {type: string, description: "Its version, or why it does not respond."}
        max_duration_s: {type: integer}
        faults:
          type: array
          items:
            type: object
            required: [kind, support, reason]
            properties:
              kind: {$ref: "#/components/schemas/FaultKind"}
              support: {type: string, enum: [supported, degraded, unsupported]}
              reason: {type: string}
              simulated: {type: boolean, description: "True: it is possible on simulated nodes only, which act as if they had it. Otherwise omitted."}
              paths_unsupported: {type: array, items: {type: string, enum: [all, sql]}, description: "net.latency, if degraded: the values of path that are not possible here."}
    Events:
      type: object
      required: [boot, seq, gap, events, targets, faults, experiments]
      properties:
        boot: {type: string, description: One run of chaosd. seq starts again with each one.}
        seq: {type: integer}
        gap: {type: boolean, description: "Events after the given seq are missing, because they are too old or from another boot."}
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
        targets: {type: array, items: {$ref: "#/components/schemas/Target"}}
        faults:
          type: array
          items: {$ref: "#/components/schemas/Fault"}
          description: Active ones, and those that ended within the last minute.
        experiments:
          type: array
          items: {$ref: "#/components/schemas/Experiment"}
          description: Active ones, and those that ended within the last minute.
        next_node_ids: {type: array, items: {type: integer}, description: "The targets of the next step of each running experiment, as they would be selected now."}
    Event:
      type: object
      required: [seq, at_ms, kind, target, node_id, fault_id, experiment_id, state, sentence]
      properties:
        seq: {type: integer}
        at_ms: {type: integer}
        kind: {type: string, enum: [target_state, fault_state, experiment_state]}
        target: {type: string, description: Empty for experiments.}
        node_id: {type: [integer, "null"]}
        fault_id: {type: [string, "null"]}
        experiment_id: {type: [string, "null"], description: Also set for faults of an experiment.}
        state: {type: string, description: "Of the target, the fault or the experiment."}
        sentence: {type: string}
    AuditEntry:
      type: object
      required: [seq, at_ms, role, remote, method, path, status, outcome, request_id]
      properties:
        seq: {type: integer, description: Starts at 1.}
        request_id: {type: string}
        at_ms: {type: integer}
        role: {type: string, enum: [none, viewer, operator, admin]}
        remote: {type: string}
        method: {type: string}
        path: {type: string}
        status: {type: integer}
        outcome: {type: string}
    Problem:
      type: object
      description: RFC 9457.
      required: [type, title, status, detail, code]
      properties:
        request_id: {type: string, description: "As in X-Request-Id, the log and the audit log."}
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        code:
          type: string
          enum:
            - malformed
            - invalid
            - unauthorized
            - forbidden
            - not_found
            - method_not_allowed
            - conflict
            - plan_not_accepted
            - too_large
            - unsupported_media_type
            - unsupported
            - unavailable
            - timeout
            - upstream
            - internal
        errors:
          type: array
          items:
            type: object
            required: [pointer, detail]
            properties:
              pointer: {type: string, description: "JSON pointer into the body, or / and the name of a parameter."}
              detail: {type: string}
