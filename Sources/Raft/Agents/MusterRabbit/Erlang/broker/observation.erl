%%% `observe`: the broker, and all quorum queues with a member on it. Other brokers are not asked
%%% about their queues, because a frozen one would delay every answer.

-export([observe/1, started/1, names/1, record/1, claim/1, change/1, release/1, held/1,
  forget/1, join/1, join_coordinator/1, check/1, sizes/1, witnesses/1, last_copies/1, give_up/1,
  make_up/1, has_start_blocker/1, stranded/1, empty_queues/1, admits/1, locked_out/1,
  split/1, module/1, surviving_members/1, can_shrink_coordinator/1]).
%% The advice of `muster status` names these.
-export([finish_declarations/0, shrink_coordinator/1, restore_streams/0, dismiss/1,
  unite_coordinators/0]).

%% The agent waits for Limit milliseconds. If this went on, the observations of a busy broker would
%% pile up, and none would end in time.
observe(Limit) ->
  {ok, End} = timer:kill_after(Limit + 1000),
  Sight = case own_condition() of
    working -> sight();
    Other -> Other
  end,
  timer:cancel(End),
  Sight.

%% Only a working broker may be asked about its cluster. A full disk can end Mnesia while RabbitMQ goes
%% on, and Mnesia then names all brokers that it reaches as if they shared its metadata.
condition(Node) ->
  case erpc:call(Node, rabbit, is_booted, []) of
    true -> case has_metadata_store(Node) of true -> working; false -> without_mnesia end;
    false -> case erpc:call(Node, rabbit, is_booting, []) of true -> booting; false -> stopped end
  end.

%% A broker stops Mnesia while it moves its metadata to Khepri.
has_metadata_store(Node) ->
  (catch erpc:call(Node, mnesia, system_info, [is_running])) =:= yes orelse
    erpc:call(Node, rabbit_feature_flags, is_enabled, [khepri_db, non_blocking]) =/= false.

%% The records of disks say on which disks the members are only if they were valid all the time.
sight() ->
  mark_queues(),
  Globals = globals(),
  Sight = sight(Globals),
  case lists:sort(records(globals())) =:= lists:sort(records(Globals)) of
    true -> Sight;
    false -> sight()
  end.

sight(Globals) ->
  All = queues(),
  Seen = member_sights([Q || Q <- All, is_quorum(Q)]),
  {application:get_env(rabbit, quorum_membership_reconciliation_enabled) =:= {ok, true},
    has_learners(), disk(), proplists:get_value(internal_cluster_id, Globals), nodes_known(),
    nodes(), partitions(), records(Globals), alarms() ++ defects(All),
    [Queue || {Q, Queue} <- Seen, is_current(Q) orelse incarnation(Q) =:= undefined],
    is_in_maintenance(node()), stream_sights(All), [classic(Q) || Q <- classic_queues(All)],
    own_groups(nodes_known()), retaining_hosts(), software()}.

%% {Record, Sight} for each of these quorum queues that has a member here.
member_sights(Queues) ->
  Queues =/= [] andalso check_release(),
  Owners = owners(node(), Queues),
  Here = lists:append([here(Q, server(Q)) || Q <- Queues, not is_taken(Q, Owners)]),
  Led = [{Name, node()} || {_, {Name, leader, _}} <- Here],
  Sure = confirm(Led),
  Led =/= [] andalso timer:sleep(50),
  Views = maps:from_list([{Name, view(Id, State, Confirmed)}
    || {{Name, _} = Id, Confirmed, State} <- lists:zip3(Led, Sure, look(Led))]),
  [{Q, queue(Q, Entry, maps:get(Name, Views, none))} || {Q, {Name, _, _} = Entry} <- Here].

%% Without these functions, a queue would only seem to have no majority, or to refuse each change.
check_release() ->
  Needed = [{ra, consistent_query, [3]}, {ra, members, [2]}, {rabbit_amqqueue, update, [2]},
    {rabbit_quorum_queue, add_member, [5, 4]}, {rabbit_quorum_queue, delete_member, [3]},
    {rabbit_quorum_queue, transfer_leadership, [2]}],
  [error({lacks, Module, Function, hd(Arities)}) || {Module, Function, Arities} <- Needed,
    not lists:any(fun(Arity) -> has(Module, Function, Arity) end, Arities)].

