// The manager of both kinds of cluster is made of these parts.
@_exported public import MusterManagerCore
