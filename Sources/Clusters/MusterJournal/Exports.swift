// Whoever reads the journal of both kinds of cluster also uses its chain, and the fold of Raft clusters.
@_exported public import MusterChain
@_exported public import MusterRaftMachine
