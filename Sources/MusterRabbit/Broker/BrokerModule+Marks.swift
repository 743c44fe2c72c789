extension BrokerModule {
    /// What tells disks apart, which RabbitMQ does not do itself.
    static let marks = #"""
        %% RabbitMQ exports no parameter whose name begins with "internal".
        prefix(hidden) -> <<"internal-muster-disk ">>;
        prefix(exported) -> <<"muster-disk ">>.

        globals() ->
          [{proplists:get_value(name, P), proplists:get_value(value, P)}
            || P <- rabbit_runtime_parameters:list_global()].

        %% The parameters of a kind, each with the name of its broker.
        parameters(Kind, Globals) ->
          [{Node, Value} || {Key, Value} <- Globals,
            Node <- [string:prefix(atom_to_binary(Key, utf8), prefix(Kind))], is_binary(Node)].

        set(Kind, Node, Value) ->
          Key = binary_to_atom(<<(prefix(Kind))/binary, Node/binary>>, utf8),
          case Value of
            none -> rabbit_runtime_parameters:clear_global(Key, <<"muster">>);
            _ -> ok = rabbit_runtime_parameters:set_global(Key, Value, <<"muster">>)
          end.

        records(Globals) ->
          [{Kind, Node, Disk} || Kind <- [hidden, exported],
            {Node, Disk} <- parameters(Kind, Globals), is_binary(Disk)].

        record(Edits) -> [set(Kind, Node, Disk) || {Kind, Node, Disk} <- Edits], ok.

        disk() ->
          case catch rabbit_feature_flags:is_enabled(khepri_db) of
            true ->
              case catch ra_directory:uid_of(coordination, rabbitmq_metadata) of
                Id when is_binary(Id) -> Id;
                _ -> undefined
              end;
            _ -> marked_disk()
          end.

        %% A file with a random id, which RabbitMQ deletes with the data.
        marked_disk() ->
          File = filename:join(rabbit_mnesia:dir(), "muster-disk"),
          case file:read_file(File) of
            {ok, <<Id:32/binary>>} -> Id;
            {ok, _} -> mark_disk(File);
            {error, enoent} -> mark_disk(File);
            _ -> undefined
          end.

        mark_disk(File) ->
          Id = iolist_to_binary([io_lib:format("~2.16.0b", [Byte])
            || <<Byte>> <= crypto:strong_rand_bytes(16)]),
          case file:write_file(File, Id) of ok -> Id; _ -> undefined end.

        """#
}
