%%% Sides of a partition that Mnesia no longer tells apart.
%%%
%%% A broker that starts while it reaches two sides copies the tables of one, and links both. All
%%% later changes then go everywhere, but the differences from the partition stay. So the next
%%% restart can still delete queues.

%% A cheap sign of that, for each observation. A declaration gives it too, for a moment.
has_other_queue_count() ->
  not has_khepri() andalso begin
    Counts = answers_of(mnesia:system_info(running_db_nodes), ets, info,
      [rabbit_durable_queue, size], fun erlang:is_integer/1),
    length(lists:usort([Count || {_, Count} <- Counts])) > 1
  end.

%% The pairs of these brokers that have different metadata, each in both orders.
diverged(Nodes) -> lists:usort(mutual_partitions(Nodes) ++ lasting_differences(Nodes)).

%% A broker forgets its partitions at a restart. The other side may list it for much longer.
mutual_partitions(Nodes) ->
  Lists = answers_of(Nodes, rabbit_node_monitor, partitions, [], fun erlang:is_list/1),
  Pairs = [{Node, Other} || {Node, Others} <- Lists, Other <- Others],
  [{Node, Other} || {Node, Other} <- Pairs, lists:member({Other, Node}, Pairs)].

%% A queue that is just being declared or deleted does not differ twice.
lasting_differences(Nodes) ->
  case differences(Nodes) of
    [] -> [];
    Earlier ->
      timer:sleep(1000),
      Lasting = ordsets:intersection(Earlier, differences(Nodes)),
      lists:append([[{Node, Other}, {Other, Node}] || {Node, Other, _} <- Lasting])
  end.

%% {Node, Other, Queue} for each queue that Node has and Other lacks. It fails if one does not answer.
differences(Nodes) ->
  Tables = [{Node, lists:usort([identity_of(Q) || Q <- maps:values(Queues)])}
    || {Node, Queues} <- lists:zip(Nodes, each(fun durable_queues_on/1, Nodes))],
  lists:sort([{Node, Other, Queue} || {Node, Own} <- Tables, {Other, Theirs} <- Tables,
    Queue <- ordsets:subtract(Own, Theirs)]).

%% Both sides may have declared a queue with one name.
identity_of(Q) ->
  case {kind_of(Q), amqqueue:get_pid(Q)} of
    {durable, Pid} when is_pid(Pid) -> {name(Q), node(Pid)};
    {stream, _} -> {name(Q), maps:get(name, amqqueue:get_type_state(Q), none)};
    {quorum, _} -> {name(Q), lists:sort(recorded(Q))};
    _ -> {name(Q), none}
  end.