%% Between `rabbitmq-upgrade drain` and `revive`.
is_in_maintenance(Node) ->
  (catch rabbit_maintenance:is_being_drained_local_read(Node)) =:= true.

%% Differs after each start, also after `stop_app` and `start_app`.
started(_) ->
  erlang:phash2({os:getpid(), erlang:system_info(creation), whereis(rabbit_sup)}, 1 bsl 32).

names(Which) -> [name(Q) || Q <- queues(), is_quorum(Q), Which =/= led orelse leads(Q)].

%% The brokers that answer, and the quorum queues that any of them knows. The smaller side of a
%% partition has missed the deletions of a majority, so it counts only for the queues that it leads.
witnesses(_) ->
  Connected = running(nodes_known(), none),
  Side = Connected -- partitions(),
  Apart = case length(Side) >= majority(nodes_known()) of true -> Connected -- Side; false -> [] end,
  Ask = fun(Brokers, Which) -> answers_of(Brokers, module(), names, [Which], fun erlang:is_list/1) end,
  {Nodes, Names} = lists:unzip(Ask(Connected -- Apart, all)),
  {Nodes, lists:usort(lists:append(Names ++ [Led || {_, Led} <- Ask(Apart, led)]))}.

is_quorum(Q) -> amqqueue:get_type(Q) =:= rabbit_quorum_queue.

name(Q) -> {resource, VHost, queue, Queue} = amqqueue:get_name(Q), {VHost, Queue}.

server(Q) -> element(1, amqqueue:get_pid(Q)).

%% The name of a server joins virtual host and queue with "_", so two queues may have the same. On
%% one broker, it belongs to the queue that has a member there.
owners(Node, Queues) ->
  maps:from_list([{server(Q), name(Q)} || Q <- Queues, lists:member(Node, recorded(Q))]).

is_taken(Q, Owners) -> maps:get(server(Q), Owners, name(Q)) =/= name(Q).

%% A broker of 3.10 can hang for good if it is asked for its queues while it starts: the question and
%% the start both load the feature flags, and wait for each other.
require_booted() -> rabbit:is_booted() orelse error(not_started_completely).

queues() ->
  require_booted(),
  Listed = queues(node()),
  case has_khepri() of true -> Listed; false -> Listed ++ unlisted_queues(Listed) end.

%% With Mnesia, RabbitMQ's list is in memory, and ends when all brokers stop. A quorum queue returns
%% to it with its first member, and a stream with its next writer. Until then only the table of
%% durable queues has them.
unlisted_queues(Listed) ->
  Names = mnesia:dirty_all_keys(rabbit_durable_queue) -- [amqqueue:get_name(Q) || Q <- Listed],
  [Q || Name <- Names, Q <- mnesia:dirty_read(rabbit_durable_queue, Name),
    is_quorum(Q) orelse is_stream(Q)].

queues(Node) ->
  case call_on(Node, code, ensure_loaded, [rabbit_db_queue]) of
    {module, _} -> call_on(Node, rabbit_db_queue, get_all, []);
    _ -> call_on(Node, rabbit_amqqueue, list, [])
  end.

nodes_known() ->
  case is_new() of
    true -> rabbit_db_cluster:members();
    false -> rabbit_mnesia:cluster_nodes(all)
  end.

%% RabbitMQ 3.13 and later.
is_new() -> code:ensure_loaded(rabbit_db_cluster) =:= {module, rabbit_db_cluster}.

has_learners() ->
  has(rabbit_quorum_queue, add_member, 5) andalso
    (catch rabbit_feature_flags:is_enabled(quorum_queue_non_voters)) =:= true.

%% The brokers that have another copy of the metadata since a partition of the network.
partitions() -> case catch rabbit_node_monitor:partitions() of {'EXIT', _} -> []; L -> L end.

alarms() ->
  [alarm(What) || {{resource_limit, What, _}, _} <- rabbit_alarm:get_local_alarms(2000)].

%% The resource, its measured bytes and its limit.
alarm(disk) ->
  {disk, bytes(fun rabbit_disk_monitor:get_disk_free/0),
    bytes(fun rabbit_disk_monitor:get_disk_free_limit/0)};
alarm(memory) ->
  {memory, bytes(fun vm_memory_monitor:get_process_memory/0),
    bytes(fun vm_memory_monitor:get_memory_limit/0)};
alarm(Other) -> {iolist_to_binary(io_lib:format("~w", [Other])), undefined, undefined}.

