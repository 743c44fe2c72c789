%%% A broker whose RabbitMQ or Mnesia has ended, while its members of quorum queues go on voting.

%% An orderly stop ends the members a moment after RabbitMQ.
own_condition() ->
  case has_orphaned_members() andalso timer:sleep(1000) =:= ok andalso has_orphaned_members() of
    true -> crashed;
    false -> condition(node())
  end.

%% `rabbitmqctl` starts Khepri's member alone for some of its commands.
has_orphaned_members() ->
  whereis(rabbit_sup) =:= undefined andalso condition(node()) =:= stopped andalso
    proplists:delete(rabbitmq_metadata, running_members()) =/= [].

%% {Name, State} of each. Ra's table does not exist while Ra is stopped.
running_members() ->
  Entries = try ets:tab2list(ra_state) catch error:badarg -> [] end,
  [{element(1, Entry), element(2, Entry)} || Entry <- Entries, is_pid(whereis(element(1, Entry)))].

%% What those members say. `SurvivingMembers` reads it. This broker may have no metadata, so the
%% records of its queues come from the working brokers.
surviving_members(_) ->
  Answers = each(fun(Node) -> within(5000, silent, fun() -> metadata_of(Node) end) end, nodes()),
  case [{Globals, Queues} || {metadata, Globals, Queues} <- Answers] of
    [{Globals, _} | _] = Copies ->
      Own = [Q || {_, Queues} <- Copies, Q <- Queues, is_quorum(Q), lists:member(node(), recorded(Q))],
      {disk(), records(Globals), [Queue || {_, Queue} <- member_sights(undisputed(Own))]};
    [] ->
      lists:all(fun(Answer) -> Answer =:= not_working end, Answers) orelse error(no_answer),
      no_working_broker
  end.

metadata_of(Node) ->
  case condition(Node) of
    working -> {metadata, globals(Node), queues(Node)};
    _ -> not_working
  end.

%% One record for each name. After a partition, two sides can have different queues of one name.
%% Nobody knows then to which of them the member belongs.
undisputed(Queues) ->
  ByName = maps:from_list([{name(Q), Q} || Q <- Queues]),
  Disputed = [name(Q) || Q <- Queues, incarnation(Q) =/= incarnation(maps:get(name(Q), ByName))],
  maps:values(maps:without(Disputed, ByName)).
