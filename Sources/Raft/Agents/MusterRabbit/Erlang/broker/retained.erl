%%% The plugin for MQTT keeps a retained message only on the broker that has received it, in one table
%%% for each virtual host.

%% The virtual hosts with retained messages on this broker.
retaining_hosts() ->
  case whereis(rabbit_mqtt_retainer_sup) of
    undefined -> [];
    _ ->
      Filled = filled_tables(application:get_env(rabbitmq_mqtt, retained_message_store, undefined)),
      [VHost || VHost <- rabbit_vhost:list_names(),
        lists:member(rabbit_mqtt_util:vhost_name_to_table_name(VHost), Filled)]
  end.

%% A table that is too busy to answer counts as filled.
filled_tables(rabbit_mqtt_retained_msg_store_dets) ->
  Tables = [Table || Table <- dets:all(), is_atom(Table),
    lists:prefix("rabbit_mqtt_retained_", atom_to_list(Table))],
  Count = fun(Table) -> within(3000, busy, fun() -> dets:info(Table, size) end) end,
  [Table || {Table, Size} <- lists:zip(Tables, each(Count, Tables)), Size =/= 0, Size =/= undefined];
filled_tables(rabbit_mqtt_retained_msg_store_ets) ->
  [ets:info(Table, name) || Table <- ets:all(), ets:info(Table, size) =/= 0];
filled_tables(_) -> [].
