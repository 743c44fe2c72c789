%%% `check`: asks what `rabbitmq-upgrade await_online_quorum_plus_one` asks. `BrokerCheck` reads
%%% the answer.
%%%
%%% RabbitMQ 3.10 looks at quorum queues. Later releases also look at streams and the stream
%%% coordinator, and at the metadata store if that is Khepri.

check(Limit) ->
  case own_condition() of
    working -> within(Limit, {failed, <<"it does not end in time">>}, fun check_booted/0);
    booting -> stopped;
    Other -> Other
  end.

check_booted() ->
  try
    Brokers = nodes_known(),
    Running = answering(Brokers),
    Objections = case length(Running) >= majority(Brokers) of
      true -> lasting_objections(Brokers);
      false -> []
    end,
    {Brokers, Running, own_groups(Brokers), Objections, checked_classics(), retaining_hosts()}
  catch _:Why -> {failed, unicode:characters_to_binary(io_lib:format("~0tP", [Why, 20]))}
  end.

%% A restart drops the transient messages of a durable queue, unless a mirror has them.
checked_classics() ->
  Queues = classic_queues(queues()),
  [case {classic(Q), mirrors(Q)} of
    {{durable, VHost, Name, Nodes}, []} when not IsPersistent -> {volatile, VHost, Name, Nodes};
    {Classic, _} -> Classic
  end || {Q, IsPersistent} <- lists:zip(Queues, each(fun is_persistent/1, Queues))].

%% Whether all its messages are. A queue that does not run has no numbers, and nothing to drop.
is_persistent(Q) ->
  Ask = fun() -> rabbit_amqqueue:info(Q, [messages, messages_persistent]) end,
  case within(3000, unknown, Ask) of
    [{messages, All}, {messages_persistent, Persistent}] -> All =< Persistent;
    _ -> not is_process_alive(amqqueue:get_pid(Q))
  end.

%% The brokers that run and work together with this one. A connection outlives a partition of
%% the network by a minute, so each one has to answer.
answering(Brokers) ->
  Nodes = running(Brokers, none) -- partitions(),
  Ask = fun(Node) -> within(5000, silent, fun() -> condition(Node) end) end,
  [Node || {Node, working} <- lists:zip(Nodes, each(Ask, Nodes))].

%% RabbitMQ objects to a queue that is just being declared or deleted, and its check may fail
%% because of such a stream. Under steady traffic there is always one. So it is asked once more,
%% and queues count only if they were there all the time.
lasting_objections(Brokers) ->
  Earlier = maps:from_list([{name(Q), true} || Q <- queues()]),
  case catch objections(Brokers) of
    [] -> [];
    _ ->
      timer:sleep(1000),
      lists:append([objection(Each, Earlier, Brokers) || Each <- objections(Brokers)])
  end.

%% The list for RabbitMQ's tools fails if it has a queue with letters beyond Latin-1.
objections(Brokers) ->
  case has(rabbit_upgrade_preparation, list_with_minimum_quorum_for_cli, 0) of
    true ->
      try [listed(Each) || Each <- rabbit_upgrade_preparation:list_with_minimum_quorum_for_cli()]
      catch error:badarg -> critical_queues() ++ critical_servers(Brokers)
      end;
    false -> critical_queues()
  end.

listed(#{<<"type">> := process, <<"name">> := Server}) -> {server, Server};
listed(#{<<"virtual_host">> := VHost, <<"name">> := Name}) -> {queue, {VHost, Name}}.

critical_queues() ->
  Streams = [rabbit_stream_queue || has(rabbit_stream_queue, list_with_minimum_quorum, 0)],
  [{queue, name(Q)}
    || Type <- [rabbit_quorum_queue | Streams], Q <- Type:list_with_minimum_quorum()].

%% RabbitMQ offers this part of its check only within that list.
critical_servers(Brokers) ->
  Servers = #{metadata => rabbitmq_metadata, coordinator => rabbit_stream_coordinator},
  [{server, maps:get(Kind, Servers)} || {Kind, _, Needed, Answers, _} <- own_groups(Brokers),
    is_map_key(Kind, Servers), length([Node || {Node, {_, _}} <- Answers]) =< Needed].

%% {Kind, Name, Members}, or nothing if the stop changes nothing for the group. RabbitMQ also names
%% groups whose member on this broker does not run, as after `rabbitmq-upgrade drain`.
objection({server, Server}, _, Brokers) ->
  Kinds = #{rabbitmq_metadata => metadata, rabbit_stream_coordinator => coordinator},
  [{maps:get(Server, Kinds, Server), undefined, Brokers} || is_pid(whereis(Server))];
objection({queue, {VHost, Name}}, Earlier, _) ->
  case rabbit_amqqueue:lookup({resource, VHost, queue, Name}) of
    {ok, Q} when is_map_key({VHost, Name}, Earlier) -> objection_about(Q);
    _ -> []
  end.

objection_about(Q) ->
  case amqqueue:get_type(Q) of
    rabbit_quorum_queue ->
      [{quorum, name(Q), recorded(Q)} || is_pid(whereis(server(Q))), not is_ending(Q, none)];
    rabbit_stream_queue -> [{stream, name(Q), recorded(Q)}];
    Other -> [{Other, name(Q), recorded(Q)}]
  end.
