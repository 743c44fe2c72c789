%%% If clients declare the first streams of a cluster during a partition, each side founds a stream
%%% coordinator. RabbitMQ never unites them, and each knows only its own streams.

%% {Node, Members} for each broker that runs a coordinator without any member of this broker's.
rival_coordinators() ->
  {_, Members} = answer({rabbit_stream_coordinator, node()}),
  [{Node, Known}
    || {Node, {Applied, Known}} <- answers(rabbit_stream_coordinator, nodes_known() -- Members),
    Applied > 0, lists:member(Node, Known), Known -- Members =:= Known].

%% Only one leader tells: that of the larger coordinator, unless the larger one has none.
has_second_coordinator() ->
  Look = fun() ->
    [_ | _] = Rivals = rival_coordinators(),
    {_, Members} = answer({rabbit_stream_coordinator, node()}),
    Larger = [{rabbit_stream_coordinator, Node} || {Node, Known} <- Rivals,
      {length(Known), lists:sort(Known)} > {length(Members), lists:sort(Members)}],
    not lists:member(true, confirm(Larger))
  end,
  (catch is_leader(rabbit_stream_coordinator)) =:= true andalso within(3000, false, Look) =:= true.

%% A person calls this on a member of the coordinator that stays. The others have no messages, and
%% their streams count as forgotten afterwards.
unite_coordinators() ->
  Own = {rabbit_stream_coordinator, node()},
  Unite = fun() ->
    {ok, _, _} = ra:consistent_query(Own, harmless_query(), 5000),
    [begin
      ok = ra:force_delete_server(coordination, {rabbit_stream_coordinator, Node}),
      resize_coordinator([Own]),
      Node
    end || {Node, _} <- rival_coordinators()]
  end,
  global:trans({muster_coordinator, self()}, Unite, running(nodes_known(), none), 5).
