# Every topic of Muster with its keys, messages and settings. `muster schemas FOLDER` writes this file.
asyncapi: "3.0.0"
info:
  title: Muster
  version: "1.0.0"
  description: "Muster keeps the membership of clustered, sharded, Raft-replicated services right, and can always say why it did what it did. A record is a CloudEvents 1.0 message in Kafka's binary mode: attributes are headers, the data is the value, JSON. Inputs are read in structured mode too (content type application/cloudevents+json). All topics have the same number of partitions; a cluster belongs in partition murmur2(id) & 0x7fffffff mod n of each. Records of clients whose partitioner puts them elsewhere are read as well; only heartbeats must lie in their cluster's partition."
  license:
    name: Apache-2.0
defaultContentType: application/json
channels:
  events:
    address: "{prefix}.events"
    title: events
    description: "What nodes, agents and services say happened. Written by nodes, agents and services."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      nodeUp:
        "$ref": "#/components/messages/nodeUp"
      nodeGroups:
        "$ref": "#/components/messages/nodeGroups"
      nodeStopping:
        "$ref": "#/components/messages/nodeStopping"
      nodeReportedDown:
        "$ref": "#/components/messages/nodeReportedDown"
      nodeReportedUp:
        "$ref": "#/components/messages/nodeReportedUp"
      nodeLeaving:
        "$ref": "#/components/messages/nodeLeaving"
      groupObserved:
        "$ref": "#/components/messages/groupObserved"
      groupDeleted:
        "$ref": "#/components/messages/groupDeleted"
      syncStarted:
        "$ref": "#/components/messages/syncStarted"
      synced:
        "$ref": "#/components/messages/synced"
      syncFailed:
        "$ref": "#/components/messages/syncFailed"
      commandSucceeded:
        "$ref": "#/components/messages/commandSucceeded"
      commandFailed:
        "$ref": "#/components/messages/commandFailed"
      commandOutcomeUnknown:
        "$ref": "#/components/messages/commandOutcomeUnknown"
      nodeDown:
        "$ref": "#/components/messages/nodeDown"
      nodeReady:
        "$ref": "#/components/messages/nodeReady"
      nodeUnready:
        "$ref": "#/components/messages/nodeUnready"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - delete
          retention.ms: 7776000000
        bindingVersion: "0.5.0"
  heartbeats:
    address: "{prefix}.heartbeats"
    title: heartbeats
    description: "Signs of life and observations that change nothing: soft evidence. Written by nodes and agents. Managers add probes."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      groupObserved:
        "$ref": "#/components/messages/groupObserved"
      heartbeat:
        "$ref": "#/components/messages/heartbeat"
      probe:
        "$ref": "#/components/messages/probe"
      forwarded:
        "$ref": "#/components/messages/forwarded"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - delete
          retention.ms: 3600000
        bindingVersion: "0.5.0"
  requests:
    address: "{prefix}.requests"
    title: requests
    description: "What operators ask for. Written by operators and programs on their behalf."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      configureRequested:
        "$ref": "#/components/messages/configureRequested"
      addRequested:
        "$ref": "#/components/messages/addRequested"
      removeRequested:
        "$ref": "#/components/messages/removeRequested"
      promoteRequested:
        "$ref": "#/components/messages/promoteRequested"
      demoteRequested:
        "$ref": "#/components/messages/demoteRequested"
      transferRequested:
        "$ref": "#/components/messages/transferRequested"
      replaceRequested:
        "$ref": "#/components/messages/replaceRequested"
      cancelRequested:
        "$ref": "#/components/messages/cancelRequested"
      extendRequested:
        "$ref": "#/components/messages/extendRequested"
      holdRequested:
        "$ref": "#/components/messages/holdRequested"
      releaseRequested:
        "$ref": "#/components/messages/releaseRequested"
      pauseRequested:
        "$ref": "#/components/messages/pauseRequested"
      resumeRequested:
        "$ref": "#/components/messages/resumeRequested"
      retryRequested:
        "$ref": "#/components/messages/retryRequested"
      approveRequested:
        "$ref": "#/components/messages/approveRequested"
      adoptRequested:
        "$ref": "#/components/messages/adoptRequested"
      forgetRequested:
        "$ref": "#/components/messages/forgetRequested"
      drainRequested:
        "$ref": "#/components/messages/drainRequested"
      moveRequested:
        "$ref": "#/components/messages/moveRequested"
      placeRequested:
        "$ref": "#/components/messages/placeRequested"
      cancelMoveRequested:
        "$ref": "#/components/messages/cancelMoveRequested"
      permitRequested:
        "$ref": "#/components/messages/permitRequested"
      finishRequested:
        "$ref": "#/components/messages/finishRequested"
      readdressRequested:
        "$ref": "#/components/messages/readdressRequested"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - delete
          retention.ms: 7776000000
        bindingVersion: "0.5.0"
  journal:
    address: "{prefix}.journal"
    title: journal
    description: "The only truth: one record a decision, chained by hash; the first record of each partition is the header. Never deleted. Written by managers."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      journal:
        "$ref": "#/components/messages/journal"
      decision:
        "$ref": "#/components/messages/decision"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - delete
          retention.ms: -1
        bindingVersion: "0.5.0"
  commands:
    address: "{prefix}.commands"
    title: commands
    description: "What agents are to do. Written by managers."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      prepareNode:
        "$ref": "#/components/messages/prepareNode"
      syncGroup:
        "$ref": "#/components/messages/syncGroup"
      startMember:
        "$ref": "#/components/messages/startMember"
      stopMember:
        "$ref": "#/components/messages/stopMember"
      addMember:
        "$ref": "#/components/messages/addMember"
      promoteMember:
        "$ref": "#/components/messages/promoteMember"
      demoteMember:
        "$ref": "#/components/messages/demoteMember"
      removeMember:
        "$ref": "#/components/messages/removeMember"
      transferLeadership:
        "$ref": "#/components/messages/transferLeadership"
      observeGroup:
        "$ref": "#/components/messages/observeGroup"
      updateAddress:
        "$ref": "#/components/messages/updateAddress"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - delete
          retention.ms: 604800000
        bindingVersion: "0.5.0"
  members:
    address: "{prefix}.members"
    title: members
    description: "The members view: one record a node. Written by managers."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      member:
        "$ref": "#/components/messages/member"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - compact
        bindingVersion: "0.5.0"
  snapshots:
    address: "{prefix}.snapshots"
    title: snapshots
    description: "States and positions to start from; losing one costs time, never truth. Written by managers."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      snapshot:
        "$ref": "#/components/messages/snapshot"
      checkpoint:
        "$ref": "#/components/messages/checkpoint"
      manager:
        "$ref": "#/components/messages/manager"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - compact
        bindingVersion: "0.5.0"
  quarantine:
    address: "{prefix}.quarantine"
    title: quarantine
    description: "Inputs that cannot be read, with their bytes and what is wrong. Written by managers."
    parameters:
      prefix:
        "$ref": "#/components/parameters/prefix"
    messages:
      quarantined:
        "$ref": "#/components/messages/quarantined"
    bindings:
      kafka:
        topicConfiguration:
          cleanup.policy:
          - delete
          retention.ms: 7776000000
        bindingVersion: "0.5.0"
