# What shoal-tracker and shoal daemon answer over HTTP. tests/e2e/common/test_openapi.py calls each path and each status of it on running
# programs, and compares their answers with these schemas.
openapi: 3.1.0
info:
  title: shoal
  version: "1"
  license: {name: MIT, identifier: MIT}
  description: >-
    Two programs in one document. Paths with the tag `tracker` are those of shoal-tracker (port 6969), paths with the tag
    `daemon` those of `shoal daemon` (port 9091, or the one of `--metrics-listen`). /healthz, /livez and /metrics are of both.
    The tracker answers 401 to a request for its page, its metrics or its API that has no token and is not from a local caller
    (tracker.md). Outside a fleet, leases and answers need neither, and the routes of a channel take its access key instead.
    The routes of channels and hosts, and the RPC, name the version in the header `Shoal-Version`. The former answer 426 to a shoal that is
    too old, except for its reports.
servers:
  - url: http://tracker.fleet:6969
    description: shoal-tracker
  - url: http://127.0.0.1:9091
    description: shoal daemon
tags:
  - name: tracker
  - name: daemon
paths:
  /announce:
    parameters: &announce_parameters
      - {name: info_hash, in: query, required: true, description: "20 bytes, escaped", schema: {type: string}}
      - {name: peer_id, in: query, required: true, description: "20 bytes, escaped", schema: {type: string}}
      - {name: port, in: query, required: true, description: "0 or 1: the peer cannot be dialled", schema: {type: integer, minimum: 0, maximum: 65535}}
      - {name: left, in: query, description: "bytes that the peer lacks", schema: {type: integer, minimum: 0}}
      - {name: uploaded, in: query, schema: {type: integer, minimum: 0}}
      - {name: downloaded, in: query, schema: {type: integer, minimum: 0}}
      - {name: event, in: query, schema: {type: string, enum: [started, completed, stopped, paused, ""]}}
      - {name: numwant, in: query, description: "how many peers", schema: {type: integer}}
      - {name: compact, in: query, description: "0: dictionaries instead of BEP 23", schema: {type: integer, enum: [0, 1]}}
      - {name: no_peer_id, in: query, schema: {type: integer, enum: [0, 1]}}
      - {name: key, in: query, description: "proves that a peer at another address is the same", schema: {type: string}}
      - {name: trackerid, in: query, schema: {type: string}}
    get: &announce
      tags: [tracker]
      operationId: announce
      summary: A client reports, and gets peers (BEP 3, 7, 21, 23, 31). For people there is /api/v1.
      responses:
        "200":
          description: A bencoded dictionary. What is wrong with an announce is in its `failure reason`, with this status too.
          content: {text/plain: {schema: {$ref: "#/components/schemas/Bencoded"}}}
        "405": {$ref: "#/components/responses/OnlyGet"}
  /announce/{key}:
    parameters: [{$ref: "#/components/parameters/Key"}]
    get: {<<: *announce, operationId: announceWithKey, summary: "The same, where the tracker was started with --key-file."}
  /{key}/announce:
    parameters: [{$ref: "#/components/parameters/Key"}]
    get: {<<: *announce, operationId: announceUnderKey, summary: "The same; from this form clients find /{key}/scrape."}
  /scrape:
    parameters:
      - {name: info_hash, in: query, required: true, description: "again for another one, up to 100", schema: {type: string}}
    get: &scrape
      tags: [tracker]
      operationId: scrape
      summary: Counts of torrents (BEP 48)
      responses:
        "200":
          description: A bencoded dictionary with `files`, or with a `failure reason`
          content: {text/plain: {schema: {$ref: "#/components/schemas/Bencoded"}}}
        "405": {$ref: "#/components/responses/OnlyGet"}
  /{key}/scrape:
    parameters: [{$ref: "#/components/parameters/Key"}]
    get: {<<: *scrape, operationId: scrapeUnderKey}
  /:
    get:
      tags: [tracker]
      operationId: page
      summary: The live page
      responses:
        "200": {description: For browsers, content: {text/html: {schema: {type: string}}}}
        "401": {$ref: "#/components/responses/Error"}
        "405": {$ref: "#/components/responses/OnlyGet"}
  /livez:
    get:
      tags: [tracker, daemon]
      operationId: liveness
      summary: Whether the program answers
      responses:
        "200": {description: "`ok`", content: {text/plain: {schema: {const: "ok\n"}}}}
  /healthz:
    get:
      tags: [tracker, daemon]
      operationId: health
      summary: Whether the program does its work
      responses:
        "200":
          description: >-
            `ok`. A tracker that serves, and cannot write its database or use its Redis, says `degraded: ...` with this status:
            a load balancer must not take it away.
          content: {text/plain: {schema: {type: string, pattern: "^(ok\n|(degraded: .+\n)+)$"}}}
        "405": {$ref: "#/components/responses/OnlyGet"}
        "503":
          description: Only of a daemon, whose loop stands still or whose state cannot be saved; the reason in a line
          content: {text/plain: {schema: {type: string, pattern: "^.+\n$"}}}
  /metrics:
    get:
      tags: [tracker, daemon]
      operationId: metrics
      summary: For Prometheus
      description: On a daemon's control port it needs the credentials, or without any a user whom the daemon obeys. On --metrics-listen it needs none, and of a tracker a token or a local caller.
      security: [{}, {basic: []}, {bearer: []}]
      responses:
        "200": {description: Text format 0.0.4, content: {text/plain: {schema: {type: string, pattern: "^# HELP "}}}}
        "401":
          description: Credentials are missing
          content:
            text/plain: {schema: {type: string, pattern: "^401: "}}
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "403": {$ref: "#/components/responses/Refused"}
        "405": {$ref: "#/components/responses/OnlyGet"}
        "421": {$ref: "#/components/responses/Refused"}
  /api/v1/torrents:
    get:
      tags: [tracker]
      operationId: listTorrents
      summary: Registered torrents first, then the newest swarms
      parameters:
        - {name: registered, in: query, schema: {type: boolean}}
        - {name: text, in: query, description: "part of the name, or how the hash begins", schema: {type: string}}
        - {name: sort, in: query, schema: {type: string, enum: [newest, activity]}}
        - {name: release, in: query, description: "only the torrents of channels' releases, or only the others", schema: {type: boolean}}
        - {name: once, in: query, description: "a hybrid torrent, which has two swarms, is listed once", schema: {type: boolean}}
        - {name: details, in: query, description: "also who is furthest behind, and who is lost", schema: {type: boolean}}
        - {$ref: "#/components/parameters/Offset"}
        - {name: limit, in: query, schema: {type: integer, minimum: 0, maximum: 10000, default: 1000}}
      responses:
        "200": {description: A page, content: {application/json: {schema: {$ref: "#/components/schemas/TorrentPage"}}}}
        "401": {$ref: "#/components/responses/Error"}
        "400": {$ref: "#/components/responses/Error"}
        "405": {$ref: "#/components/responses/Error"}
    post:
      tags: [tracker]
      operationId: registerTorrent
      summary: Registers a torrent
      security: [{bearer: []}]
      requestBody:
        required: true
        description: The bytes of a manifest, or its hash, name and size
        content:
          application/x-bittorrent: {schema: {type: string, format: binary}}
          application/json: {schema: {$ref: "#/components/schemas/Registration"}}
      responses:
        "201": {description: It is on the disk, content: {application/json: {schema: {$ref: "#/components/schemas/Registered"}}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/torrents/{info_hash}:
    parameters: [{$ref: "#/components/parameters/InfoHash"}]
    get:
      tags: [tracker]
      operationId: showTorrent
      summary: One torrent with its peers
      security: [{}, {bearer: []}, {basic: []}, {channel: []}]
      description: An access key counts if its channel keeps this release.
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [all, leecher, stalled, partial-seed, lost, seed]}}
        - {name: site, in: query, description: "empty: of none", schema: {type: string}}
        - {$ref: "#/components/parameters/Offset"}
        - {name: limit, in: query, schema: {type: integer, minimum: 0, maximum: 10000, default: 10000}}
      responses:
        "200": {description: The torrent, content: {application/json: {schema: {$ref: "#/components/schemas/TorrentWithPeers"}}}}
        "401": {$ref: "#/components/responses/Error"}
        "400": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "405": {$ref: "#/components/responses/Error"}
    delete:
      tags: [tracker]
      operationId: unregisterTorrent
      summary: Undoes a registration
      security: [{bearer: []}]
      responses:
        "200": {description: Done, content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/status:
    get:
      tags: [tracker]
      operationId: trackerStatus
      summary: Counters of the program
      responses:
        "200": {description: Counters, content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}}
        "401": {$ref: "#/components/responses/Error"}
        "405": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
  /api/v1/channels:
    get:
      tags: [tracker]
      operationId: listChannels
      summary: All channels, by name
      security: [{}, {bearer: []}, {basic: []}]
      description: Where the tracker has a token file, this needs the role `read`
      responses:
        "200": {description: See channels.md, content: {application/json: {schema: {$ref: "#/components/schemas/Channels"}}}}
        "401": {$ref: "#/components/responses/Error"}
        "405": {$ref: "#/components/responses/Error"}
    post:
      tags: [tracker]
      operationId: registerChannel
      summary: Registers a channel, or its next root
      security: [{bearer: []}]
      requestBody:
        required: true
        description: The content of a `.channel` file
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        "200": {description: "The same bytes were there already", content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "201": {description: "It is on the disk", content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/channels/{channel}:
    parameters: [{name: channel, in: path, required: true, description: "its name, which may hold `/`", schema: {type: string}}]
    get:
      tags: [tracker]
      operationId: showChannel
      summary: The current publication, or a part of it
      security: [{}, {bearer: []}, {basic: []}, {channel: []}]
      parameters:
        - {name: part, in: query, schema: {type: string, enum: [head, manifest, release, signature, root]}}
        - {name: version, in: query, description: "with `part=root`: of an earlier root, which the tracker may keep", schema: {type: integer, minimum: 1}}
        - {name: release, in: query, description: "the digest of one that the tracker keeps", schema: {type: string, pattern: "^[0-9a-f]{64}$"}}
        - {name: Shoal-Package, in: header, description: "with `release`: allows the status 202; see channel-format.md", schema: {type: string, enum: [whole, without-index]}}
        - {name: Shoal-Stalled, in: header, description: "with `Shoal-Package`: the peers do not deliver the release's manifest", schema: {type: string}}
      description: >-
        With `?status` releases, and how many hosts are in which state; with `?hosts` each host that follows the channel; with `?log` what was
        done to it. With `?events` server-sent events named `head` instead, whose data is JSON with `sequence`, `head`, `root_version` and `now`; with
        `?events=once` one of them alone. Where the tracker has a token file, `?status`, `?hosts` and `?log` need the role `read`.
        Outside a fleet, that role does not get `?part=root`, which yields the access key.
      responses:
        "200":
          description: What was signed, as it came; or facts for operators
          content:
            application/octet-stream: {schema: {$ref: "#/components/schemas/Bencoded"}}
            text/plain: {schema: {type: string, description: "minisign's, of the release"}}
            application/json: {schema: {$ref: "#/components/schemas/ChannelFacts"}}
            text/event-stream:
              schema:
                type: object
                required: [sequence, head, root_version, now]
                properties: {now: {type: integer, description: "the tracker's clock, in Unix seconds, by which a follower can notice that its own is wrong"}}
        "202":
          description: The info dictionary of the torrent by which followers pass this release's manifest on
          content: {application/octet-stream: {schema: {$ref: "#/components/schemas/Bencoded"}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "405": {$ref: "#/components/responses/Error"}
    put:
      tags: [tracker]
      operationId: publishRelease
      summary: Makes a release the current one
      security: [{}, {bearer: []}, {channel: []}]
      description: >-
        With `?head` the body is a head alone, of a release that the tracker keeps; with `?release` a release that waits for a head, as
        `GET ?release=` gives it; with `?host` what a host that follows the channel says of itself. Where the tracker has a token file, all
        but the last need the role `publish`. For a proxy that limits bodies, send the parts with `POST ?first-part` and `?next-part`, and then
        this request without a body. All of them have the SHA-256 of the whole body, in hex, in the header `Shoal-Upload`.
      requestBody:
        required: true
        description: A publication; a larger one than 1 MiB needs a token that may publish
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
          application/json: {schema: {$ref: "#/components/schemas/HostReport"}}
      responses:
        "200":
          description: The same bytes were there already, or the host's report was taken
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  send_release: {type: string, pattern: "^[0-9a-f]{64}$", description: "The digest of the current or previous release, which the tracker lacks; a host that has it sends `POST ?recover`"}
                  duplicate: {const: true, description: "Another machine reports with this id. The report was ignored, and the host should choose a new id"}
        "201": {description: "It is on the disk", content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
    post:
      tags: [tracker]
      operationId: forgetHost
      summary: With `?forget`, removes a host from the channel's list; with `?watcher`, takes a heartbeat of `publish --watch`; with `?recover`, takes a lost release; with `?change`, takes the outcome of a change; with `?rollout`, completes and returns the record of a rollout
      description: >-
        `?forget` needs the role `operate`, and lasts until the host reports again. The status is 409 if several hosts have the name.
        `?watcher` gives 409 while a watcher with another `source` is running.
        `?rollout` gives 404 unless the channel's last rollout is of that release.
        `?watcher`, `?change` and `?rollout` need the role `publish` where the tracker has a token file.
        The body of `?change` is a signed change (dev/channel-format.md). The status is 200 if the tracker has it already, or has a later one.
        `?recover` answers `send_release`, and needs no role. Its body is that release with its manifest, as `?release=DIGEST` returns it. The
        status is 403 for any other release, and 409 if the tracker lacks no release. A host that lacks it too sends an empty body. The body may exceed 1 MiB for 16 s after `send_release`.
      security: [{}, {bearer: []}, {channel: []}]
      requestBody:
        required: true
        description: The host's name or id, the heartbeat, the release, the change, or the job's figures
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
          text/plain: {schema: {type: string}}
          application/json: {schema: {anyOf: [{$ref: "#/components/schemas/WatcherReport"}, {$ref: "#/components/schemas/RolloutJob"}]}}
      responses:
        "200":
          description: The host as it was listed, the record of the rollout, or an empty object for a heartbeat
          content: {application/json: {schema: {anyOf: [{$ref: "#/components/schemas/Host"}, {$ref: "#/components/schemas/Rollout"}, {type: object, maxProperties: 0}]}}}
        "201": {description: "The recovered release or the change is on the disk", content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
    delete:
      tags: [tracker]
      operationId: removeChannel
      summary: Forgets a channel with its releases, hosts, log and sequence; followers keep their content
      security: [{bearer: []}]
      responses:
        "200": {description: "It is on the disk", content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/hosts:
    get:
      tags: [tracker]
      operationId: listHosts
      summary: All daemons that have reported in the last week, also to a tracker that shares Redis with this one
      security: [{}, {bearer: []}, {basic: []}]
      description: It needs the same role as the list of channels. `?brief` leaves out `channels`.
      responses:
        "200":
          description: The hosts, by name
          content:
            application/json:
              schema:
                type: object
                required: [now, hosts]
                properties: {now: {type: integer}, hosts: {type: array, items: {$ref: "#/components/schemas/Machine"}}}
        "401": {$ref: "#/components/responses/Error"}
    post:
      tags: [tracker]
      operationId: reportHost
      summary: A daemon's report on itself and all its channels, or its stream of their heads
      security: [{}, {bearer: []}, {channel: []}]
      description: >-
        The body is an object with `host` (the daemon's id), `name`, `zone`, `version`, `free_bytes`, `problem`, `affects_channels` (true if that problem concerns all of them), `labels` and `reports`.
        Each report has `channel`, and a HostReport as the string `body`. `"left": true` removes the host, for which an access key is not enough. A tracker that knows 100,000 hosts
        answers 503 to a new one. With `?events`, the body is a list of up to 1,000 names of channels.
      requestBody: {required: true, content: {application/json: {schema: {type: [object, array]}}}}
      responses:
        "200":
          description: The answer to each report, or events `heads` that map each name to the data of its event `head` (null if it is unknown), and events `labels` with those that a new root of another channel assigns
          content:
            application/json:
              schema:
                type: object
                required: [answers]
                properties:
                  answers: {type: array, items: {type: object, properties: {status: {type: integer}, body: {type: string}}}}
                  assigned: {type: array, items: {type: string}, description: "the channels whose roots have one of the host's labels"}
            text/event-stream: {schema: {type: [object, array], additionalProperties: {type: [object, "null"]}, items: {type: string}}}
        "401": {$ref: "#/components/responses/Error"}
        "400": {$ref: "#/components/responses/Error"}
  /api/v1/leases/{lease}:
    description: Mirrors use a lease to choose the host that fetches a blob. A closed fleet requires a member's token.
    parameters:
      - {name: lease, in: path, required: true, schema: {type: string, pattern: "^[0-9a-fA-F]{40}$"}}
      - {name: holder, in: query, required: true, schema: {type: string, pattern: "^[0-9a-z]{1,64}$"}}
    put:
      tags: [tracker]
      operationId: takeLease
      summary: Takes or renews a lease for 5 seconds
      responses:
        "200":
          description: Whether this holder has the lease
          content: {application/json: {schema: {type: object, required: [granted], properties: {granted: {type: boolean}}}}}
        "400": {$ref: "#/components/responses/Error"}
    delete:
      tags: [tracker]
      operationId: releaseLease
      summary: Releases the lease if this holder has it
      responses:
        "200": {description: Done, content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "400": {$ref: "#/components/responses/Error"}
  /api/v1/answers:
    post:
      tags: [tracker]
      operationId: offerAnswers
      summary: A mirror offers the answers of its upstreams. A closed fleet requires a member's token.
      requestBody:
        content:
          application/json:
            schema:
              type: array
              items:
                type: object
                required: [key, time, sha256]
                properties: {key: {type: string}, time: {type: integer}, sha256: {type: string}}
      responses:
        "200":
          description: The keys whose bodies the tracker wants, and a text that changes when the tracker restarts
          content:
            application/json:
              schema:
                type: object
                required: [instance, wanted]
                properties: {instance: {type: string}, wanted: {type: array, items: {type: string}}}
        "400": {$ref: "#/components/responses/Error"}
  /api/v1/answers/{answer}:
    parameters:
      - {name: answer, in: path, required: true, schema: {type: string, pattern: "^[0-9a-fA-F]{40}$"}}
    get:
      tags: [tracker]
      operationId: getAnswer
      summary: The newest answer with this key
      responses:
        "200":
          description: Its body, which is empty if there is none
          headers:
            Shoal-Time: {description: Milliseconds since 1970, schema: {type: string, pattern: "^-?[0-9]+$"}}
            Shoal-Instance: {description: Differs between trackers and after each start, schema: {type: string}}
          content: {application/octet-stream: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/Error"}
    put:
      tags: [tracker]
      operationId: putAnswer
      summary: Keeps up to 1 MiB, unless the tracker has a newer answer. A closed fleet requires a member's token.
      parameters:
        - {name: time, in: query, required: true, description: Milliseconds since 1970, schema: {type: integer}}
      requestBody: {content: {application/octet-stream: {schema: {type: string}}}}
      responses:
        "200": {description: Done, content: {application/json: {schema: {type: object, maxProperties: 0}}}}
        "400": {$ref: "#/components/responses/Error"}
  /api/v1/events:
    get:
      tags: [tracker]
      operationId: events
      summary: Server-sent events named `fleet`, one a second
      responses:
        "200":
          description: The data of each event is a Fleet
          content: {text/event-stream: {schema: {$ref: "#/components/schemas/Fleet"}}}
        "401": {$ref: "#/components/responses/Error"}
        "405": {$ref: "#/components/responses/Error"}
  /api/{anything}:
    parameters: [{name: anything, in: path, required: true, schema: {type: string}}]
    get:
      tags: [tracker]
      operationId: nothing
      summary: Any other path of the API
      responses:
        "404": {$ref: "#/components/responses/Error"}
  /transmission/rpc:
    post:
      tags: [daemon]
      operationId: rpc
      summary: The Transmission RPC, version 18
      description: >-
        This schema is that of the older protocol. A body with the member jsonrpc, or an array, is JSON-RPC 2.0 as in Transmission 4.1, whose notifications are answered with 204.
        The first request of a client is answered with 409 and a session id, which it repeats in each. Methods are those of
        Transmission's rpc-spec.md; docs/daemon.md says which are answered. A method that fails is answered with 200, and with
        its reason in `result`.
      security: [{}, {basic: []}, {bearer: []}]
      parameters:
        - {name: X-Transmission-Session-Id, in: header, required: true, schema: {type: string}}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RpcRequest"}}}
      responses:
        "200": {description: The answer, content: {application/json: {schema: {$ref: "#/components/schemas/RpcAnswer"}}}}
        "401": {$ref: "#/components/responses/Refused"}
        "403": {$ref: "#/components/responses/Refused"}
        "409":
          description: Repeat the request with this session id
          headers: {X-Transmission-Session-Id: {required: true, schema: {type: string, minLength: 1}}}
          content: {text/plain: {schema: {type: string, pattern: "^409: "}}}
        "421": {$ref: "#/components/responses/Refused"}
    get:
      tags: [daemon]
      operationId: rpcWithoutPost
      summary: Gives the session id; methods need POST
      responses:
        "405": {$ref: "#/components/responses/OnlyGet"}
        "409":
          description: The request had no session id, or another one
          headers: {X-Transmission-Session-Id: {required: true, schema: {type: string, minLength: 1}}}
          content: {text/plain: {schema: {type: string, pattern: "^409: "}}}
components:
  securitySchemes:
    basic: {type: http, scheme: basic}
    bearer: {type: http, scheme: bearer}
    channel:
      type: apiKey
      in: header
      name: Shoal-Channel-Keys
      description: Access keys (dev/channel-format.md), separated by commas. A channel that none of them fits is treated as unknown.
  parameters:
    Key: {name: key, in: path, required: true, schema: {type: string}}
    InfoHash: {name: info_hash, in: path, required: true, schema: {type: string, pattern: "^([0-9a-fA-F]{40}|[0-9a-fA-F]{64})$"}}
    Offset: {name: offset, in: query, schema: {type: integer, minimum: 0}}
  responses:
    OnlyGet:
      description: Another method is wanted; `Allow` says which
      headers: {Allow: {required: true, schema: {type: string}}}
      content: {text/plain: {schema: {type: string, minLength: 1}}}
    Refused:
      description: Credentials are missing (401), a web page asks (403), or the host name is not known (421)
      content: {text/plain: {schema: {type: string, pattern: "^4[0-9]{2}: "}}}
    Error:
      description: What is wrong, and what to do
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
  schemas:
    Channels:
      type: object
      required: [channels]
      properties:
        now: {type: integer, description: "the tracker's clock, in Unix seconds"}
        channels:
          type: array
          items:
            type: object
            required: [name, root_version, root_expires, sequence, highest_release, highest_sequence, head_lifetime, release]
            properties:
              name: {type: string}
              root_version: {type: integer}
              root_expires: {type: integer, description: Unix seconds}
              sequence: {type: integer, description: "0: nothing was published"}
              highest_release: {$ref: "#/components/schemas/HighestRelease"}
              highest_sequence: {$ref: "#/components/schemas/HighestSequence"}
              head_lifetime: {$ref: "#/components/schemas/HeadLifetime"}
              release:
                type: [object, "null"]
                required: [number, size, note, info_hash, info_hash_v2, expires]
              wave:
                type: [object, "null"]
                description: Who switches to the release already; null is everybody
                required: [share, labels, others]
                properties:
                  others: {type: [object, "null"], required: [number, digest], description: "what the other hosts have; null: the first release is staged"}
              releases: 
                type: array
                description: What followers keep, and what waits for a rollout
                items:
                  type: object
                  required: [number, digest, size, note, published_at, hosts]
                  properties:
                    published_at: {type: integer, description: "Unix seconds; 0: it waits for a rollout"}
                    name: {type: string, description: of the file or directory that was published}
                    info_hash: {type: string}
              change: {$ref: "#/components/schemas/Change"}
              hosts: {type: object, description: How many hosts are in which state, additionalProperties: {type: integer}}
              watcher: {$ref: "#/components/schemas/Watcher"}
              verdict: {$ref: "#/components/schemas/Verdict"}
              problems: {$ref: "#/components/schemas/Problems"}
              summary: {$ref: "#/components/schemas/HostSummary"}
              download:
                type: [object, "null"]
                description: The mean progress of the hosts, and the time that the slowest one needs; null if none is downloading
                properties: {percent: {type: number}, seconds_left: {type: [number, "null"]}}
              attention:
                type: object
                description: The number of hosts that need attention, and the ten most urgent
                required: [total, hosts]
                properties: {total: {type: integer}, hosts: {type: array, items: {$ref: "#/components/schemas/Host"}}}
    HighestRelease: {type: integer, minimum: 0, description: "No new release may have this number or a lower one, even after a key was replaced"}
    HighestSequence: {type: integer, minimum: 0, description: "The highest sequence that was used, also by keys that were replaced"}
    HeadLifetime: {type: integer, minimum: 1, description: "How long a new head is valid, in seconds"}
    Change:
      type: [object, "null"]
      description: The channel's last change; null if the publisher of its head has recorded none
      required: [action, state, desired, stable, user, reason, text, signed]
      properties:
        action: {type: string, enum: [publish, rollout, rollback]}
        state: {type: string, enum: [in progress, sent, finished, undone, failed]}
        desired: {type: integer}
        stable: {type: [integer, "null"], description: "`desired` once it is finished, and otherwise the stable release when it began"}
        reason: {type: string, description: The hosts that have failed or were skipped}
        signed: {type: string, contentEncoding: base64, description: Publishers verify this and ignore the other keys}
    WatcherReport:
      type: object
      required: [name, problem, stopped, interval]
      properties:
        name: {type: string, maxLength: 255, description: of the machine}
        problem: {type: string, maxLength: 500, description: empty if there is none}
        stopped: {type: boolean}
        source: {type: string, maxLength: 255, description: identifies the machine and the directory}
        interval: {type: integer, minimum: 1, maximum: 300, description: the maximum number of seconds until the next heartbeat}
    Watcher:
      type: [object, "null"]
      description: The last heartbeat of `publish --watch`; null if there was none for a week
      required: [name, state, problem, seen_at]
      properties:
        state: {type: string, enum: [running, failing, silent, stopped], description: "`silent`: no heartbeat for three intervals"}
        seen_at: {type: integer, description: Unix seconds}
    HostReport:
      type: object
      required: [host, name, labels, state, why, current, newest, sequence]
      properties:
        host: {type: string, minLength: 1, maxLength: 64, description: "chosen by the host, and its own"}
        name: {type: string, maxLength: 255, description: of the machine}
        place: {type: string, maxLength: 64, description: "a digest of the channel's directory. A new host replaces the one with the same name, place and address, or else the only one with its name if that is silent"}
        labels: {type: array, maxItems: 16, items: {type: string}}
        pinned: {type: boolean, description: "it stays with the release `newest`"}
        state: {type: string, enum: [waiting, fetching, fetched, switched, healthy, failed, left], description: "`left` removes the host from the list"}
        why: {type: string, maxLength: 500}
        current: {type: integer, minimum: 0, description: "the release that it uses; 0: none"}
        newest: {type: integer, minimum: 0, description: the release that its state is about}
        sequence: {type: integer, minimum: 0, description: of the head that it knows}
        digest: {type: string, pattern: "^[0-9a-f]{64}$", description: "of the release `newest`. Without it, the tracker compares only the number"}
        instance: {type: string, maxLength: 64, description: differs for each run of a daemon}
        continues: {type: boolean, description: "the tracker has accepted an earlier report of this instance, so a report of another one in between came from a clone"}
        checked_ago: {type: integer, minimum: 0, description: "seconds since the start of the last `--health` run that passed"}
        head: {type: string, contentEncoding: base64, description: "the signed head that it knows. The tracker verifies it, and takes it if its own is older, as after a restore"}
        interval: {type: integer, minimum: 1, maximum: 300, default: 300, description: the maximum number of seconds until its next report}
        percent: {type: number, minimum: 0, maximum: 100, description: "of the release's bytes, while it is fetching"}
        bytes_per_second: {type: integer, minimum: 0, description: while it is fetching}
        cause: {type: string, maxLength: 64, description: "what limits the download, or has limited it longest: disk, link, peers, tracker or rationed"}
        bottleneck: {type: string, maxLength: 500, description: "the same for people. Unlike `why`, it is no problem"}
        download_seconds: {$ref: "#/components/schemas/PhaseSeconds"}
        check_seconds: {$ref: "#/components/schemas/PhaseSeconds"}
        health_seconds: {$ref: "#/components/schemas/PhaseSeconds"}
    Host:
      type: object
      description: A host's last report with the tracker's assessment; see HostReport for the keys that are not described
      required: [host, name, labels, state, why, attention, current, newest, sequence, percent, bytes_per_second, since, seen_at]
      properties:
        state:
          type: string
          enum: [failed, silent, behind, waiting, fetching, switched, fetched, healthy, pinned]
          description: >-
            `silent`: no report for three of its intervals. `behind`: it has not reported on the current release, or reports another digest
            for its number. `pinned`: it is healthy with the release to which it is pinned. `failed` also for a problem of the whole host. Otherwise the reported state.
        release_state: {type: string, description: "`state` without the problems of the whole host. Rollouts go by this"}
        attention: {type: boolean, description: "true if it has a problem, has failed, is silent, or is far behind the others. A normal download, check or warm-up is no reason"}
        stale: {type: boolean, description: "no report for two of its intervals, so its figures are old"}
        staged: {type: boolean, description: "it has the release, and serves the earlier one until its wave comes"}
        zone: {type: string}
        percent: {type: [number, "null"]}
        bytes_per_second: {type: [integer, "null"]}
        interval: {type: integer, description: absent if the host does not report it}
        digest: {type: string, pattern: "^[0-9a-f]{64}$", description: absent if the host does not report it}
        checked_at: {type: integer, description: "when the last `--health` run that passed began, in Unix seconds; absent if there was none"}
        since: {type: integer, description: "when it entered this state, in Unix seconds"}
        seen_at: {type: integer, description: "when it was last heard, in Unix seconds"}
    Machine:
      type: object
      required: [host, name, zone, version, free_bytes, state, percent, problem, seen_at]
      properties:
        host: {type: string}
        name: {type: string}
        zone: {type: string}
        version: {type: string, description: empty if it is unknown}
        labels: {type: array, items: {type: string}}
        free_bytes: {type: [integer, "null"]}
        state: {type: string, description: "the worst state of its channels, of which a staged one counts as healthy"}
        percent: {type: [number, "null"]}
        problem: {type: string}
        seen_at: {type: integer}
        attention: {type: boolean, description: "true if it has a `problem`"}
        stale: {type: boolean}
        channels:
          type: array
          items:
            type: object
            description: The channel's name, and the other keys as in Host
            required: [name, current, newest, state, why, percent, labels, attention, stale, staged]
    Verdict: {type: string, enum: [problem, rolling out, staged, healthy, empty]}
    Problems:
      type: array
      description: What needs attention in a channel; empty unless its verdict is `problem`
      items:
        type: object
        required: [kind, text]
        properties: {kind: {type: string, enum: [hosts, change, watcher, head, root, release]}, text: {type: string}}
    HostSummary: {type: object, description: "`healthy` includes the `staged` hosts that have no problem", required: [total, healthy, staged, attention]}
    PhaseSeconds: {type: [number, "null"], minimum: 0, description: "The time that a host has spent in a phase of the release; null: unknown, as after a restart of its daemon"}
    RolloutJob:
      type: object
      required: [release]
      properties: {release: {type: integer, minimum: 0}, origin_bytes: {type: integer, minimum: 0}}
    RolloutHosts:
      type: array
      items:
        type: object
        required: [host, name, state, why, download_seconds, check_seconds, health_seconds]
        properties:
          download_seconds: {$ref: "#/components/schemas/PhaseSeconds"}
          check_seconds: {$ref: "#/components/schemas/PhaseSeconds"}
          health_seconds: {$ref: "#/components/schemas/PhaseSeconds"}
    Rollout:
      type: object
      description: >-
        The record of a publish, rollout or rollback. A staged release and its waves have one. Times are Unix seconds with a fraction. The counts of hosts are those of the
        last wave. `slowest` has up to 5 hosts, and `failed` and `silent` up to 10.
      required: [sequence, action, release, digest, name, note, size, user, outcome, returned_to, began_at, ended_at, updated_at, seconds, waves, hosts, ready, failed_count,
                 silent_count, slowest, failed, silent, cause, cause_host, cause_text, origin_bytes, origin_copies]
      properties:
        sequence: {type: integer, description: of its first head}
        action: {type: string, enum: [publish, rollout, rollback]}
        outcome: {type: string, enum: [in progress, staged, finished, failed, undone, superseded, sent], description: "`sent`: no job waited, and no host followed"}
        returned_to: {type: integer, description: "the release to which an undone one has returned; otherwise 0"}
        ended_at: {type: [number, "null"]}
        seconds: {type: number, description: without the wait between staging and the first wave}
        waves:
          type: array
          minItems: 1
          items:
            type: object
            description: Its hosts were at work until `ready_at`, and soaked until `ended_at`. Both are null until then
            required: [name, user, sequence, began_at, ready_at, ended_at, hosts, ready]
        slowest: {$ref: "#/components/schemas/RolloutHosts"}
        failed: {$ref: "#/components/schemas/RolloutHosts"}
        silent: {$ref: "#/components/schemas/RolloutHosts"}
        cause: {type: string, description: "download, disk, link, peers, tracker, rationed, check, health, soak, failure or silent; empty if it is unknown"}
        origin_bytes: {type: [integer, "null"], description: null unless `publish` has waited for the hosts}
        origin_copies: {type: [number, "null"]}
    ChannelFacts:
      type: object
      anyOf:
        - required: [name, sequence, highest_release, highest_sequence, head_lifetime, release, wave, releases, hosts, awaits_reports]
          properties:
            highest_release: {$ref: "#/components/schemas/HighestRelease"}
            highest_sequence: {$ref: "#/components/schemas/HighestSequence"}
            head_lifetime: {$ref: "#/components/schemas/HeadLifetime"}
            watcher: {$ref: "#/components/schemas/Watcher"}
            change: {$ref: "#/components/schemas/Change"}
            verdict: {$ref: "#/components/schemas/Verdict"}
            problems: {$ref: "#/components/schemas/Problems"}
            summary: {$ref: "#/components/schemas/HostSummary"}
            max_body_bytes: {type: integer, description: The largest body that the tracker takes from this caller}
            awaits_reports:
              type: boolean
              description: >-
                The tracker has just started or has just got the channel back, and none of its followers has reported yet, or the first has just
                brought a later head. A publisher should wait for the others. This lasts at most about 23 s.
        - required: [hosts]
          properties:
            now: {type: integer, description: "the tracker's clock, by which `seen_at` is to be read"}
            hosts: {type: array, items: {$ref: "#/components/schemas/Host"}}
        - required: [events]
          properties:
            now: {type: integer}
            events: {type: array, items: {type: object, required: [at, from, what]}}
            rollouts: {type: array, maxItems: 100, description: the oldest first, items: {$ref: "#/components/schemas/Rollout"}}
    Bencoded: {type: string, pattern: "^d[\\s\\S]*e$"}
    Error:
      type: object
      additionalProperties: false
      required: [error]
      properties: {error: {type: string, minLength: 1}}
    Count: {type: integer, minimum: 0}
    Percent: {type: [number, "null"], minimum: 0, maximum: 100}
    Hash: {type: string, pattern: "^[0-9a-f]{40}$"}
    Registration:
      type: object
      required: [name, size]
      properties:
        info_hash: {type: string}
        info_hashes: {type: array, items: {type: string}, description: "of a hybrid torrent: v1, v2"}
        name: {type: string}
        size: {$ref: "#/components/schemas/Count"}
    Registered:
      type: object
      additionalProperties: false
      required: [info_hashes, name, size]
      properties:
        info_hashes: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Hash"}}
        name: {type: string}
        size: {$ref: "#/components/schemas/Count"}
    Site:
      type: object
      additionalProperties: false
      required: [site, seeds, downloaders, partial_seeds, lost, stalled, bytes_per_second, percent]
      properties:
        site: {type: [string, "null"]}
        seeds: {$ref: "#/components/schemas/Count"}
        downloaders: {$ref: "#/components/schemas/Count"}
        partial_seeds: {$ref: "#/components/schemas/Count"}
        lost: {$ref: "#/components/schemas/Count"}
        stalled: {$ref: "#/components/schemas/Count"}
        bytes_per_second: {$ref: "#/components/schemas/Count"}
        percent: {$ref: "#/components/schemas/Percent"}
    Peer:
      type: object
      additionalProperties: false
      required: [host, addresses, client, state, percent, left, bytes_per_second, site, stalled, seconds_left, seconds_since_seen]
      properties:
        host: {type: string}
        addresses: {type: array, items: {type: string}}
        client: {type: string}
        state: {type: string, enum: [seed, leecher, partial seed, lost]}
        percent: {$ref: "#/components/schemas/Percent"}
        left: {type: [integer, "null"], minimum: 0}
        rate_known: {type: boolean, description: "if false, bytes_per_second is 0"}
        bytes_per_second: {$ref: "#/components/schemas/Count"}
        site: {type: [string, "null"]}
        stalled: {type: boolean}
        seconds_left: {type: [integer, "null"], minimum: 0}
        seconds_since_seen: {$ref: "#/components/schemas/Count"}
    Torrent:
      type: object
      required: [info_hash, info_hashes, registered, name, size, seeds, leechers, downloaders, partial_seeds, completed, lost, created, last_active]
      properties: &torrent
        info_hash: {$ref: "#/components/schemas/Hash"}
        info_hashes: {type: array, minItems: 1, maxItems: 2, items: {$ref: "#/components/schemas/Hash"}, description: "two for a hybrid, v1 first"}
        registered: {type: boolean}
        name: {type: [string, "null"], description: "from the registration, or else from the progress reports of shoal's hosts"}
        size: {type: [integer, "null"], minimum: 0, description: "the same, or else estimated"}
        seeds: {$ref: "#/components/schemas/Count"}
        leechers: {type: integer, minimum: 0, description: "downloaders and partial seeds"}
        downloaders: {$ref: "#/components/schemas/Count"}
        partial_seeds: {$ref: "#/components/schemas/Count"}
        completed: {$ref: "#/components/schemas/Count"}
        lost: {$ref: "#/components/schemas/Count"}
        bytes_per_second: {$ref: "#/components/schemas/Count"}
        seconds_left: {type: [integer, "null"], minimum: 0, description: "until 99 % of those that receive something are done"}
        stalled: {$ref: "#/components/schemas/Count"}
        problem: {type: [string, "null"], description: 'such as "2 lost, 1 stalled, no seed"'}
        unknown_rates: {type: integer, minimum: 0, description: "downloaders whose rate is unknown, and missing from bytes_per_second"}
        age: {type: integer, minimum: 0, description: seconds since the oldest figure of a downloader arrived}
        percent_unfinished: {type: [number, "null"], description: the mean progress of the peers that are not seeds}
        percent:
          description: the mean; what half of the hosts have at least; what 99 % of them have at least
          oneOf:
            - {type: "null"}
            - type: object
              additionalProperties: false
              required: [mean, p50, p99]
              properties:
                mean: {$ref: "#/components/schemas/Percent"}
                p50: {$ref: "#/components/schemas/Percent"}
                p99: {$ref: "#/components/schemas/Percent"}
        sites: {type: array, items: {$ref: "#/components/schemas/Site"}}
        created: {$ref: "#/components/schemas/Count"}
        last_active: {$ref: "#/components/schemas/Count"}
    ListedTorrent:
      allOf: [{$ref: "#/components/schemas/Torrent"}]
      type: object
      additionalProperties: false
      properties:
        <<: *torrent
        stragglers: {type: array, items: {$ref: "#/components/schemas/Peer"}}
        lost_peers: {type: array, items: {$ref: "#/components/schemas/Peer"}}
    TorrentPage:
      type: object
      additionalProperties: false
      required: [torrents, total, offset, next]
      properties:
        torrents: {type: array, items: {$ref: "#/components/schemas/ListedTorrent"}}
        total: {$ref: "#/components/schemas/Count"}
        offset: {$ref: "#/components/schemas/Count"}
        next: {type: [integer, "null"], description: "the next page's offset"}
    TorrentWithPeers:
      allOf: [{$ref: "#/components/schemas/Torrent"}]
      type: object
      additionalProperties: false
      required: [peers, total, offset, next]
      properties:
        <<: *torrent
        peers: {type: array, items: {$ref: "#/components/schemas/Peer"}}
        total: {$ref: "#/components/schemas/Count"}
        offset: {$ref: "#/components/schemas/Count"}
        next: {type: [integer, "null"]}
    Program:
      type: object
      required: [version, uptime, swarms, registered, seeds, leechers, lost, announces, refused, refused_by_reason, store]
      properties: &program
        version: {type: string}
        uptime: {type: integer, minimum: 0, description: seconds}
        swarms: {$ref: "#/components/schemas/Count"}
        registered: {$ref: "#/components/schemas/Count"}
        seeds: {$ref: "#/components/schemas/Count"}
        leechers: {$ref: "#/components/schemas/Count"}
        lost: {$ref: "#/components/schemas/Count"}
        announces: {$ref: "#/components/schemas/Count"}
        refused: {$ref: "#/components/schemas/Count"}
        refused_by_reason:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [reason, count]
            properties: {reason: {type: string}, count: {$ref: "#/components/schemas/Count"}}
        store:
          type: object
          additionalProperties: false
          required: [persistent, healthy, problem, written_at, seconds_since_written, transactions, records, failures]
          properties:
            persistent: {type: boolean}
            healthy: {type: boolean}
            problem: {type: [string, "null"]}
            written_at: {type: [integer, "null"]}
            seconds_since_written: {type: [integer, "null"]}
            transactions: {$ref: "#/components/schemas/Count"}
            records: {$ref: "#/components/schemas/Count"}
            failures: {$ref: "#/components/schemas/Count"}
    Status:
      allOf: [{$ref: "#/components/schemas/Program"}]
      type: object
      additionalProperties: false
      required: [started, completed, http, udp, resident_bytes]
      properties:
        <<: *program
        started: {$ref: "#/components/schemas/Count"}
        completed: {$ref: "#/components/schemas/Count"}
        http:
          type: object
          additionalProperties: {$ref: "#/components/schemas/Count"}
          required: [announces, scrapes, refused, requests, connections, connections_accepted, connections_refused]
        udp:
          type: object
          additionalProperties: {$ref: "#/components/schemas/Count"}
          required: [connects, announces, scrapes, refused]
        resident_bytes: {$ref: "#/components/schemas/Count"}
    Fleet:
      allOf: [{$ref: "#/components/schemas/Program"}]
      type: object
      additionalProperties: false
      required: [torrents, more]
      properties:
        <<: *program
        torrents: {type: array, items: {$ref: "#/components/schemas/ListedTorrent"}}
        more:
          type: object
          additionalProperties: false
          required: [registered, others]
          properties: {registered: {$ref: "#/components/schemas/Count"}, others: {$ref: "#/components/schemas/Count"}}
    RpcRequest:
      type: object
      required: [method]
      properties:
        method: {type: string}
        arguments: {type: object}
        tag: {type: number}
    RpcAnswer:
      type: object
      additionalProperties: false
      required: [result, arguments]
      properties:
        result: {type: string, minLength: 1, description: "success, or what is wrong"}
        arguments: {type: object}
        tag: {type: number}
