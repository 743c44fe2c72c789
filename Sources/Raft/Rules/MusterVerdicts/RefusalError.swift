package import MusterModel

/// Why a change cannot be made now, with the proofs that show it.
package struct RefusalError: Error {
    package let refusal: Refusal
    package let proofs: [Proof]

    package init(_ refusal: Refusal, _ proofs: [Proof] = []) {
        self.refusal = refusal
        self.proofs = proofs
    }
}
