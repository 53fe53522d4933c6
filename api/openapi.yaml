openapi: 3.1.0
info:
  title: AMServer
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    The routes of AMServer: version 2 of Alertmanager's API, and AMServer's own. `docs/reference/api.md` explains them
    with examples. With `--web.route-prefix`, all paths are below that prefix.

    Times are RFC 3339, and durations are seconds. The schemas list every field that this version sends.
    Later versions may add fields, so a client should ignore those that it does not know.

    `x-right` says what an operation does: `read`, `send`, `page`, `silence` or `reload`. With
    `--web.access-file` the caller needs this right, except for `/-/healthy`, `/-/ready` and links.
    `--web.read-only` refuses the operations with `silence`, and the changes with `page`. `x-feature` is its name in
    `features` of `GET /api/amserver/v1/bootstrap`.

    Not listed are the scripts, styles and icons of the web interface, and `/api/v1/`, which answers 410.
servers:
  - url: http://localhost:9093
security:
  - {}
  - basic: []
  - token: []
tags:
  - {name: Alerts}
  - {name: Silences}
  - {name: Notifications}
  - {name: On-call}
  - {name: Configuration}
  - {name: Server}
  - {name: Pages}

paths:
  /api/v2/alerts:
    get:
      operationId: listAlerts
      summary: List unresolved alerts, sorted by fingerprint
      tags: [Alerts]
      x-right: read
      parameters:
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/active"
        - $ref: "#/components/parameters/silenced"
        - $ref: "#/components/parameters/inhibited"
        - $ref: "#/components/parameters/receiver"
        - $ref: "#/components/parameters/receiverMatchers"
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200":
          description: The selected alerts.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Alert"}}
        "304": {$ref: "#/components/responses/NotModified"}
        "400": {$ref: "#/components/responses/BadQuery"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        default: {$ref: "#/components/responses/NotServed"}
    post:
      operationId: postAlerts
      summary: Send alerts
      description: If some alerts are invalid, the others are stored, and `Warning` names the invalid ones.
      tags: [Alerts]
      x-right: send
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: array, items: {$ref: "#/components/schemas/PostedAlert"}}
      responses:
        "200": {description: All alerts are stored.}
        "400": {$ref: "#/components/responses/BadBody"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/v2/alerts/groups:
    get:
      operationId: listAlertGroups
      summary: List alerts by group
      description: The filters apply to the alerts. A group of which none is left is not listed.
      tags: [Alerts]
      x-right: read
      parameters:
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/active"
        - $ref: "#/components/parameters/silenced"
        - $ref: "#/components/parameters/inhibited"
        - $ref: "#/components/parameters/receiver"
        - $ref: "#/components/parameters/receiverMatchers"
        - $ref: "#/components/parameters/ifNoneMatch"
        - name: muted
          in: query
          description: "`false` leaves out the groups that a time interval mutes."
          schema: {type: boolean, default: true}
      responses:
        "200":
          description: The groups with their selected alerts.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/AlertGroup"}}
        "304": {$ref: "#/components/responses/NotModified"}
        "400": {$ref: "#/components/responses/BadQuery"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/v2/receivers:
    get:
      operationId: listReceivers
      summary: List the receivers, in the order of the configuration
      tags: [Configuration]
      x-right: read
      parameters:
        - $ref: "#/components/parameters/receiverMatchers"
      responses:
        "200":
          description: The selected receivers.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Receiver"}}
        "400": {$ref: "#/components/responses/BadQuery"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/v2/silences:
    get:
      operationId: listSilences
      summary: List active silences, then pending and expired ones
      tags: [Silences]
      x-right: read
      parameters:
        - name: AMServer-Overrides
          in: header
          description: Also lists overrides, which are hidden by default, and marks those that are ignored.
          schema: {type: string, enum: [include]}
        - $ref: "#/components/parameters/silenceFilter"
        - $ref: "#/components/parameters/activeSilences"
        - $ref: "#/components/parameters/pendingSilences"
        - $ref: "#/components/parameters/expiredSilences"
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200":
          description: The selected silences.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Silence"}}
        "304": {$ref: "#/components/responses/NotModified"}
        "400": {$ref: "#/components/responses/BadQuery"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "500": {$ref: "#/components/responses/SilenceFailure"}
        default: {$ref: "#/components/responses/NotServed"}
    post:
      operationId: postSilence
      summary: Create or change a silence or an acknowledgement
      description: >-
        With an `id` the request changes that silence. An expired silence, and an active one that gets other
        matchers or another start, is replaced by one with a new ID.
      tags: [Silences]
      x-right: silence
      x-feature: ack
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PostedSilence"}
      responses:
        "200":
          description: The silence is stored.
          headers:
            Warning: {$ref: "#/components/headers/Warning"}
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [silenceID]
                properties:
                  silenceID: {$ref: "#/components/schemas/SilenceID"}
        "400": {$ref: "#/components/responses/BadBody"}
        "403": {$ref: "#/components/responses/SilenceForbidden"}
        "404":
          description: No silence has the posted `id`.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Reason"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/v2/silence/{silenceID}:
    parameters:
      - {name: silenceID, in: path, required: true, schema: {$ref: "#/components/schemas/SilenceID"}}
    get:
      operationId: getSilence
      summary: Read one silence
      tags: [Silences]
      x-right: read
      responses:
        "200":
          description: The silence.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Silence"}
        "404": {description: No silence has this ID.}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "422": {$ref: "#/components/responses/Invalid"}
        "500": {$ref: "#/components/responses/SilenceFailure"}
        default: {$ref: "#/components/responses/NotServed"}
    delete:
      operationId: expireSilence
      summary: Expire a silence, or withdraw an acknowledgement
      tags: [Silences]
      x-right: silence
      responses:
        "200":
          description: The silence has expired, now or earlier.
          headers:
            Warning: {$ref: "#/components/headers/Warning"}
        "403": {$ref: "#/components/responses/SilenceForbidden"}
        "404": {description: No silence has this ID.}
        "422": {$ref: "#/components/responses/Invalid"}
        "500": {$ref: "#/components/responses/SilenceFailure"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/v2/status:
    get:
      operationId: getStatus
      summary: Read the version, the configuration and the cluster status
      tags: [Server]
      x-right: read
      responses:
        "200":
          description: The status of this node.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/alerts:
    get:
      operationId: listAlertChanges
      summary: List the alerts that have changed since a revision
      tags: [Alerts]
      x-right: read
      x-feature: alerts
      parameters:
        - name: since
          in: query
          description: The revision of the last response. Without one that this process knows, all are listed.
          schema: {type: string}
        - name: until
          in: query
          description: The revision of the last event `alerts`. With it, a prepared response may be used.
          schema: {type: string}
        - name: onlyUnconfirmed
          in: query
          description: Whether to list only unconfirmed alerts.
          schema: {type: boolean, default: false}
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/active"
        - $ref: "#/components/parameters/silenced"
        - $ref: "#/components/parameters/inhibited"
        - $ref: "#/components/parameters/receiver"
        - $ref: "#/components/parameters/receiverMatchers"
      responses:
        "200":
          description: What to store and what to delete.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AlertChanges"}
        "400": {$ref: "#/components/responses/BadQuery"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/alerts/escalate:
    get:
      operationId: previewEscalation
      summary: Preview who would be notified by an escalation
      tags: [On-call]
      x-right: silence
      parameters:
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/fingerprint"
        - $ref: "#/components/parameters/createdBy"
      responses:
        "200":
          description: What a POST would do now.
          content:
            application/json:
              schema:
                type: object
                required: [shownAt, groups]
                properties:
                  shownAt: {type: string, format: date-time}
                  groups: {type: array, items: {$ref: "#/components/schemas/EscalatedGroup"}}
        "400": {$ref: "#/components/responses/BadQuery"}
        "403": {$ref: "#/components/responses/SilenceForbidden"}
        "409":
          description: Nothing can be escalated.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        default: {$ref: "#/components/responses/NotServed"}
    post:
      operationId: escalateAlerts
      summary: Trigger the next escalation step now
      description: >-
        For the groups of the selected alerts that are not muted. Acknowledged alerts are escalated only if no others
        are. `filter` or `fingerprint` is required. Requests within 10 seconds advance a group by one step.
      tags: [On-call]
      x-right: silence
      x-feature: escalate
      parameters:
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/fingerprint"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                createdBy: {type: string, maxLength: 100, description: Required unless a user is signed in.}
                shownAt: {type: string, format: date-time, description: From the GET. A step since then fulfils the request.}
      responses:
        "200":
          description: The groups that are escalated, and to whom.
          content:
            application/json:
              schema:
                type: object
                required: [groups]
                properties:
                  groups: {type: array, items: {$ref: "#/components/schemas/EscalatedGroup"}}
        "400": {$ref: "#/components/responses/BadBody"}
        "403": {$ref: "#/components/responses/SilenceForbidden"}
        "409":
          description: No alert matches, no group has a next step, or more than 1,000 have one.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/alerts/resolve:
    post:
      operationId: resolveAlerts
      summary: Resolve up to 500 alerts manually
      description: >-
        It ends inbound and unconfirmed alerts, and those whose end is more than 15 minutes away. If the right does not
        cover one of the alerts, the answer is 403 and none is ended.
      tags: [Alerts]
      x-right: silence
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [fingerprints]
              properties:
                fingerprints: {type: array, items: {type: string}}
                createdBy: {type: string, description: Required unless a user is signed in.}
                onlyUnconfirmed:
                  type: boolean
                  default: false
                  description: Whether an alert that is not unconfirmed keeps firing, and is listed in `repeated`.
      responses:
        "200":
          description: The fingerprints of the alerts that were firing.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [resolved, repeated]
                properties:
                  resolved: {type: array, items: {type: string}}
                  repeated:
                    type: array
                    items: {type: string}
                    description: These go on firing, because their sender would post them again.
                  mayRepeat:
                    type: array
                    items: {type: string}
                    description: >-
                      Those in `resolved` whose end was 15 to 25 minutes away, so that their sender may repeat them.
                      Omitted if there are none.
        "400": {$ref: "#/components/responses/BadBody"}
        "409":
          description: One of the alerts began anew during the request, and none is ended.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/bootstrap:
    get:
      operationId: getBootstrap
      summary: Read which features the server offers to this client
      tags: [Server]
      x-right: read
      responses:
        "200":
          description: Features, limits and defaults.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Bootstrap"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/escalations:
    get:
      operationId: listEscalations
      summary: List the escalation steps of each route, with receivers and delays
      tags: [On-call]
      x-right: read
      x-feature: escalations
      responses:
        "200":
          description: The routes with steps, a schedule or `after`, and their receivers.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/EscalationChains"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/explain:
    get:
      operationId: explainAlerts
      summary: List alerts with their groups and notifications
      tags: [Notifications]
      x-right: read
      x-feature: explain
      parameters:
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/active"
        - $ref: "#/components/parameters/silenced"
        - $ref: "#/components/parameters/inhibited"
        - $ref: "#/components/parameters/receiver"
        - $ref: "#/components/parameters/receiverMatchers"
      responses:
        "200":
          description: The selected alerts, by fingerprint.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Explanation"}}
        "400": {$ref: "#/components/responses/BadQuery"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/failures:
    get:
      operationId: listFailures
      summary: List the integrations whose last attempt failed
      tags: [Notifications]
      x-right: read
      x-feature: failures
      responses:
        "200":
          description: The failing integrations.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/FailingIntegration"}}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/groups:
    get:
      operationId: listGroups
      summary: List groups and what each is waiting for
      description: With `fingerprint`, or else `alerts`, the groups of those alerts are listed, whatever the other filters say.
      tags: [Notifications]
      x-right: read
      x-feature: groups
      parameters:
        - name: forecast
          in: query
          description: "The groups that get `forecast`, `repeatAt` and the steps in `escalation.next`. Forecasts make a long list slow."
          schema: {type: string, enum: [all, escalating, none], default: all}
        - name: alerts
          in: query
          description: Fingerprints of alerts, separated by commas. Unknown ones are ignored.
          schema: {type: string}
        - $ref: "#/components/parameters/fingerprint"
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/active"
        - $ref: "#/components/parameters/silenced"
        - $ref: "#/components/parameters/inhibited"
        - $ref: "#/components/parameters/receiver"
        - $ref: "#/components/parameters/receiverMatchers"
      responses:
        "200":
          description: The selected groups.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/WaitingGroup"}}
        "400": {$ref: "#/components/responses/BadQuery"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/heartbeats:
    get:
      operationId: listHeartbeats
      summary: List the heartbeats, in the order of the configuration
      tags: [On-call]
      x-right: read
      x-feature: heartbeats
      responses:
        "200":
          description: The heartbeats.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Heartbeat"}}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/heartbeats/{name}:
    get:
      operationId: getBeat
      summary: Send a beat, for jobs that can only send GET requests
      description: A chat's preview of this URL is a beat too.
      tags: [On-call]
      x-right: send
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        "204": {description: The beat is on disk.}
        "404":
          description: No heartbeat has this name.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Reason"}}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}
    post:
      operationId: postBeat
      summary: Send a beat
      description: A body is ignored. While the journal cannot write, the beat counts, but the answer is 503.
      tags: [On-call]
      x-right: send
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        "204": {description: The beat is on disk.}
        "404":
          description: No heartbeat has this name.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Reason"}}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/history:
    get:
      operationId: listHistory
      summary: Search or export the history, the newest record first
      description: While a page has a `cursor`, repeat the request with it. A page may be empty and have one.
      tags: [Notifications]
      x-right: read
      x-feature: history
      parameters:
        - name: start
          in: query
          description: Records from this time on.
          schema: {$ref: "#/components/schemas/Time"}
        - name: end
          in: query
          description: Records before this time.
          schema: {$ref: "#/components/schemas/Time"}
        - name: kind
          in: query
          description: Records of these kinds.
          schema: {type: array, items: {type: string, enum: [notification, alert, silence, config, member, mute, turn]}}
        - name: filter
          in: query
          description: Matchers. They select alerts, and the notifications and silences of such alerts.
          schema: {type: array, items: {type: string}}
        - $ref: "#/components/parameters/fingerprint"
        - name: receiver
          in: query
          description: Notifications to receivers whose whole name matches this regular expression.
          schema: {type: string}
        - name: groupKey
          in: query
          description: Notifications of this group.
          schema: {type: string}
        - name: outcome
          in: query
          description: Notifications that ended so. `partial` selects the delivered ones with `unreached`.
          schema: {type: string, enum: [delivered, partial, failed]}
        - name: status
          in: query
          description: Of the records of alerts, only these.
          schema: {type: string, enum: [firing, resolved]}
        - name: limit
          in: query
          description: The most records. An export without it has all.
          schema: {type: integer, minimum: 1, maximum: 10000, default: 100}
        - name: maxAlerts
          in: query
          description: The most listed alerts of each notification.
          schema: {type: integer, minimum: 0, maximum: 100, default: 100}
        - name: cursor
          in: query
          description: That of the page before.
          schema: {type: string}
        - name: format
          in: query
          description: "`ndjson` exports the records, as `Accept: application/x-ndjson` does."
          schema: {type: string, enum: [json, ndjson]}
      responses:
        "200":
          description: A page, or an export.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/HistoryPage"}
            application/x-ndjson:
              schema:
                description: Each line. If the export lacks records, the last line says why.
                oneOf:
                  - $ref: "#/components/schemas/HistoryRecord"
                  - $ref: "#/components/schemas/ExportError"
        "400": {$ref: "#/components/responses/BadQuery"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/inbound/{name}:
    post:
      operationId: postInbound
      summary: Send a body that an entry of `inbound_webhooks` turns into alerts
      tags: [Alerts]
      x-right: send
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      requestBody:
        description: JSON if it begins with `{` or `[`, whatever its content type. Another body is a form.
        required: true
        content:
          application/json: {schema: {}}
      responses:
        "200": {description: All alerts of the body are stored.}
        "400": {$ref: "#/components/responses/InboundRefused"}
        "404": {$ref: "#/components/responses/UnknownInbound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}
    put:
      operationId: putInbound
      summary: The same as POST
      tags: [Alerts]
      x-right: send
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      requestBody:
        description: JSON if it begins with `{` or `[`, whatever its content type. Another body is a form.
        required: true
        content:
          application/json: {schema: {}}
      responses:
        "200": {description: All alerts of the body are stored.}
        "400": {$ref: "#/components/responses/InboundRefused"}
        "404": {$ref: "#/components/responses/UnknownInbound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/inbound-url:
    get:
      operationId: getInboundURL
      summary: Get the signed URL of an inbound webhook, for services that cannot set headers
      description: Without `--web.ack-key-file` the answer is 404.
      tags: [Alerts]
      x-right: send
      parameters:
        - {name: name, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          description: The URL. It works as long as the key file has the key that signed it.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [url]
                properties:
                  url: {type: string}
        "404": {$ref: "#/components/responses/UnknownInbound"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/inhibitions:
    get:
      operationId: listInhibitions
      summary: List the inhibition rules with the alerts that they inhibit now
      description: An alert counts for the first rule that inhibits it. `fingerprint` selects that rule.
      tags: [Configuration]
      x-right: read
      x-feature: inhibitions
      parameters:
        - $ref: "#/components/parameters/fingerprint"
        - name: limit
          in: query
          description: The most listed alerts of each rule.
          schema: {type: integer, format: int64, minimum: 0, default: 100}
      responses:
        "200":
          description: The rules, in the order of the configuration.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Inhibition"}}
        "400": {$ref: "#/components/responses/BadQuery"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/intervals:
    get:
      operationId: listIntervals
      summary: List the time intervals, each with a calendar that covers one week plus one hour
      tags: [Configuration]
      x-right: read
      x-feature: intervals
      parameters:
        - name: from
          in: query
          description: When the calendars begin; by default now.
          schema: {$ref: "#/components/schemas/Time"}
      responses:
        "200":
          description: The time intervals.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/TimeInterval"}}
        "400": {$ref: "#/components/responses/BadQuery"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/oncall:
    get:
      operationId: listOnCall
      summary: List who is on call, now or in a range of at most 90 days
      description: The past comes from the history. A header `Warning` says why a part of it is not known.
      tags: [On-call]
      x-right: read
      x-feature: oncall
      parameters:
        - {name: start, in: query, description: By default now., schema: {$ref: "#/components/schemas/Time"}}
        - name: end
          in: query
          description: By default `start`.
          schema: {$ref: "#/components/schemas/Time"}
        - $ref: "#/components/parameters/turnsOfReceiver"
        - $ref: "#/components/parameters/turnsOfMember"
        - name: format
          in: query
          description: "`ics` is a calendar of the next 90 days, and takes neither `start` nor `end`."
          schema: {type: string, enum: [json, ics], default: json}
      responses:
        "200":
          description: The schedules with their shifts.
          headers:
            Warning: {$ref: "#/components/headers/Warning"}
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/OnCall"}}
            text/calendar:
              schema: {type: string}
        "400": {$ref: "#/components/responses/BadQuery"}
        "404": {$ref: "#/components/responses/UnknownTurns"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/oncall/calendar-url:
    get:
      operationId: getCalendarURL
      summary: Get the signed URL of a calendar, for services that cannot authenticate
      description: Without `--web.ack-key-file` the answer is 404.
      tags: [On-call]
      x-right: read
      x-feature: calendar
      parameters:
        - $ref: "#/components/parameters/turnsOfReceiver"
        - $ref: "#/components/parameters/turnsOfMember"
      responses:
        "200":
          description: The URL. It works as long as the key file has the key that signed it.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [url]
                properties:
                  url: {type: string}
        "404": {$ref: "#/components/responses/UnknownTurns"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/oncall/me:
    get:
      operationId: getOwnShifts
      summary: List the caller's shifts in all schedules
      description: >-
        The caller's receiver is the one whose `user`, or else whose name, is that of the user or the token.
        `createdBy` counts without a login, and for a token that has no receiver.
      tags: [On-call]
      x-right: read
      parameters:
        - $ref: "#/components/parameters/createdBy"
      responses:
        "200":
          description: The current shifts and those of the next 90 days.
          content: {application/json: {schema: {$ref: "#/components/schemas/OwnShifts"}}}
        "400": {$ref: "#/components/responses/BadQuery"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/oncall/swap:
    post:
      operationId: swapShifts
      summary: Swap the shifts that two people have in a range of time each
      description: It creates one override for each shift, or none at all.
      tags: [On-call]
      x-right: silence
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [shifts]
              properties:
                shifts: {type: array, minItems: 2, maxItems: 2, items: {$ref: "#/components/schemas/SwappedShift"}}
                comment: {type: string}
                createdBy: {type: string, maxLength: 100, description: Required unless a user is signed in.}
                dryRun: {type: boolean, description: Only return the result.}
      responses:
        "200":
          description: The shifts of the first range and then of the second, without their past, each with its new member.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [shifts, warnings]
                properties:
                  id: {type: string, description: Expiring this silence undoes the whole swap. A dry run has none.}
                  shifts: {type: array, items: {$ref: "#/components/schemas/SwappedShift"}}
                  warnings: {type: array, items: {type: string}, description: For example that the backup is now the same person.}
        "400": {$ref: "#/components/responses/BadBody"}
        "403": {$ref: "#/components/responses/SilenceForbidden"}
        "409":
          description: A member has no shift in their range, or is away during a shift that they would get.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/oncall/preview:
    post:
      operationId: previewOverride
      summary: Show which shifts and escalation steps an override would hand over
      description: It stores nothing, and examines the first 90 days. At least one of `receiver` and `for` is required.
      tags: [On-call]
      x-right: silence
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [member, startsAt, endsAt]
              properties:
                member: {type: string, description: The stand-in.}
                receiver: {type: string, description: The schedule.}
                for: {type: string, description: The person who is away.}
                startsAt: {$ref: "#/components/schemas/Time"}
                endsAt: {$ref: "#/components/schemas/Time"}
      responses:
        "200":
          description: The times in which somebody else would be on call, by their start.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [shifts, warnings]
                properties:
                  shifts:
                    type: array
                    items:
                      $ref: "#/components/schemas/SwappedShift"
                      required: [replaces]
                      properties:
                        replaces: {type: string, description: Who is on call without the override.}
                  steps:
                    type: array
                    description: >-
                      The times in which a step that names a person would page somebody else. Absent if there are none.
                      Each `receiver` is that of the step's route.
                    items:
                      $ref: "#/components/schemas/SwappedShift"
                      required: [replaces]
                      properties:
                        replaces: {type: string, description: Whom the step pages without the override.}
                  warnings: {type: array, items: {type: string}}
        "400": {$ref: "#/components/responses/BadBody"}
        "403": {$ref: "#/components/responses/SilenceForbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/pages:
    get:
      operationId: getPages
      summary: List the caller's own manual pages that are still firing
      tags: [On-call]
      x-right: page
      parameters:
        - $ref: "#/components/parameters/createdBy"
      responses:
        "200":
          description: The newest first, and at most 50.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [pages]
                properties:
                  pages: {type: array, items: {$ref: "#/components/schemas/ManualPage"}}
        "400": {$ref: "#/components/responses/BadQuery"}
        default: {$ref: "#/components/responses/NotServed"}
    post:
      operationId: postPage
      summary: Page a schedule or a person
      description: >-
        It raises the alert `ManualPage` with labels that the server derives from its routes. A request with a
        `requestID` that the same sender has used within a day returns that page, and neither raises nor extends it.
      tags: [On-call]
      x-right: page
      x-feature: pages
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [requestID, receiver, summary]
              properties:
                requestID: {type: string, minLength: 1, maxLength: 128, description: "Unique for each page, such as a UUID."}
                receiver: {type: string, description: The schedule or person.}
                summary: {type: string, minLength: 1, maxLength: 500, description: Line breaks become spaces.}
                link: {type: string, maxLength: 2000, description: An HTTP or HTTPS URL.}
                createdBy: {type: string, maxLength: 100, description: "Required without a login, and otherwise ignored."}
      responses:
        "200":
          description: The page.
          content: {application/json: {schema: {$ref: "#/components/schemas/ManualPage"}}}
        "400": {$ref: "#/components/responses/BadBody"}
        "404": {$ref: "#/components/responses/UnknownSchedule"}
        "409":
          description: The preview would get 409, or the `requestID` was used for a different page.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        "429":
          description: The sender has sent 20 pages within 10 minutes, or all senders 10,000 within a day.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/pages/preview:
    get:
      operationId: previewPage
      summary: Preview who would be paged, and what would mute the page
      tags: [On-call]
      x-right: page
      parameters:
        - {name: receiver, in: query, required: true, description: The schedule or person., schema: {type: string}}
      responses:
        "200":
          description: What a page would do now.
          content: {application/json: {schema: {$ref: "#/components/schemas/PagePreview"}}}
        "400": {$ref: "#/components/responses/BadQuery"}
        "404": {$ref: "#/components/responses/UnknownSchedule"}
        "409":
          description: No route or step reaches the schedule.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/pages/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      operationId: getPage
      summary: Check whether a page was delivered and acknowledged
      description: The page of another sender needs the right `read` too.
      tags: [On-call]
      x-right: page
      responses:
        "200":
          description: The page.
          content: {application/json: {schema: {$ref: "#/components/schemas/ManualPage"}}}
        "404": {$ref: "#/components/responses/UnknownPage"}
        default: {$ref: "#/components/responses/NotServed"}
    delete:
      operationId: resolvePage
      summary: Resolve a manual page
      tags: [On-call]
      x-right: page
      parameters:
        - $ref: "#/components/parameters/createdBy"
      responses:
        "200": {description: The page is resolved.}
        "400": {$ref: "#/components/responses/BadQuery"}
        "403":
          description: >-
            The caller has not sent it while signed in, and has neither `send` nor the right to acknowledge it. Or the
            server runs with `--web.read-only`.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        "404": {$ref: "#/components/responses/UnknownPage"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/routes:
    get:
      operationId: getRoutes
      summary: Read the routing tree
      tags: [Configuration]
      x-right: read
      x-feature: routes
      responses:
        "200":
          description: The root route with all others below it.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [generation, route]
                properties:
                  generation: {$ref: "#/components/schemas/Generation"}
                  route: {$ref: "#/components/schemas/Route"}
                  implicitRoutes:
                    description: One for each schedule or person that can be paged, if there are any. Their IDs follow the tree's.
                    type: array
                    items: {$ref: "#/components/schemas/Route"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/routes/test:
    post:
      operationId: testRoutes
      summary: Show how an alert with these labels would be routed
      tags: [Configuration]
      x-right: read
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [labels]
              properties:
                labels: {$ref: "#/components/schemas/Labels"}
                at: {$ref: "#/components/schemas/Time", description: By default now.}
      responses:
        "200":
          description: The routes that are tried, and those that take the alert.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RouteTest"}
        "400": {$ref: "#/components/responses/BadBody"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/shadow:
    get:
      operationId: getShadow
      summary: Show where a server with `--shadow` differs from its peers
      tags: [Notifications]
      x-right: read
      x-feature: shadow
      responses:
        "200":
          description: The result so far.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Shadow"}}
        "404":
          description: The server is not a shadow.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Reason"}}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/silences:
    get:
      operationId: listSilencesWithWarnings
      summary: List silences, and mark those that cannot match any alert
      description: >-
        The server checks the first 1,000 silences that have two matchers for one label, and none with more than
        64 matchers or 4 KiB of values.
      tags: [Silences]
      x-right: read
      parameters:
        - $ref: "#/components/parameters/silenceFilter"
        - $ref: "#/components/parameters/activeSilences"
        - $ref: "#/components/parameters/pendingSilences"
        - $ref: "#/components/parameters/expiredSilences"
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200":
          description: The selected silences.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/CheckedSilence"}}
        "304": {$ref: "#/components/responses/NotModified"}
        "400": {$ref: "#/components/responses/BadQuery"}
        "500": {$ref: "#/components/responses/SilenceFailure"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/silences/preview:
    post:
      operationId: previewSilence
      summary: Show what a silence would match now
      tags: [Silences]
      x-right: read
      x-feature: preview
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [matchers]
              properties:
                matchers: {type: array, minItems: 1, items: {$ref: "#/components/schemas/PostedMatcher"}}
                limit: {type: integer, minimum: 0, maximum: 1000, default: 10}
                severityLabel: {type: string, default: severity}
      responses:
        "200":
          description: The numbers of matching alerts, and the first `limit` of them.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SilencePreview"}
        "400": {$ref: "#/components/responses/BadBody"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "422": {$ref: "#/components/responses/Invalid"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/status:
    get:
      operationId: getServerDetails
      summary: Read the last reload, counts, storage and flags
      tags: [Server]
      x-right: read
      x-feature: status
      responses:
        "200":
          description: The details of this node.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ServerDetails"}
        default: {$ref: "#/components/responses/NotServed"}

  /api/amserver/v1/stream:
    get:
      operationId: openStream
      summary: Receive server-sent events that announce changes
      description: >-
        `alerts` and `silences` follow a change of these, and `notifications` an attempt to notify. `status`
        follows a reload, and a change of the cluster, the storage's health, the failing integrations or the active
        time intervals. A new stream gets all four at once.
      tags: [Server]
      x-right: read
      x-feature: stream
      responses:
        "200":
          description: The stream. It begins with one event of each kind but `heartbeat`.
          content:
            text/event-stream:
              schema: {$ref: "#/components/schemas/StreamEvent"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /calendar/{token}:
    parameters:
      - name: token
        in: path
        required: true
        description: >-
          The end of a calendar's URL, with `.ics`. Its signature takes the place of user and password. The path
          exists only with `--web.ack-key-file`.
        schema: {type: string}
    get:
      operationId: getCalendar
      summary: Read the shifts of the next 90 days as a calendar
      tags: [On-call]
      x-right: read
      security: []
      responses:
        "200": {$ref: "#/components/responses/Calendar"}
        "403": {$ref: "#/components/responses/CalendarRefused"}
        "404": {$ref: "#/components/responses/UnknownTurns"}
        default: {$ref: "#/components/responses/NotServed"}
    head:
      operationId: checkCalendar
      summary: Check whether the URL of a calendar works
      tags: [On-call]
      x-right: read
      security: []
      responses:
        "200": {$ref: "#/components/responses/Calendar"}
        "403": {$ref: "#/components/responses/CalendarRefused"}
        default: {$ref: "#/components/responses/NotServed"}

  /inbound/{token}:
    parameters:
      - name: token
        in: path
        required: true
        description: >-
          The end of an inbound webhook's URL. Its signature takes the place of user and password. The path
          exists only with `--web.ack-key-file`.
        schema: {type: string}
    post:
      operationId: postSignedInbound
      summary: Send a body to an inbound webhook, from a service that cannot set headers
      tags: [Alerts]
      x-right: send
      security: []
      requestBody:
        description: JSON if it begins with `{` or `[`, whatever its content type. Another body is a form.
        required: true
        content:
          application/json: {schema: {}}
      responses:
        "200": {description: All alerts of the body are stored.}
        "400": {$ref: "#/components/responses/InboundRefused"}
        "403":
          description: The signature is wrong.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        "404": {$ref: "#/components/responses/UnknownInbound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}
    put:
      operationId: putSignedInbound
      summary: The same as POST
      tags: [Alerts]
      x-right: send
      security: []
      requestBody:
        description: JSON if it begins with `{` or `[`, whatever its content type. Another body is a form.
        required: true
        content:
          application/json: {schema: {}}
      responses:
        "200": {description: All alerts of the body are stored.}
        "400": {$ref: "#/components/responses/InboundRefused"}
        "403":
          description: The signature is wrong.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
        "404": {$ref: "#/components/responses/UnknownInbound"}
        "503": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/NotServed"}

  /ack/{token}:
    parameters:
      - name: token
        in: path
        required: true
        description: >-
          The end of a notification's link. Its signature takes the place of user and password. The path
          exists only with `--web.ack-key-file`.
        schema: {type: string}
    get:
      operationId: openLink
      summary: Show the alerts of an acknowledgement link, without acknowledging them
      parameters:
        - {name: resolve, in: query, description: Asks whether to resolve the alert with this fingerprint., schema: {type: string}}
      tags: [On-call]
      x-right: silence
      security: []
      responses:
        "200": {$ref: "#/components/responses/Page"}
        "403": {$ref: "#/components/responses/LinkRefused"}
        "410": {$ref: "#/components/responses/LinkExpired"}
        default: {$ref: "#/components/responses/NotServed"}
    head:
      operationId: checkLink
      summary: Check whether a link works
      tags: [On-call]
      x-right: silence
      security: []
      responses:
        "200": {$ref: "#/components/responses/Page"}
        "403": {$ref: "#/components/responses/LinkRefused"}
        "410": {$ref: "#/components/responses/LinkExpired"}
        default: {$ref: "#/components/responses/NotServed"}
    post:
      operationId: acknowledgeByLink
      summary: Acknowledge the alerts of a link
      tags: [On-call]
      x-right: silence
      security: []
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              properties:
                createdBy: {type: string, maxLength: 100, description: By default the receiver's name.}
                duration: {type: string, description: 'At most `24h`. If it is missing or empty: an hour, or until manual pages end.'}
                comment: {type: string, maxLength: 200, description: An extension without one keeps the earlier comment.}
                action: {type: string, enum: [escalate, resolve, resolve-alert], description: What to do instead of acknowledging.}
                fingerprint: {type: string, description: The alert that `resolve-alert` ends. `resolve` ends all.}
                shownAt: {type: string, format: date-time, description: An escalation since then counts as this one.}
      responses:
        "200":
          description: The alerts are acknowledged, or they have ended.
          headers:
            Warning: {$ref: "#/components/headers/Warning"}
          content: {text/html: {}}
        "400": {description: The form is wrong., content: {text/html: {}}}
        "403": {$ref: "#/components/responses/LinkRefused"}
        "409": {description: "The link is out of date, its alerts are unknown, or there is no next step.", content: {text/html: {}}}
        "410": {$ref: "#/components/responses/LinkExpired"}
        "503": {description: The server cannot do this now., content: {text/html: {}, text/plain: {}}}
        default: {$ref: "#/components/responses/NotServed"}

  /ack/{token}/call:
    parameters:
      - name: token
        in: path
        required: true
        description: That of the call's link. The path exists only with `--web.ack-key-file`.
        schema: {type: string}
    post:
      operationId: pressKeyInCall
      summary: Receive the digit that was pressed during a Twilio call
      tags: [On-call]
      x-right: silence
      security: []
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              properties:
                Digits: {type: string, description: "`1` acknowledges, `2` escalates, and anything else asks again."}
      responses:
        "200":
          description: TwiML that says the result, also if nothing was acknowledged.
          content: {application/xml: {}}
        "403": {description: The signature is wrong., content: {application/xml: {}}}
        default: {$ref: "#/components/responses/NotServed"}

  /-/healthy:
    get:
      operationId: getHealth
      summary: Check that the server is running (liveness)
      description: A node with peers and empty storage answers 503 while it is not ready, for at most 15 seconds.
      tags: [Server]
      x-right: read
      responses:
        "200": {$ref: "#/components/responses/OK"}
        default: {$ref: "#/components/responses/NotServed"}
    head:
      operationId: checkHealth
      summary: Check that the server is running, without a response body
      tags: [Server]
      x-right: read
      responses:
        "200": {description: The server runs.}
        default: {$ref: "#/components/responses/NotServed"}

  /-/ready:
    get:
      operationId: getReadiness
      summary: Check that the server has received the cluster's state since startup (readiness)
      description: Until then the answer is 503, although the server takes requests.
      tags: [Server]
      x-right: read
      responses:
        "200": {$ref: "#/components/responses/OK"}
        default: {$ref: "#/components/responses/NotServed"}
    head:
      operationId: checkReadiness
      summary: Check that the server is ready, without a body
      tags: [Server]
      x-right: read
      responses:
        "200": {description: The server runs.}
        default: {$ref: "#/components/responses/NotServed"}

  /-/reload:
    post:
      operationId: reload
      summary: Reload the configuration
      tags: [Configuration]
      x-right: reload
      responses:
        "200": {description: The new configuration is in force.}
        "500": {description: The old configuration stays in force. A caller with `read` is told why., content: {text/plain: {}}}
        default: {$ref: "#/components/responses/NotServed"}

  /metrics:
    get:
      operationId: getMetrics
      summary: Read the metrics
      tags: [Server]
      x-right: read
      responses:
        "200":
          description: The metrics in one of the formats of Prometheus, as `Accept` asks.
          content: {text/plain: {}, application/vnd.google.protobuf: {}}
        default: {$ref: "#/components/responses/NotServed"}

  /sign-in:
    get:
      operationId: signIn
      summary: Sign in to a server that allows anonymous read access
      tags: [Server]
      x-right: read
      responses:
        "302":
          description: The caller is signed in, or there is no access file. A redirect to the web interface.
          headers:
            Location: {required: true, schema: {type: string}}
          content: {text/html: {}}
        "401":
          description: The request has no credentials. A browser asks for them.
          content:
            application/json:
              schema: {type: string}
        default: {$ref: "#/components/responses/NotServed"}

  /:
    get:
      operationId: openInterface
      summary: Open the web interface
      tags: [Pages]
      x-right: read
      responses:
        "200": {$ref: "#/components/responses/Page"}
        default: {$ref: "#/components/responses/NotServed"}

  /ui/{page}:
    get:
      operationId: openPage
      summary: Go to a page of the web interface
      tags: [Pages]
      x-right: read
      parameters:
        - {name: page, in: path, required: true, schema: {type: string}}
      responses:
        "302":
          description: A redirect to `/#/PAGE`.
          headers:
            Location: {required: true, schema: {type: string}}
          content: {text/html: {}}
        default: {$ref: "#/components/responses/NotServed"}

components:
  securitySchemes:
    basic:
      type: http
      scheme: basic
      description: A user of `--web.config.file`, or any name with a token as its password.
    token:
      type: http
      scheme: bearer
      description: A token of `--web.access-file`.

  parameters:
    createdBy:
      name: createdBy
      in: query
      description: The caller's name, for a client without a login. It grants no right.
      schema: {type: string, minLength: 1, maxLength: 100}
    turnsOfReceiver:
      name: receiver
      in: query
      description: Only the shifts of this schedule.
      schema: {type: string}
    turnsOfMember:
      name: member
      in: query
      description: Only the shifts of this participant or stand-in.
      schema: {type: string}
    filter:
      name: filter
      in: query
      description: Matchers such as `severity="critical"`, or selectors in braces. All must match the alert.
      schema: {type: array, items: {type: string}}
    active:
      name: active
      in: query
      description: "`false` leaves out the alerts that are neither silenced nor inhibited."
      schema: {type: boolean, default: true}
    silenced:
      name: silenced
      in: query
      description: "`false` leaves out silenced and acknowledged alerts."
      schema: {type: boolean, default: true}
    inhibited:
      name: inhibited
      in: query
      description: "`false` leaves out inhibited alerts."
      schema: {type: boolean, default: true}
    receiver:
      name: receiver
      in: query
      description: A regular expression that the whole name of one of the alert's receivers must match.
      schema: {type: string}
    receiverMatchers:
      name: receiver_matchers
      in: query
      description: Matchers that the labels of a receiver must match. Its name is the label `name`.
      schema: {type: array, items: {type: string}}
    fingerprint:
      name: fingerprint
      in: query
      description: Selects what concerns this alert.
      schema: {$ref: "#/components/schemas/Fingerprint"}
    silenceFilter:
      name: filter
      in: query
      description: Matchers that the silence must have, with the same name, operator and value.
      schema: {type: array, items: {type: string}}
    activeSilences:
      name: active
      in: query
      description: "`false` leaves out the silences that are in effect."
      schema: {type: boolean, default: true}
    pendingSilences:
      name: pending
      in: query
      description: "`false` leaves out the silences that have not begun."
      schema: {type: boolean, default: true}
    expiredSilences:
      name: expired
      in: query
      description: "`false` leaves out the silences that have ended."
      schema: {type: boolean, default: true}
    ifNoneMatch:
      name: If-None-Match
      in: header
      description: The `ETag` of the last response. Begin with `"none"`.
      schema: {type: string}

  headers:
    ETag:
      description: Only if the request has `If-None-Match`.
      schema: {type: string}
    Warning:
      description: A problem that the body does not mention, as `299 - "TEXT"`.
      schema: {type: string, pattern: '^299 - ".*"$'}

  responses:
    OK:
      description: The server runs.
      content: {text/plain: {schema: {type: string, const: OK}}}
    Page:
      description: A page for people.
      content: {text/html: {}}
    NotModified:
      description: The list is the same as before.
      headers:
        ETag: {$ref: "#/components/headers/ETag"}
    BadQuery:
      description: A parameter is wrong.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    BadBody:
      description: The body cannot be read, or what it asks for is refused, for example by `silence_policy`.
      headers:
        Warning: {$ref: "#/components/headers/Warning"}
      content:
        application/json:
          schema:
            oneOf:
              - $ref: "#/components/schemas/Reason"
              - $ref: "#/components/schemas/Error"
    SilenceForbidden:
      description: >-
        The caller lacks the right `silence`, or has it only for other labels, or the server runs with
        `--web.read-only`.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    Calendar:
      description: An iCalendar file with one event for each shift.
      content:
        text/calendar:
          schema: {type: string}
    CalendarRefused:
      description: The signature is wrong.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    InboundRefused:
      description: Nothing of the body is taken. The text names the setting and the cause.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    UnknownInbound:
      description: No entry of `inbound_webhooks` has this name.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    UnknownTurns:
      description: The configuration has no such schedule or participant.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    UnknownSchedule:
      description: No schedule, and no person who can be paged, has this name.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    UnknownPage:
      description: This node knows no such page, or the caller may not read it. Pages are kept for a day.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}
    LinkRefused:
      description: The signature is wrong, or the server runs with `--web.read-only`.
      content: {text/html: {}}
    LinkExpired:
      description: The link is older than a day.
      content: {text/html: {}}
    NotAcceptable:
      description: "`Accept` does not allow JSON."
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    TooLarge:
      description: The body is larger than 1 MiB.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Reason"}}
        text/plain: {}
    NotJSON:
      description: "`Content-Type` is not `application/json`."
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Invalid:
      description: The body or one of its required fields is missing, or a URL or an ID has the wrong form.
      headers:
        Warning: {$ref: "#/components/headers/Warning"}
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    SilenceFailure:
      description: A silence cannot be changed, or a peer gave it several sets of matchers.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Reason"}}
        text/plain: {}
    Unavailable:
      description: The server cannot do this now, and says why.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Reason"}}
        text/plain: {}
    NotServed:
      description: >-
        The request did not reach its route. 401: credentials are wrong or missing. 403: the caller lacks the
        right, or is a page of another origin. 413: the body is too large. 429: the rate limit is reached.
        500: the web configuration file is invalid. 503: the server is overloaded, or `--web.timeout` has
        passed.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Reason"}}
        text/plain: {}

  # A schema whose name ends in "Members" is only a part of others.
  schemas:
    EscalatedGroup:
      type: object
      required: [labels, receivers, escalatedBy, alreadyNotified]
      properties:
        labels: {$ref: "#/components/schemas/Labels"}
        receivers: {type: array, items: {type: string}}
        escalatedBy: {type: string, description: Empty if no person has brought the step forward.}
        alreadyNotified: {type: boolean, description: Another request or the step's own time came first.}
    Reason: {type: string, minLength: 1, description: Why a request that was understood is refused.}
    Error:
      description: Why a request was not understood.
      type: object
      additionalProperties: false
      required: [code, message]
      properties:
        code: {type: integer, format: int64, description: "The status, or from 600 on the kind of mistake."}
        message: {type: string}

    Time: {type: string, format: date-time}
    Seconds: {type: number, minimum: 0}
    Count: {type: integer, format: int64, minimum: 0}
    Counts: {type: object, additionalProperties: {$ref: "#/components/schemas/Count"}}
    Names: {type: array, items: {type: string}}
    Labels: {type: object, additionalProperties: {type: string}}
    Fingerprint: {type: string, pattern: "^[0-9a-f]{16}$", description: The hash of an alert's labels.}
    SilenceID: {type: string, format: uuid}
    SilenceIDs: {type: array, items: {$ref: "#/components/schemas/SilenceID"}}
    Generation: {type: integer, format: int64, minimum: 0, description: Each reload increases it.}
    RouteID:
      type: integer
      format: int64
      minimum: 0
      description: The place of a route in the configuration. It holds for one generation.
    RouteIDs: {type: array, items: {$ref: "#/components/schemas/RouteID"}}
    Matcher:
      type: object
      additionalProperties: false
      required: [name, value, isRegex, isEqual]
      properties:
        name: {type: string}
        value: {type: string}
        isRegex: {type: boolean}
        isEqual: {type: boolean, description: "`false` negates the matcher."}
    Matchers: {type: array, items: {$ref: "#/components/schemas/Matcher"}}

    # Alerts

    PostedAlert:
      type: object
      required: [labels]
      properties:
        labels: {$ref: "#/components/schemas/Labels"}
        annotations: {$ref: "#/components/schemas/Labels"}
        startsAt: {$ref: "#/components/schemas/Time", description: "By default `endsAt`, or else now."}
        endsAt:
          $ref: "#/components/schemas/Time"
          description: By default after `resolve_timeout`. A time in the past resolves the alert.
        generatorURL: {type: string, description: A link to the source of the alert.}
    AlertMembers:
      type: object
      required: [fingerprint, labels, annotations, startsAt, endsAt, updatedAt, receivers, status]
      properties:
        fingerprint: {$ref: "#/components/schemas/Fingerprint"}
        labels: {$ref: "#/components/schemas/Labels"}
        annotations: {$ref: "#/components/schemas/Labels"}
        startsAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
        updatedAt: {$ref: "#/components/schemas/Time"}
        generatorURL: {type: string, minLength: 1}
        receivers: {type: array, items: {$ref: "#/components/schemas/ReceiverName"}}
        status: {$ref: "#/components/schemas/AlertStatus"}
    AlertStatus:
      type: object
      additionalProperties: false
      required: [state, silencedBy, inhibitedBy, mutedBy]
      properties:
        state: {type: string, enum: [active, suppressed]}
        silencedBy: {$ref: "#/components/schemas/SilenceIDs", description: Also acknowledgements.}
        inhibitedBy: {type: array, maxItems: 1, items: {$ref: "#/components/schemas/Fingerprint"}}
        mutedBy:
          $ref: "#/components/schemas/Names"
          description: Time intervals. Always empty in `GET /api/v2/alerts` and in explanations.
    # Generators take an `allOf` of one reference for another name of it, and drop the fields beside it.
    Alert:
      allOf: [{$ref: "#/components/schemas/AlertMembers"}, {type: object}]
      unevaluatedProperties: false
    RoutedAlert:
      allOf: [{$ref: "#/components/schemas/AlertMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [routes]
      properties:
        routes: {$ref: "#/components/schemas/RouteIDs"}
        unconfirmed: {type: boolean, description: As in an explanation.}
        resolvesAt: {$ref: "#/components/schemas/Time", description: As in an explanation.}
    AlertGroup:
      type: object
      additionalProperties: false
      required: [labels, receiver, routeLabels, alerts]
      properties:
        labels: {$ref: "#/components/schemas/Labels"}
        receiver: {$ref: "#/components/schemas/ReceiverName"}
        routeLabels: {$ref: "#/components/schemas/Labels"}
        alerts: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Alert"}}
    AlertChanges:
      type: object
      additionalProperties: false
      required: [revision, full, generation, removed, alerts]
      properties:
        revision: {type: string, description: Pass it as `since` next time.}
        full: {type: boolean, description: Whether `alerts` has all alerts and not only the changed ones.}
        generation: {$ref: "#/components/schemas/Generation"}
        removed: {type: array, items: {$ref: "#/components/schemas/Fingerprint"}}
        alerts: {type: array, items: {$ref: "#/components/schemas/RoutedAlert"}}
    AlertCounts:
      description: Each alert counts for the first that applies of silenced, inhibited, muted and active.
      type: object
      additionalProperties: false
      required: [silenced, inhibited, muted, active]
      properties:
        silenced: {$ref: "#/components/schemas/Count"}
        inhibited: {$ref: "#/components/schemas/Count"}
        muted: {$ref: "#/components/schemas/Count"}
        active: {$ref: "#/components/schemas/Count"}

    # Silences

    PostedMatcher:
      type: object
      required: [name, value, isRegex]
      properties:
        name: {type: string}
        value: {type: string}
        isRegex: {type: boolean}
        isEqual: {type: boolean, default: true}
    PostedSilence:
      type: object
      required: [matchers, startsAt, endsAt, createdBy, comment]
      properties:
        id: {type: string, description: The silence to change.}
        matchers: {type: array, minItems: 1, items: {$ref: "#/components/schemas/PostedMatcher"}}
        startsAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
        createdBy: {type: string, description: The user of `--web.user-header` replaces it.}
        comment: {type: string}
        annotations:
          $ref: "#/components/schemas/Labels"
          description: >-
            `amserver_ack: "true"` makes an acknowledgement; `docs/reference/on-call-rules.md` has the other
            annotations that begin with `amserver_`. A change without this field keeps those.
    SilenceMembers:
      type: object
      required: [id, status, matchers, startsAt, endsAt, updatedAt, createdBy, comment]
      properties:
        id: {$ref: "#/components/schemas/SilenceID"}
        status: {$ref: "#/components/schemas/SilenceStatus"}
        matchers: {$ref: "#/components/schemas/Matchers"}
        startsAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
        updatedAt: {$ref: "#/components/schemas/Time"}
        createdBy: {type: string}
        comment: {type: string}
        annotations: {$ref: "#/components/schemas/Labels", minProperties: 1}
    SilenceStatus:
      type: object
      additionalProperties: false
      required: [state]
      properties:
        state: {type: string, enum: [active, pending, expired]}
    Silence:
      allOf: [{$ref: "#/components/schemas/SilenceMembers"}, {type: object}]
      unevaluatedProperties: false
      properties:
        ignored: {type: string, description: "Why an override has no effect. Only in a list with `AMServer-Overrides`."}
    CheckedSilence:
      allOf: [{$ref: "#/components/schemas/SilenceMembers"}, {type: object}]
      unevaluatedProperties: false
      properties:
        warning: {type: string, description: Only if no alert can ever match.}
        ignored: {type: string, description: Why an override has no effect.}
    SilencePreview:
      type: object
      additionalProperties: false
      required: [count, total, byState, byReceiver, bySeverity, commonLabels, differingLabels, sameAs, alerts]
      properties:
        count: {$ref: "#/components/schemas/Count", description: The matching alerts.}
        total: {$ref: "#/components/schemas/Count", description: All alerts.}
        byState: {$ref: "#/components/schemas/AlertCounts"}
        byReceiver: {$ref: "#/components/schemas/Counts"}
        bySeverity: {$ref: "#/components/schemas/Counts", description: The empty name stands for none.}
        commonLabels: {$ref: "#/components/schemas/Labels"}
        differingLabels: {$ref: "#/components/schemas/Counts", description: The values of each other label.}
        sameAs:
          $ref: "#/components/schemas/SilenceIDs"
          description: Active and pending silences with the same matchers.
        warning: {type: string, description: Only if no alert can ever match.}
        alerts: {type: array, items: {$ref: "#/components/schemas/RoutedAlert"}}

    # Notifications

    Explanation:
      type: object
      additionalProperties: false
      required: [alert, groups]
      properties:
        alert: {$ref: "#/components/schemas/Alert"}
        acknowledgedBy: {type: string}
        resolvable: {type: boolean, description: Present if a person can resolve the alert.}
        unconfirmed:
          type: boolean
          description: Present if the alert has expired, and the server waits for its sender to repeat or resolve it.
        resolvesAt:
          $ref: "#/components/schemas/Time"
          description: When an unconfirmed alert resolves unless it is sent again.
        groups: {type: array, items: {$ref: "#/components/schemas/ExplainedGroup"}}
    GroupMembers:
      type: object
      required: [key, labels, receiver, alerts, mutedBy, integrations]
      properties:
        key: {type: string}
        labels: {$ref: "#/components/schemas/Labels"}
        receiver: {type: string}
        alerts: {$ref: "#/components/schemas/Count"}
        dueAt: {$ref: "#/components/schemas/Time", description: The next flush. Missing during one.}
        mutedBy: {$ref: "#/components/schemas/Names", description: The time intervals that mute it now.}
        onCall: {type: string, description: The participant who is on call for the receiver.}
        escalation: {$ref: "#/components/schemas/Escalation"}
        forecast:
          description: The next page of each integration, if the alerts go on firing and nobody acts. Missing if there is none.
          type: array
          items: {$ref: "#/components/schemas/ComingPage"}
        integrations: {type: array, items: {$ref: "#/components/schemas/IntegrationState"}}
    ComingPage:
      type: object
      additionalProperties: false
      required: [receiver, integration, at, reason]
      properties:
        receiver: {type: string, description: As the route or the step names it.}
        member: {type: string, description: Who is on call for the receiver then.}
        integration: {type: string, description: "Such as `webhook[1]`."}
        medium: {$ref: "#/components/schemas/Medium"}
        at: {$ref: "#/components/schemas/Time"}
        reason: {type: string, description: "Such as `repeat interval elapsed`."}
        if: {$ref: "#/components/schemas/EscalationCondition"}
        delayed: {type: boolean, description: "Present if the integration has `after`."}
        retry: {type: boolean, description: Present if the integration's last attempt has failed.}
        queued: {type: boolean, description: "Present while a notification waits for the integration's `pause`."}
        forOtherAlerts: {type: boolean, description: Present if it does not page for the alert that was asked for.}
    ExplainedGroup:
      allOf: [{$ref: "#/components/schemas/GroupMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [state]
      properties:
        state:
          type: string
          enum: [unprocessed, active, suppressed]
          description: That of the alert at the group's last flush.
    WaitingGroup:
      allOf: [{$ref: "#/components/schemas/GroupMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [route, waiting]
      properties:
        route: {$ref: "#/components/schemas/RouteID"}
        mutedUntil: {$ref: "#/components/schemas/Time", description: Only if that is within a year.}
        waiting:
          type: string
          enum:
            - group_wait
            - group_interval
            - time_interval
            - suppressed
            - start_delay
            - cluster_settling
            - cluster_position
            - retry
            - sending
            - pause
    IntegrationState:
      type: object
      additionalProperties: false
      required: [name, index]
      properties:
        name: {type: string, description: "Its kind, such as `webhook`."}
        index: {type: integer, format: int64, minimum: 0}
        receiver: {type: string, description: Only that of a participant or of an escalation step.}
        told:
          description: The last successful notification.
          type: object
          additionalProperties: false
          required: [at, firing, resolved]
          properties:
            at: {$ref: "#/components/schemas/Time"}
            firing: {$ref: "#/components/schemas/Count"}
            resolved: {$ref: "#/components/schemas/Count"}
            reason:
              type: string
              description: Outside on-call, it is missing if a peer sent it or the server has restarted since.
            listsAlert:
              type: boolean
              description: >-
                Whether the notification log lists the alert as firing, even if the alert has a later `startsAt` by now.
                False if it has fired again and may be owed a new page. Only in explanations and with `fingerprint`.
        repeatAt:
          $ref: "#/components/schemas/Time"
          description: When it is repeated if nothing changes. Not in explanations.
        failed:
          description: The last attempt, if it failed.
          type: object
          additionalProperties: false
          required: [at, error]
          properties:
            at: {$ref: "#/components/schemas/Time"}
            error: {type: string}
            since: {$ref: "#/components/schemas/Time", description: The first failure in a row.}
        place:
          description: Only while a notification waits for the `pause` of the integration.
          type: object
          additionalProperties: false
          required: [position, since]
          properties:
            position: {type: integer, format: int64, minimum: 1, description: Its position in the queue.}
            since: {$ref: "#/components/schemas/Time"}
    FailingIntegration:
      type: object
      additionalProperties: false
      required: [receiver, name, index, since, at, error, groups]
      properties:
        receiver: {type: string}
        name: {type: string, description: "Its kind, such as `webhook`."}
        index: {type: integer, format: int64, minimum: 0}
        since: {$ref: "#/components/schemas/Time", description: The first failure in a row.}
        at: {$ref: "#/components/schemas/Time"}
        error: {type: string}
        groups: {$ref: "#/components/schemas/Count", description: The groups for which it has failed. A group stops counting after a peer has delivered.}
        deliveredByPeer:
          type: boolean
          description: >-
            Three times in a row, a peer has delivered a notification that failed on this node. The integration is then
            listed until it works on this node, or for an hour after its last failure.

    # On-call

    EscalationCondition: {type: string, enum: [unacknowledged, failed]}
    EscalationStep:
      type: object
      additionalProperties: false
      required: [receiver, after, if]
      properties:
        receiver: {type: string}
        after: {$ref: "#/components/schemas/Seconds"}
        if: {$ref: "#/components/schemas/EscalationCondition"}
    EscalationChains:
      type: object
      additionalProperties: false
      required: [generation, routes, receivers]
      properties:
        generation: {$ref: "#/components/schemas/Generation"}
        routes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, matchers, receiver, repeatInterval, steps]
            properties:
              id: {$ref: "#/components/schemas/RouteID"}
              matchers: {$ref: "#/components/schemas/Matchers", description: With those of the routes above it.}
              receiver: {type: string}
              repeatInterval: {$ref: "#/components/schemas/Seconds"}
              steps: {type: array, items: {$ref: "#/components/schemas/EscalationStep"}}
        receivers:
          description: The receivers of these routes and steps, and the participants of the on-call ones.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, integrations]
            properties:
              name: {type: string}
              members: {$ref: "#/components/schemas/Names", description: Only of a schedule.}
              announce: {$ref: "#/components/schemas/Names", description: Only of a schedule.}
              integrations:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [name, index, after, notifyHandover]
                  properties:
                    name: {type: string, description: "Its kind, such as `webhook`."}
                    index: {type: integer, format: int64, minimum: 0}
                    after:
                      $ref: "#/components/schemas/Seconds"
                      description: Counted from the first notification, or from the step of its receiver.
                    medium: {$ref: "#/components/schemas/Medium"}
                    notifyHandover: {type: boolean}
                    ackButton: {type: boolean, description: "Left out unless it has `ack_button`."}
    Medium: {type: string, description: "`call` or `text message`. Left out for other integrations."}
    Escalation:
      description: An escalation that is running.
      type: object
      additionalProperties: false
      required: [since, next]
      properties:
        since: {$ref: "#/components/schemas/Time"}
        taken:
          $ref: "#/components/schemas/Names"
          description: The receivers of the steps that have been taken, or who is on call for them. Missing if there is none.
        next:
          description: The steps and the integrations with `after` to come.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [receiver, at, if]
            properties:
              receiver: {type: string}
              member: {type: string, description: Who is on call for the receiver then.}
              integration: {type: string, description: "Only for an integration with `after`, such as `webhook[1]`."}
              medium: {$ref: "#/components/schemas/Medium"}
              at: {$ref: "#/components/schemas/Time"}
              if: {$ref: "#/components/schemas/EscalationCondition"}
    Shadow:
      type: object
      additionalProperties: false
      required:
        [since, same, pending, differences, counts, peers, peerAddresses, comparedSeconds, hasAlerts, receivers,
         causes, apart]
      properties:
        since: {$ref: "#/components/schemas/Time", description: The first start as a shadow.}
        comparedSeconds: {type: integer, format: int64, description: The time in which it had peers and was past its warm-up.}
        hasAlerts: {type: boolean, description: Whether an alert has ever reached it.}
        same: {type: integer, format: int64, description: The shadow's notifications that the peers have sent too.}
        pending: {type: integer, format: int64, description: The notifications that wait for the other side.}
        receivers:
          description: The judged notifications of each receiver. Those beyond 5,000 share the empty name.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, theirs, ours, excused]
            properties:
              name: {type: string}
              theirs: {type: integer, format: int64}
              ours: {type: integer, format: int64}
              excused: {type: integer, format: int64, description: Those of either side without a partner that are no difference.}
        causes:
          description: The causes of all differences, the most serious first.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, heading, count, apart]
            properties:
              name: {type: string}
              heading: {type: string, description: The cause in words.}
              count: {type: integer, format: int64}
              apart: {type: boolean, description: "Whether they are to be expected, and do not count."}
        differences:
          description: The latest 250 of each kind that count, the oldest first.
          type: array
          items: {$ref: "#/components/schemas/ShadowDifference"}
        apart:
          description: The latest 250 that do not count, the oldest first.
          type: array
          items: {$ref: "#/components/schemas/ShadowDifference"}
        counts:
          description: The number of all differences that count, by kind.
          type: object
          additionalProperties: {type: integer, format: int64}
        peers: {$ref: "#/components/schemas/Names", description: The nodes that it reaches now.}
        warmUpEndsAt: {$ref: "#/components/schemas/Time", description: Absent while it reaches no peer.}
        peerAddresses: {$ref: "#/components/schemas/Names", description: The addresses of `peers`.}
    ShadowDifference:
      type: object
      additionalProperties: false
      required: [kind, cause, time, receiver, integration, groupKey, reason]
      properties:
        kind: {type: string, enum: [only-theirs, only-ours, other-alerts, would-fail]}
        cause: {type: string, description: The name of one of `causes`.}
        mutedBy: {type: string, enum: [interval, inhibition, silence], description: What has muted the alert in the shadow.}
        time: {$ref: "#/components/schemas/Time"}
        receiver: {type: string}
        integration: {type: string, description: "Such as `slack[0]`."}
        groupKey: {type: string}
        reason: {type: string, description: What the shadow decided.}
        alert: {type: string, description: "The labels of an alert that differs, if the shadow has it."}
        fingerprint: {type: string, description: That of `alert`.}
    Heartbeat:
      description: While it is missing, the alert `{alertname="HeartbeatMissing", heartbeat=NAME}` fires.
      type: object
      additionalProperties: false
      required: [name, lastSeen, deadline, missing]
      properties:
        name: {type: string}
        lastSeen: {type: [string, "null"], format: date-time, description: "`null` before the first beat."}
        deadline: {$ref: "#/components/schemas/Time"}
        missing: {type: boolean, description: Whether the deadline has passed.}
    OnCall:
      type: object
      additionalProperties: false
      required: [receiver, shifts, members]
      properties:
        receiver: {type: string}
        members:
          description: Its participants who may take over a shift, in the order of the file.
          type: array
          items: {type: string}
        conflicts: {$ref: "#/components/schemas/AbsenceConflicts"}
        standIns:
          description: Only for a caller whose right `silence` is confined, to whom they may give its shifts.
          type: array
          items: {type: string}
        shifts:
          description: A time is `null` if it is more than 90 days from the range, or 15 days in the past.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [member, startsAt, endsAt]
            properties:
              member: {type: string}
              startsAt: {type: [string, "null"], format: date-time}
              endsAt: {type: [string, "null"], format: date-time}
              unknown: {type: boolean, enum: [true], description: "The time is past and has no record, and `member` is empty."}
              override: {$ref: "#/components/schemas/TurnOverride"}
    OwnShifts:
      type: object
      additionalProperties: false
      required: [user, member, shifts]
      properties:
        user: {type: string, description: "The name of the user or the token, or else `createdBy`."}
        member: {type: string, description: The caller's receiver; empty if they have none.}
        shifts:
          description: By their start.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [receiver, current]
            properties:
              receiver: {type: string, description: The schedule.}
              startsAt: {$ref: "#/components/schemas/Time", description: Missing if it is more than 90 days ago.}
              endsAt: {$ref: "#/components/schemas/Time", description: Missing if no handover is in sight.}
              current: {type: boolean}
        calendarURL: {type: string, description: "Only with `--web.ack-key-file`."}
        conflicts: {$ref: "#/components/schemas/AbsenceConflicts"}
    AbsenceConflicts:
      description: >-
        When people are on call during their own absence, within 90 days from `start` or from now, whichever is
        later. Missing if there is no such time.
      type: array
      items:
        $ref: "#/components/schemas/SwappedShift"
        required: [absenceID]
        properties:
          absenceID: {type: string, description: The override that says that the person is away.}
    SwappedShift:
      type: object
      required: [receiver, member, startsAt, endsAt]
      properties:
        receiver: {type: string, description: The schedule.}
        member: {type: string}
        startsAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
    PageOutlookMembers:
      type: object
      required: [receiver, labels, forecast, obstacles, onlyThisNode]
      properties:
        receiver: {type: string, description: The schedule or person.}
        notOnCall: {type: boolean, description: Only for a person who has no shift now.}
        labels: {$ref: "#/components/schemas/Labels"}
        forecast:
          description: The next page of each integration, if nobody acts, until the page times out.
          type: array
          items: {$ref: "#/components/schemas/ComingPage"}
        obstacles:
          description: What mutes the page.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [type]
            properties:
              type: {type: string, enum: [silence, inhibition, timeInterval]}
              cause:
                type: string
                description: >-
                  The names of the time intervals. With the right `read` also the author of the silence, or the name
                  of the inhibiting alert.
              silenceID: {$ref: "#/components/schemas/SilenceID"}
              until: {$ref: "#/components/schemas/Time"}
              outlastsPage: {type: boolean, description: Only if the page times out before the obstacle ends.}
        onlyThisNode: {type: boolean, description: The node is in a cluster but shares alerts with no other node.}
    PagePreview:
      allOf: [{$ref: "#/components/schemas/PageOutlookMembers"}, {type: object}]
      unevaluatedProperties: false
    ManualPage:
      allOf: [{$ref: "#/components/schemas/PageOutlookMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [id, fingerprint, summary, startsAt, endsAt, state, deliveries, resolvable]
      properties:
        id: {type: string, description: "The value of its label `__amserver_page__`."}
        fingerprint: {$ref: "#/components/schemas/Fingerprint"}
        summary: {type: string}
        link: {type: string}
        startsAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
        state: {type: string, enum: [pending, failing, delivered, acknowledged, resolved]}
        deliveries:
          description: >-
            For each integration, the last notification that listed the page, or the last attempt if that has failed on
            this node. Empty once the page is resolved.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [receiver, integration, at, delivered]
            properties:
              receiver: {type: string}
              integration: {type: string, description: "Such as `webhook[1]`."}
              medium: {$ref: "#/components/schemas/Medium"}
              at: {$ref: "#/components/schemas/Time"}
              delivered: {type: boolean}
              error: {type: string, description: "Only with the right `read`."}
        acknowledgedBy: {type: string}
        acknowledgementComment: {type: string, description: Only if the author of the acknowledgement wrote one.}
        resolvedBy: {type: string}
        resolvable: {type: boolean, description: Whether the caller may resolve it.}
    TurnOverride:
      description: The silence that gives the shift to this participant. Missing where the file decides.
      type: object
      additionalProperties: false
      required: [id, replaces, createdBy, comment]
      properties:
        id: {type: string}
        replaces: {type: string, description: The participant whom the file names.}
        createdBy: {type: string}
        comment: {type: string}

    # History

    HistoryPage:
      type: object
      additionalProperties: false
      required: [records]
      properties:
        records: {type: array, items: {$ref: "#/components/schemas/HistoryRecord"}}
        cursor: {type: string, description: Only if more records may follow.}
        warning: {type: string, description: The times of which records may be missing because of damage.}
    ExportError:
      type: object
      additionalProperties: false
      required: [error]
      properties:
        error: {type: string}
    HistoryRecord:
      oneOf:
        - $ref: "#/components/schemas/NotificationRecord"
        - $ref: "#/components/schemas/AlertRecord"
        - $ref: "#/components/schemas/SilenceRecord"
        - $ref: "#/components/schemas/ConfigRecord"
        - $ref: "#/components/schemas/MemberRecord"
        - $ref: "#/components/schemas/MuteRecord"
        - $ref: "#/components/schemas/TurnRecord"
    RecordMembers:
      type: object
      required: [time, kind]
      properties:
        time: {$ref: "#/components/schemas/Time"}
        node: {type: string, description: The name of this node in its cluster.}
    NotificationRecord:
      allOf: [{$ref: "#/components/schemas/RecordMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [receiver, integration, groupKey, groupLabels, outcome, firing, resolved, alerts]
      if: {required: [byPeer]}
      then: {not: {required: [reason, attempt, seconds]}}
      else: {required: [reason, attempt, seconds]}
      properties:
        kind: {type: string, const: notification}
        byPeer: {type: boolean, enum: [true], description: Another node has sent it.}
        receiver: {type: string}
        integration: {type: string, description: "Such as `webhook[0]`."}
        medium: {$ref: "#/components/schemas/Medium"}
        groupKey: {type: string}
        groupLabels: {$ref: "#/components/schemas/Labels"}
        outcome: {type: string, enum: [delivered, failed]}
        error: {type: string}
        unreached: {type: string, description: Whom a delivered notification did not reach.}
        reason: {type: string}
        attempt: {type: integer, format: int64, minimum: 1}
        seconds: {$ref: "#/components/schemas/Seconds"}
        firing: {$ref: "#/components/schemas/Count"}
        resolved: {$ref: "#/components/schemas/Count"}
        alerts:
          type: array
          items:
            allOf: [{$ref: "#/components/schemas/RecordedAlertMembers"}, {type: object}]
            unevaluatedProperties: false
        truncatedAlerts: {type: integer, format: int64, minimum: 1, description: The alerts that are not listed.}
    RecordedAlertMembers:
      type: object
      required: [fingerprint, labels, status]
      properties:
        fingerprint: {$ref: "#/components/schemas/Fingerprint"}
        labels: {$ref: "#/components/schemas/Labels"}
        status: {type: string, enum: [firing, resolved]}
    AlertRecord:
      allOf:
        - $ref: "#/components/schemas/RecordMembers"
        - $ref: "#/components/schemas/RecordedAlertMembers"
      unevaluatedProperties: false
      required: [startsAt]
      properties:
        kind: {type: string, const: alert}
        annotations:
          $ref: "#/components/schemas/Labels"
          description: Its summary, description and run book.
        startsAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
    SilenceRecord:
      allOf: [{$ref: "#/components/schemas/RecordMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [action, id, matchers, startsAt, endsAt, createdBy, comment, annotations]
      properties:
        kind: {type: string, const: silence}
        action: {type: string, enum: [created, updated, expired]}
        byPeer: {type: boolean, enum: [true], description: The change came from another node.}
        byServer: {type: boolean, enum: [true], description: The server has made the change by itself.}
        changedBy: {type: string, description: "The user or `token:NAME` who has made the change."}
        id: {$ref: "#/components/schemas/SilenceID"}
        matchers: {$ref: "#/components/schemas/Matchers"}
        startsAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time"}
        createdBy: {type: string}
        comment: {type: string}
        annotations: {$ref: "#/components/schemas/Labels"}
    ConfigRecord:
      allOf: [{$ref: "#/components/schemas/RecordMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [action]
      properties:
        kind: {type: string, const: config}
        action: {type: string, enum: [loaded, reloaded, failed]}
        changedBy: {type: string, description: "The user or `token:NAME` who has asked for the reload."}
    MemberRecord:
      allOf: [{$ref: "#/components/schemas/RecordMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [action, name, address]
      properties:
        kind: {type: string, const: member}
        action: {type: string, enum: [joined, left]}
        name: {type: string}
        address: {type: string}
    MuteRecord:
      allOf: [{$ref: "#/components/schemas/RecordMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [action, fingerprint, labels, receiver]
      properties:
        kind: {type: string, const: mute}
        action: {type: string, enum: [muted, unmuted]}
        fingerprint: {$ref: "#/components/schemas/Fingerprint"}
        labels: {$ref: "#/components/schemas/Labels"}
        receiver: {type: string, description: That of the alert's route.}
        silence:
          type: object
          additionalProperties: false
          required: [id, createdBy, comment]
          properties:
            id: {type: string}
            createdBy: {type: string}
            comment: {type: string}
        inhibitedBy:
          type: object
          additionalProperties: false
          required: [fingerprint, labels]
          properties:
            fingerprint: {$ref: "#/components/schemas/Fingerprint"}
            labels: {$ref: "#/components/schemas/Labels"}
            rule: {type: string, description: The name of the inhibition rule.}
        timeIntervals: {$ref: "#/components/schemas/Names"}
    TurnRecord:
      allOf: [{$ref: "#/components/schemas/RecordMembers"}, {type: object}]
      unevaluatedProperties: false
      required: [receiver, member]
      properties:
        kind: {type: string, const: turn}
        receiver: {type: string}
        member: {type: string}
        override: {$ref: "#/components/schemas/TurnOverride"}

    # Configuration

    ReceiverName:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string}
    Receiver:
      type: object
      additionalProperties: false
      required: [name, labels]
      properties:
        name: {type: string}
        labels: {$ref: "#/components/schemas/Labels"}
    Route:
      type: object
      additionalProperties: false
      required:
        - id
        - matchers
        - receiver
        - integrations
        - continue
        - groupBy
        - groupWait
        - groupInterval
        - repeatInterval
        - inherited
        - muteTimeIntervals
        - activeTimeIntervals
        - mutedBy
        - alerts
        - groups
        - routes
      properties:
        id: {$ref: "#/components/schemas/RouteID"}
        matchers: {$ref: "#/components/schemas/Matchers"}
        receiver: {type: string}
        integrations: {$ref: "#/components/schemas/Names"}
        recipients:
          $ref: "#/components/schemas/Names"
          description: With escalation steps or a schedule, all whom the route may notify.
        continue: {type: boolean}
        groupBy: {$ref: "#/components/schemas/Names", description: "`...` stands for all labels."}
        groupWait: {$ref: "#/components/schemas/Seconds"}
        groupInterval: {$ref: "#/components/schemas/Seconds"}
        repeatInterval: {$ref: "#/components/schemas/Seconds"}
        escalate: {type: array, items: {$ref: "#/components/schemas/EscalationStep"}}
        inherited:
          description: The settings that equal those of the parent.
          type: array
          items: {type: string, enum: [receiver, groupBy, groupWait, groupInterval, repeatInterval]}
        muteTimeIntervals: {$ref: "#/components/schemas/Names"}
        activeTimeIntervals: {$ref: "#/components/schemas/Names"}
        mutedBy: {$ref: "#/components/schemas/Names"}
        mutedUntil: {$ref: "#/components/schemas/Time"}
        alerts: {$ref: "#/components/schemas/Count", description: Without those of child routes.}
        groups: {$ref: "#/components/schemas/Count", description: Without those of child routes.}
        routes: {type: array, items: {$ref: "#/components/schemas/Route"}}
    RouteTest:
      type: object
      additionalProperties: false
      required: [generation, at, steps, matches, silencedBy]
      properties:
        generation: {$ref: "#/components/schemas/Generation"}
        at: {$ref: "#/components/schemas/Time"}
        steps:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [route, result]
            properties:
              route: {$ref: "#/components/schemas/RouteID"}
              result: {type: string, enum: [taken, passed, failed], description: "`passed`: on to a child."}
              matcher: {$ref: "#/components/schemas/Matcher", description: The one that has failed.}
        matches:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [route, receiver, groupKey, groupLabels, mutedBy]
            properties:
              route: {$ref: "#/components/schemas/RouteID"}
              receiver: {type: string}
              groupKey: {type: string}
              groupLabels: {$ref: "#/components/schemas/Labels"}
              mutedBy: {$ref: "#/components/schemas/Names"}
              mutedUntil: {$ref: "#/components/schemas/Time"}
        silencedBy: {$ref: "#/components/schemas/SilenceIDs"}
    Inhibition:
      type: object
      additionalProperties: false
      required: [index, name, sourceMatchers, targetMatchers, equal, sourceCount, targetCount, inhibited]
      properties:
        index: {type: integer, format: int64, minimum: 0}
        name: {type: string}
        sourceMatchers: {$ref: "#/components/schemas/Matchers"}
        targetMatchers: {$ref: "#/components/schemas/Matchers"}
        equal: {$ref: "#/components/schemas/Names"}
        sourceCount: {$ref: "#/components/schemas/Count"}
        targetCount: {$ref: "#/components/schemas/Count"}
        inhibited:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [source, target]
            properties:
              source: {$ref: "#/components/schemas/Fingerprint"}
              target: {$ref: "#/components/schemas/Fingerprint"}
    TimeInterval:
      type: object
      additionalProperties: false
      required: [name, active, location, mutes, activates, definition, calendar]
      properties:
        name: {type: string}
        active: {type: boolean}
        nextChange: {$ref: "#/components/schemas/Time", description: Only if there is one within a year.}
        location: {type: string}
        mutes: {$ref: "#/components/schemas/RouteIDs"}
        activates: {$ref: "#/components/schemas/RouteIDs"}
        definition:
          type: array
          items:
            type: object
            additionalProperties: false
            properties:
              times: {$ref: "#/components/schemas/Names"}
              weekdays: {$ref: "#/components/schemas/Names"}
              daysOfMonth: {$ref: "#/components/schemas/Names"}
              months: {$ref: "#/components/schemas/Names"}
              years: {$ref: "#/components/schemas/Names"}
              location: {type: string}
        calendar:
          description: The periods in which it is active.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [startsAt, endsAt]
            properties:
              startsAt: {$ref: "#/components/schemas/Time"}
              endsAt: {$ref: "#/components/schemas/Time"}

    # Server

    Status:
      type: object
      additionalProperties: false
      required: [cluster, config, uptime, versionInfo]
      properties:
        cluster:
          type: object
          additionalProperties: false
          required: [status, peers]
          properties:
            status: {type: string, enum: [ready, settling, disabled]}
            name: {type: string, description: That of this node. Missing without a cluster.}
            peers:
              description: All nodes, this one included.
              type: array
              items:
                type: object
                additionalProperties: false
                required: [name, address]
                properties:
                  name: {type: string}
                  address: {type: string}
        config:
          type: object
          additionalProperties: false
          required: [original]
          properties:
            original: {type: string, description: The configuration with all defaults and without secrets.}
        journal:
          description: Only while the storage cannot be written.
          type: object
          additionalProperties: false
          required: [failure]
          properties:
            failure: {type: string}
        uptime: {$ref: "#/components/schemas/Time", description: When the server started.}
        versionInfo:
          type: object
          additionalProperties: false
          required: [version, revision, branch, buildUser, buildDate, goVersion]
          properties:
            version: {type: string, description: That of the Alertmanager whose behaviour the server has.}
            revision: {type: string}
            branch: {type: string}
            buildUser: {type: string}
            buildDate: {type: string}
            goVersion: {type: string, description: The version of Swift.}
        warnings:
          description: Problems of the cluster or the storage that need attention.
          type: array
          minItems: 1
          items: {type: string}
    Bootstrap:
      type: object
      additionalProperties: false
      required: [version, now, features, readOnly, can, limits, defaults]
      properties:
        version: {type: string, description: AMServer's own.}
        now: {$ref: "#/components/schemas/Time"}
        features: {$ref: "#/components/schemas/Names", description: Values of `x-feature`.}
        readOnly: {type: boolean}
        configLoadedAt: {$ref: "#/components/schemas/Time"}
        user: {type: string, description: The user who becomes the author of this caller's silences.}
        anonymous: {type: boolean, description: Only for a caller without credentials under an access file.}
        can:
          description: The caller's rights, without those that `--web.read-only` refuses.
          type: array
          items: {type: string, enum: [override, page, read, reload, send, silence], description: "`override` is the right `bypass-policy`."}
        health:
          type: object
          additionalProperties: false
          required: [failedPeers, clusterWarnings]
          properties:
            failedPeers: {$ref: "#/components/schemas/Count", description: The addresses of former peers that are still tried.}
            lostPeers:
              description: Peers that vanished without leaving and were not replaced, and configured addresses that have never answered.
              type: array
              items:
                type: object
                additionalProperties: false
                required: [address, since]
                properties:
                  address: {type: string}
                  since: {$ref: "#/components/schemas/Time"}
            clusterWarnings: {type: array, items: {type: string}}
            storageFailure: {type: string, description: Why the journal cannot write.}
        confinedTo:
          description: Those of the caller's rights that hold only for some labels.
          type: object
          additionalProperties: false
          properties:
            silence: {$ref: "#/components/schemas/Scopes"}
            override: {$ref: "#/components/schemas/Scopes"}
        answerablePages:
          description: >-
            The manual pages that a confined caller may also acknowledge, escalate and resolve. An acknowledgement must
            pin all three labels.
          $ref: "#/components/schemas/Scopes"
        silencePolicy:
          description: The keys that `silence_policy` sets.
          type: object
          additionalProperties: false
          properties:
            maxDuration: {type: number}
            commentPattern: {type: string, description: In the syntax of RE2; it may match anywhere.}
            requireOneOf: {$ref: "#/components/schemas/Names"}
            maxAlerts: {$ref: "#/components/schemas/Count"}
        limits:
          description: 0 stands for no limit.
          type: object
          additionalProperties: false
          required: [maxSilences, maxSilenceSizeBytes]
          properties:
            maxSilences: {$ref: "#/components/schemas/Count"}
            maxSilenceSizeBytes: {$ref: "#/components/schemas/Count"}
        defaults:
          type: object
          description: The file of `--web.ui-defaults`, with keys in camel case and durations in seconds.
    Scopes:
      description: A silence must pin each label of one entry's matchers, to values that they accept.
      type: array
      minItems: 1
      items:
        type: object
        additionalProperties: false
        required: [matchers]
        properties:
          matchers: {$ref: "#/components/schemas/Matchers"}
    ServerDetails:
      type: object
      additionalProperties: false
      required: [version, now, startedAt, alertsReceived, reload, counts, storage, flags]
      properties:
        version: {type: string, description: AMServer's own.}
        now: {$ref: "#/components/schemas/Time"}
        startedAt: {$ref: "#/components/schemas/Time"}
        alertsReceived: {type: integer, format: int64, description: "How many alerts this node has received since its start, with repeats."}
        failedPeers:
          $ref: "#/components/schemas/Count"
          description: In a cluster, the addresses of peers that left or failed and are tried again.
        reload:
          description: The last attempt, and the configuration that is in force.
          type: object
          additionalProperties: false
          required: [at, success, loadedAt, generation]
          properties:
            at: {$ref: "#/components/schemas/Time"}
            success: {type: boolean}
            error: {type: string}
            loadedAt: {$ref: "#/components/schemas/Time"}
            generation: {$ref: "#/components/schemas/Generation"}
        counts:
          type: object
          additionalProperties: false
          required: [alerts, groups, silences, receivers, routes]
          properties:
            alerts: {$ref: "#/components/schemas/AlertCounts"}
            groups: {$ref: "#/components/schemas/Count"}
            silences:
              type: object
              additionalProperties: false
              required: [active, pending, expired]
              properties:
                active: {$ref: "#/components/schemas/Count"}
                pending: {$ref: "#/components/schemas/Count"}
                expired: {$ref: "#/components/schemas/Count"}
            receivers: {$ref: "#/components/schemas/Count"}
            routes: {$ref: "#/components/schemas/Count"}
        storage:
          type: object
          additionalProperties: false
          required: [path, sizeBytes, retention]
          properties:
            path: {type: string}
            sizeBytes: {$ref: "#/components/schemas/Count"}
            retention: {$ref: "#/components/schemas/Seconds"}
            failure: {type: string, description: Only while it cannot be written.}
        history:
          description: Only while the history is on.
          type: object
          additionalProperties: false
          required: [sizeBytes, retention, oldest]
          properties:
            sizeBytes: {$ref: "#/components/schemas/Count"}
            retention: {$ref: "#/components/schemas/Seconds"}
            oldest:
              description: The time of the oldest record in each share.
              type: object
              propertyNames: {type: string, enum: [alerts, failures, others, turns]}
              additionalProperties: {$ref: "#/components/schemas/Time"}
            damaged: {type: integer, format: int64, minimum: 1, description: The blocks and files that were found damaged.}
            failure: {type: string, description: Only while it cannot be written.}
        flags:
          type: object
          description: Those that were given or have a default. URLs have no user and password.
          additionalProperties: {type: string}
    StreamEvent:
      description: The fields of one server-sent event. `data` is JSON.
      type: object
      additionalProperties: false
      required: [event, data]
      properties:
        event: {type: string, enum: [alerts, silences, status, notifications, heartbeat]}
        data:
          type: object
          additionalProperties: false
          minProperties: 1
          maxProperties: 1
          properties:
            revision: {type: string}
            now: {$ref: "#/components/schemas/Time", description: Only in a heartbeat.}
