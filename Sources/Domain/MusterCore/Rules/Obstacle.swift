internal import MusterModel

/// Why a change cannot be made now, with the proofs that show it.
struct Obstacle: Error {
    let refusal: Refusal
    let proofs: [Proof]

    init(_ refusal: Refusal, _ proofs: [Proof] = []) {
        self.refusal = refusal
        self.proofs = proofs
    }
}