operations:
  receiveEvents:
    action: receive
    channel:
      "$ref": "#/channels/events"
    summary: "The manager reads events."
  receiveHeartbeats:
    action: receive
    channel:
      "$ref": "#/channels/heartbeats"
    summary: "The manager reads heartbeats."
  receiveRequests:
    action: receive
    channel:
      "$ref": "#/channels/requests"
    summary: "The manager reads requests."
  sendJournal:
    action: send
    channel:
      "$ref": "#/channels/journal"
    summary: "The manager writes journal."
  sendCommands:
    action: send
    channel:
      "$ref": "#/channels/commands"
    summary: "The manager writes commands."
  sendMembers:
    action: send
    channel:
      "$ref": "#/channels/members"
    summary: "The manager writes members."
  sendSnapshots:
    action: send
    channel:
      "$ref": "#/channels/snapshots"
    summary: "The manager writes snapshots."
  sendQuarantine:
    action: send
    channel:
      "$ref": "#/channels/quarantine"
    summary: "The manager writes quarantine."
  receiveJournal:
    action: receive
    channel:
      "$ref": "#/channels/journal"
    summary: "The manager reads back what it and others wrote; only what was read has happened."
  sendHeartbeats:
    action: send
    channel:
      "$ref": "#/channels/heartbeats"
    summary: "The manager writes probes, to prove that the log works, and forwards inputs to other managers."
