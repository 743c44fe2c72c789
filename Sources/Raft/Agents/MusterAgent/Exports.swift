// Whoever runs an agent also uses the files of its node.
@_exported public import MusterDisk
