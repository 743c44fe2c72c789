// Whoever uses these messages also uses JSON, CloudEvents and the records of the log.
@_exported public import MusterFormat