components:
  parameters:
    prefix:
      default: muster
      description: "The installation's prefix; several installations may share a broker."
  messageTraits:
    clusterKey:
      bindings:
        kafka:
          key:
            type: string
            description: "The cluster's id, or m/probe for a probe. Nothing in keys is trusted: the data names the cluster."
          bindingVersion: "0.5.0"
    nodeKey:
      bindings:
        kafka:
          key:
            type: string
            description: "CLUSTER/NODE; names hold no slash."
          bindingVersion: "0.5.0"
    snapshotKey:
      bindings:
        kafka:
          key:
            type: string
            description: "c/CLUSTER for a snapshot, p/N for a checkpoint."
          bindingVersion: "0.5.0"
    inputKey:
      bindings:
        kafka:
          key:
            type: string
            description: "The input's own key."
          bindingVersion: "0.5.0"
    cloudEvent:
      contentType: application/json
      headers:
        type: object
        required:
        - ce_specversion
        - ce_id
        - ce_source
        - ce_type
        - content-type
        properties:
          ce_specversion:
            const: "1.0"
          ce_id:
            type: string
            minLength: 1
            description: "Unique among the events of the source."
          ce_source:
            type: string
            format: uri-reference
            minLength: 1
            description: "Who says it."
          ce_type:
            type: string
            minLength: 1
            description: "The message's name."
          ce_time:
            type: string
            format: date-time
            minLength: 1
            description: "When it happened by the publisher's clock. Nothing is decided by it."
          ce_subject:
            type: string
            minLength: 1
            description: "CLUSTER or CLUSTER/NODE, for people."
          ce_correlationid:
            type: string
            minLength: 1
            description: "What belongs together; of whatever follows from an input, its correlation or its id."
          ce_causationid:
            type: string
            minLength: 1
            description: "The id of the event that this one follows from."
          ce_traceparent:
            type: string
            minLength: 1
            description: "W3C trace context, passed through."
          ce_tracestate:
            type: string
            minLength: 1
            description: "W3C trace context, passed through."
          ce_authenticated:
            type: string
            minLength: 1
            description: "Whose credential the server of the log has checked."
          content-type:
            const: application/json
  messages:
    nodeUp:
      name: muster.nodeUp.v1
      title: nodeUp
      summary: "A process of a node has started."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeUp.v1.json"
    nodeGroups:
      name: muster.nodeGroups.v1
      title: nodeGroups
      summary: "Groups of a node that do not fit into its nodeUp message."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeGroups.v1.json"
    nodeStopping:
      name: muster.nodeStopping.v1
      title: nodeStopping
      summary: "The node stops and will return."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeStopping.v1.json"
    nodeReportedDown:
      name: muster.nodeReportedDown.v1
      title: nodeReportedDown
      summary: "An observer reports that a node is down."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeReportedDown.v1.json"
    nodeReportedUp:
      name: muster.nodeReportedUp.v1
      title: nodeReportedUp
      summary: "An observer reports that a node is up."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeReportedUp.v1.json"
    nodeLeaving:
      name: muster.nodeLeaving.v1
      title: nodeLeaving
      summary: "The node asks to leave the cluster."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeLeaving.v1.json"
    groupObserved:
      name: muster.groupObserved.v1
      title: groupObserved
      summary: "An agent's report about the groups of its node."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.groupObserved.v1.json"
    groupDeleted:
      name: muster.groupDeleted.v1
      title: groupDeleted
      summary: "A group and its data are deleted."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.groupDeleted.v1.json"
    syncStarted:
      name: muster.syncStarted.v1
      title: syncStarted
      summary: "The copy of a group has started."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.syncStarted.v1.json"
    synced:
      name: muster.synced.v1
      title: synced
      summary: "The node has the data of a group."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.synced.v1.json"
    syncFailed:
      name: muster.syncFailed.v1
      title: syncFailed
      summary: "The copy of a group has failed."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.syncFailed.v1.json"
    commandSucceeded:
      name: muster.commandSucceeded.v1
      title: commandSucceeded
      summary: "An agent carried out a command, or found that nothing was to be done."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.commandSucceeded.v1.json"
    commandFailed:
      name: muster.commandFailed.v1
      title: commandFailed
      summary: "A command had no effect."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.commandFailed.v1.json"
    commandOutcomeUnknown:
      name: muster.commandOutcomeUnknown.v1
      title: commandOutcomeUnknown
      summary: "An agent started a command and does not know its outcome."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.commandOutcomeUnknown.v1.json"
    nodeDown:
      name: muster.nodeDown.v1
      title: nodeDown
      summary: "The node is down, as it says itself or whoever watches it."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeDown.v1.json"
    nodeReady:
      name: muster.nodeReady.v1
      title: nodeReady
      summary: "The node is ready for traffic again."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeReady.v1.json"
    nodeUnready:
      name: muster.nodeUnready.v1
      title: nodeUnready
      summary: "The node is up, but not ready for traffic."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.nodeUnready.v1.json"
    heartbeat:
      name: muster.heartbeat.v1
      title: heartbeat
      summary: "A node's sign of life, with the progress of its copies."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.heartbeat.v1.json"
    probe:
      name: muster.probe.v1
      title: probe
      summary: "A manager's proof that the log works."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.probe.v1.json"
    forwarded:
      name: muster.forwarded.v1
      title: forwarded
      summary: "Copies of inputs in a wrong partition, for the manager of their clusters."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.forwarded.v1.json"
    configureRequested:
      name: muster.configureRequested.v1
      title: configureRequested
      summary: "Change the cluster's policy."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.configureRequested.v1.json"
    addRequested:
      name: muster.addRequested.v1
      title: addRequested
      summary: "Add a node to the cluster's groups."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.addRequested.v1.json"
    removeRequested:
      name: muster.removeRequested.v1
      title: removeRequested
      summary: "Remove a node from all groups."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.removeRequested.v1.json"
    promoteRequested:
      name: muster.promoteRequested.v1
      title: promoteRequested
      summary: "Make a learner a voter of all its groups."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.promoteRequested.v1.json"
    demoteRequested:
      name: muster.demoteRequested.v1
      title: demoteRequested
      summary: "Make a voter a learner of all its groups."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.demoteRequested.v1.json"
    transferRequested:
      name: muster.transferRequested.v1
      title: transferRequested
      summary: "Transfer a group's leadership to a voter."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.transferRequested.v1.json"
    replaceRequested:
      name: muster.replaceRequested.v1
      title: replaceRequested
      summary: "Replace a member with another node."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.replaceRequested.v1.json"
    cancelRequested:
      name: muster.cancelRequested.v1
      title: cancelRequested
      summary: "Cancel the node's change or its pending removal."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.cancelRequested.v1.json"
    extendRequested:
      name: muster.extendRequested.v1
      title: extendRequested
      summary: "Extend the deadline of the node's removal."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.extendRequested.v1.json"
    holdRequested:
      name: muster.holdRequested.v1
      title: holdRequested
      summary: "Hold a node for maintenance: automation ignores it until the time is over."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.holdRequested.v1.json"
    releaseRequested:
      name: muster.releaseRequested.v1
      title: releaseRequested
      summary: "End a hold, a permit or the drain of a node."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.releaseRequested.v1.json"
    pauseRequested:
      name: muster.pauseRequested.v1
      title: pauseRequested
      summary: "Pause the cluster's automation: it only observes until the time is over."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.pauseRequested.v1.json"
    resumeRequested:
      name: muster.resumeRequested.v1
      title: resumeRequested
      summary: "End the pause of the cluster's automation."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.resumeRequested.v1.json"
    retryRequested:
      name: muster.retryRequested.v1
      title: retryRequested
      summary: "Continue the node's stalled change at once."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.retryRequested.v1.json"
    approveRequested:
      name: muster.approveRequested.v1
      title: approveRequested
      summary: "Carry out the request of a proposal."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.approveRequested.v1.json"
    adoptRequested:
      name: muster.adoptRequested.v1
      title: adoptRequested
      summary: "Make the observed number of voters of every group the wanted one."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.adoptRequested.v1.json"
    forgetRequested:
      name: muster.forgetRequested.v1
      title: forgetRequested
      summary: "Hide a node that is gone, or delete a cluster that was created by mistake."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.forgetRequested.v1.json"
    drainRequested:
      name: muster.drainRequested.v1
      title: drainRequested
      summary: "Move the replicas of a node to other nodes."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.drainRequested.v1.json"
    moveRequested:
      name: muster.moveRequested.v1
      title: moveRequested
      summary: "Move a group's replica to another node."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.moveRequested.v1.json"
    placeRequested:
      name: muster.placeRequested.v1
      title: placeRequested
      summary: "Start the moves that placement wants now."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.placeRequested.v1.json"
    cancelMoveRequested:
      name: muster.cancelMoveRequested.v1
      title: cancelMoveRequested
      summary: "Cancel the move of a group."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.cancelMoveRequested.v1.json"
    permitRequested:
      name: muster.permitRequested.v1
      title: permitRequested
      summary: "Allow a node to stop until the work on it is finished."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.permitRequested.v1.json"
    finishRequested:
      name: muster.finishRequested.v1
      title: finishRequested
      summary: "End one's own permit as soon as the node has been healthy for the settling time."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.finishRequested.v1.json"
    readdressRequested:
      name: muster.readdressRequested.v1
      title: readdressRequested
      summary: "Write the address at which the node's server listens to the engine's member list."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.readdressRequested.v1.json"
    journal:
      name: muster.journal.v1
      title: journal
      summary: "The header: the first record of a journal partition."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.journal.v1.json"
    decision:
      name: muster.decision.v1
      title: decision
      summary: "A record of the journal: an input and the events that follow from it."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.decision.v1.json"
    prepareNode:
      name: muster.prepareNode.v1
      title: prepareNode
      summary: "Stop the server and clear its data, unless the node is a member."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.prepareNode.v1.json"
    syncGroup:
      name: muster.syncGroup.v1
      title: syncGroup
      summary: "Copy the group's data to the node."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.syncGroup.v1.json"
    startMember:
      name: muster.startMember.v1
      title: startMember
      summary: "Start the member's server."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.startMember.v1.json"
    stopMember:
      name: muster.stopMember.v1
      title: stopMember
      summary: "Stop the member's server."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.stopMember.v1.json"
    addMember:
      name: muster.addMember.v1
      title: addMember
      summary: "Add the member to the group's configuration."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.addMember.v1.json"
    promoteMember:
      name: muster.promoteMember.v1
      title: promoteMember
      summary: "Make the learner a voter."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.promoteMember.v1.json"
    demoteMember:
      name: muster.demoteMember.v1
      title: demoteMember
      summary: "Make the voter a learner."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.demoteMember.v1.json"
    removeMember:
      name: muster.removeMember.v1
      title: removeMember
      summary: "Remove the member from the group's configuration."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.removeMember.v1.json"
    transferLeadership:
      name: muster.transferLeadership.v1
      title: transferLeadership
      summary: "Transfer the leadership to another voter."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.transferLeadership.v1.json"
    observeGroup:
      name: muster.observeGroup.v1
      title: observeGroup
      summary: "Observe the group and publish its state."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.observeGroup.v1.json"
    updateAddress:
      name: muster.updateAddress.v1
      title: updateAddress
      summary: "Write the address of the node's server to the engine's member list."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/clusterKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.updateAddress.v1.json"
    member:
      name: muster.member.v1
      title: member
      summary: "The state of a node after a decision."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/nodeKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.member.v1.json"
    snapshot:
      name: muster.snapshot.v1
      title: snapshot
      summary: "The state of a cluster at an offset of the journal."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/snapshotKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.snapshot.v1.json"
    checkpoint:
      name: muster.checkpoint.v1
      title: checkpoint
      summary: "The position from which a manager continues to read the inputs of a partition."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/snapshotKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.checkpoint.v1.json"
    manager:
      name: muster.manager.v1
      title: manager
      summary: "A running manager."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/snapshotKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.manager.v1.json"
    quarantined:
      name: muster.quarantined.v1
      title: quarantined
      summary: "An unreadable input, and what is wrong with it."
      traits:
      - "$ref": "#/components/messageTraits/cloudEvent"
      - "$ref": "#/components/messageTraits/inputKey"
      payload:
        schemaFormat: "application/schema+json;version=draft-2020-12"
        schema:
          "$ref": "./muster.quarantined.v1.json"
