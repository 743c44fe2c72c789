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

%% Lets working brokers lead what this one leads, and returns how many groups it still leads.
%% A permit needs the report of each leader, and this broker cannot be observed.
hand_over() ->
  Working = answering(nodes()),
  each(fun(Name) -> hand_over(Name, Working) end, led_members()),
  timer:sleep(1000),
  {still_leading, length(led_members())}.

led_members() -> [Name || {Name, leader} <- running_members()].

%% Only a voter with the whole log can win the election.
hand_over(Name, Working) ->
  [#{cluster := Members}] = look([{Name, node()}]),
  {_, Successor} = lists:max([{Index, Id}
    || {{_, Node} = Id, #{match_index := Index} = Member} <- maps:to_list(Members),
    lists:member(Node, Working),
    maps:get(membership, maps:get(voter_status, Member, #{}), voter) =:= voter]),
  ra:transfer_leadership({Name, node()}, Successor).
