package import MusterModel

extension NodeOnsets: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("silence", &silence, "It is silent.")
        try field("leaving", &leaving, "It asks to leave.")
        try field("conflict", &conflict, "Two processes use its name.")
        try field("recovery", &recovery, "Its agent reports no problem any more.")
        try field("nearlyFullDisk", &nearlyFullDisk, "Its disk is nearly full.")
        try field("unplacedCopies", &unplacedCopies, "A protected group has too few copies.")
        try field("laggingCopies", &laggingCopies, "A copy is not up to date.")
        try field("unprovedCopies", &unprovedCopies, "Copies have a weaker proof.")
        try field(
            "missingEngineMember", &missingEngineMember, "A group of the engine misses a member.")
        try field(
            "smallEngineGroup", &smallEngineGroup, "A group of the engine can spare no member.")
    }
}
