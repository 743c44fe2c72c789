// Whoever uses the model of Raft clusters also uses the values that it is made of.
@_exported public import MusterValues
