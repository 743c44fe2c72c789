%%% `sizes`: the bytes in the folder of each member on this broker. The newest entries are still in the
%%% log that all queues share, and do not count.

sizes(_) ->
  [{name(Q), Bytes} || Q <- queues(), is_quorum(Q), lists:member(node(), recorded(Q)),
    Bytes <- [catch size_of(server(Q))], is_integer(Bytes)].

size_of(Server) ->
  Folder = ra_env:server_data_dir(quorum_queues, ra_directory:uid_of(quorum_queues, Server)),
  filelib:fold_files(Folder, "", true, fun(File, Sum) -> Sum + filelib:file_size(File) end, 0).
