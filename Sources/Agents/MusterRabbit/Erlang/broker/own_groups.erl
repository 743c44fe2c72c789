%%% The groups that RabbitMQ needs for itself: its metadata store and its stream coordinator.
%%% `OwnGroupSight` reads them.

%% A broker that is alone has nothing to agree on.
own_groups([_]) -> [];
own_groups(Brokers) ->
  Found = each(fun(Look) -> Look(Brokers) end, [fun metadata/1, fun coordinator/1]),
  [Group || {_, _, _, _, _} = Group <- Found].

metadata(Brokers) ->
  case catch rabbit_feature_flags:is_enabled(khepri_db) of
    true ->
      {metadata, Brokers, majority(Brokers), answers(rabbitmq_metadata, Brokers), false};
    _ -> mnesia_group(application:get_env(rabbit, cluster_partition_handling), Brokers)
  end.

%% Mnesia needs no majority. But with these settings, brokers pause when too few others run.
mnesia_group({ok, pause_minority}, Brokers) -> mnesia_needs(majority(Brokers), Brokers);
mnesia_group({ok, {pause_if_all_down, Listed, _}}, Brokers) ->
  mnesia_needs(1, [Node || Node <- Brokers, lists:member(Node, Listed)]);
mnesia_group(_, _) -> none.

mnesia_needs(_, []) -> none;
mnesia_needs(Needed, Members) ->
  Running = mnesia:system_info(running_db_nodes),
  {metadata, Members, Needed, [{Node, {0, Members}} || Node <- Running], false}.

%% The coordinator exists since the first stream was declared. The member that has applied the
%% most entries has the newest list of members.
coordinator(Brokers) ->
  Answers = answers(rabbit_stream_coordinator, Brokers),
  HasData = has_coordinator_data(),
  case lists:max([{-1, []} | [Answer || {_, {_, _} = Answer} <- Answers]]) of
    {_, []} when not HasData -> none;
    {_, []} -> {coordinator, Brokers, majority(Brokers), Answers, false};
    {_, Members} ->
      IsReset = not HasData andalso not has_raft_ended() andalso lists:member(node(), Members),
      {coordinator, Members, majority(Members), Answers, IsReset}
  end.

has_coordinator_data() ->
  is_binary((catch ra_directory:uid_of(coordination, rabbit_stream_coordinator))).

%% A write to a full disk can end RabbitMQ's Raft subsystem, while the broker goes on running. Its
%% data is still there, and only a restart reads it again.
has_raft_ended() ->
  try ra_directory:uid_of(coordination, rabbit_stream_coordinator) of _ -> false
  catch _:_ -> rabbit:is_booted()
  end.

majority(Members) -> length(Members) div 2 + 1.

%% What the server of a group says on each connected broker: {Applied, Members} or silent. Servers
%% that do not run are left out.
answers(Name, Brokers) ->
  Nodes = running(Brokers, none),
  Ask = fun(Node) -> within(1000, silent, fun() -> answer({Name, Node}) end) end,
  [Each || {_, Answer} = Each <- lists:zip(Nodes, each(Ask, Nodes)), Answer =/= stopped].

answer(Id) ->
  try
    {ok, Members, _} = ra:members({local, Id}, 5000),
    {ok, {{Applied, _}, _}, _} = ra:local_query(Id, fun erlang:is_list/1, 5000),
    {Applied, [Node || {_, Node} <- Members]}
  catch _:_ -> stopped
  end.

%% The coordinator keeps a broker whose data was reset as a member that never runs again. Without
%% that member, RabbitMQ adds the broker anew.
join_coordinator(_) ->
  within(5000, timeout, fun() ->
    global:trans({muster_coordinator, self()}, fun restore_majority/0, running(nodes_known(), none))
  end),
  case coordinator(nodes_known()) of
    {_, Members, _, _, IsReset} ->
      Others = [{rabbit_stream_coordinator, Node} || Node <- running(Members, node())],
      within(5000, timeout, fun() ->
        IsReset andalso ra:remove_member(Others, {rabbit_stream_coordinator, node()}),
        resize_coordinator(Others)
      end),
      ok;
    none -> ok
  end.

%% If exactly half of the members are left, they can remove nobody. Early releases then found a second
%% coordinator on the empty brokers, and one of the two loses its streams. So this broker takes its old
%% place with an empty log. That is safe for one member of an even number: any two majorities share
%% two members, and the other one has forgotten nothing.
restore_majority() ->
  {_, Members, _, Answers, true} = coordinator(nodes_known()),
  Intact = [Node || {Node, {Applied, Known}} <- Answers, Applied > 0, lists:member(Node, Members),
    lists:sort(Known) =:= lists:sort(Members)],
  Answering = [Node || {Node, _} <- Answers, lists:member(Node, Members)],
  Intact =:= Answering andalso 2 * length(Intact) =:= length(Members)
    andalso start_empty_member(hd(Intact), Members).

%% The settings differ between releases, so they are those of another member.
start_empty_member(Other, Members) ->
  OtherId = erpc:call(Other, ra_directory, uid_of, [coordination, rabbit_stream_coordinator]),
  Folder = erpc:call(Other, ra_env, server_data_dir, [coordination, OtherId]),
  {ok, #{log_init_args := Log} = Settings} = erpc:call(Other, ra_log, read_config, [Folder]),
  Id = ra:new_uid(<<"rabbit_stream_coordinator">>),
  ra:start_server(coordination, Settings#{id => {rabbit_stream_coordinator, node()}, uid => Id,
    log_init_args => Log#{uid => Id},
    initial_members => [{rabbit_stream_coordinator, Node} || Node <- Members]}).

%% Once a minute, the coordinator's leader adds a new broker and drops one that has left RabbitMQ's
%% cluster. This lets it look now. The query waits until an earlier change is committed.
resize_coordinator(Servers) ->
  {ok, _, Leader} = ra:members(Servers),
  ra:consistent_query(Leader, harmless_query(), 1500),
  ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster).