bytes(Measure) ->
  case within(500, late, Measure) of
    Bytes when is_integer(Bytes), Bytes >= 0, Bytes < 1 bsl 62 -> Bytes;
    _ -> undefined
  end.

%% What RabbitMQ has no alarm for. `BrokerSight.Defect` has these words.
defects(All) ->
  [start_blocker || blocks_starts(All)] ++ [raft_ended || has_raft_ended()] ++
    [forgotten_stream || has_forgotten_stream(All)] ++
    [second_coordinator || has_second_coordinator()] ++
    [other_queue_count || has_other_queue_count()] ++
    [autoheal || heals_by_restarts()] ++
    [member_without_files || lists:any(fun lacks_files/1, All)] ++
    [virtual_host_down || has_stopped_virtual_host()] ++
    [listeners_suspended || has_suspended_listener()].

has_suspended_listener() ->
  (catch lists:any(fun(#{status := Status}) -> Status =:= suspended end, listeners(node()))) =:= true.

%% RabbitMQ gives a virtual host up on a broker if its message store fails again and again.
has_stopped_virtual_host() ->
  (catch lists:all(fun rabbit_vhost_sup_sup:is_vhost_alive/1, rabbit_vhost:list_names())) =:= false.

%% After a crash, Ra's list of members can name a folder that does not exist. Such a member fails
%% at every start of the broker.
lacks_files(Q) ->
  is_quorum(Q) andalso whereis(server(Q)) =:= undefined andalso is_on(Q, node()) andalso
    case catch ra_directory:uid_of(quorum_queues, server(Q)) of
      Id when is_binary(Id) -> (catch filelib:is_dir(ra_env:server_data_dir(quorum_queues, Id))) =:= false;
      _ -> false
    end.

%% A member that was killed leaves its last state in Ra's table.
here(Q, Name) ->
  case [Each || is_pid(whereis(Name)), Each <- ets:lookup(ra_state, Name)] of
    [{_, State}] -> [{Q, {Name, State, voter}}];
    [Entry] -> [{Q, Entry}];
    [] -> [{Q, {Name, noproc, voter}} || lists:member(node(), recorded(Q))]
  end.

recorded(Q) ->
  case maps:get(nodes, amqqueue:get_type_state(Q), []) of
    Nodes when is_map(Nodes) -> maps:keys(Nodes);
    Nodes -> Nodes
  end.

queue(Q, {Name, State, Role}, View) ->
  {VHost, Queue} = name(Q),
  {Term, Applied} = case has(ra, key_metrics, 2) of
    true ->
      Seen = ra:key_metrics({Name, node()}, 1000),
      {maps:get(term, Seen, 0), maps:get(last_applied, Seen, 0)};
    false ->
      %% A member that the declaration has not started has its figures under the name of its server.
      case ets:lookup(ra_metrics, amqqueue:get_name(Q)) ++ ets:lookup(ra_metrics, Name) of
        [Seen | _] -> {element(2, Seen), element(4, Seen)};
        [] -> {0, 0}
      end
  end,
  Wanted = case View of none -> {0, false}; _ -> wanted(Q) end,
  %% A broker that missed the deletion of a queue still runs its server, under the same name.
  IsMember = lists:member(node(), recorded(Q)) orelse is_tuple(View) andalso element(6, View),
  case IsMember of
    true -> {VHost, Queue, State, Role, Term, Applied, View, Wanted, incarnation(Q)};
    false -> {VHost, Queue, State, Role, 0, Applied, none, {0, false}, undefined}
  end.

%% The number of members that the queue's policies or its declaration ask for (0: none), and
%% whether it is an upper limit. Policies that a version does not know are undefined.
wanted(Q) ->
  Policy = fun(Name) -> number((catch rabbit_policy:get(Name, Q))) end,
  Own = fun(Name) ->
    lists:max([0 | [number(N) || {Each, _, N} <- amqqueue:get_arguments(Q), Each =:= Name]])
  end,
  Target = max(Policy(<<"target-group-size">>), Own(<<"x-quorum-target-group-size">>)),
  Initial = [Own(<<"x-quorum-initial-group-size">>), Policy(<<"initial-group-size">>)],
  hd([{Target, false} || Target > 0] ++ [{N, true} || N <- Initial, N > 0] ++ [{0, false}]).

number(N) when is_integer(N), N > 0 -> min(N, 1000);
number(_) -> 0.
