internal import MusterAllocator
internal import MusterModel

/// Finds the nearly full disks. Such a disk is only a notice, unless no move can help it.
struct SpaceSymptoms {
    let state: ClusterState
    let placement: Placement

    var symptoms: [Symptom] {
        placement.nearlyFullDisks.map { node, space in
            if let obstacle = ReliefChooser(placement).obstacle(toRelieving: node, in: state) {
                Symptom(
                    .diskStaysFull, .cluster(.diskStaysFull(node, space, obstacle)), nodes: [node])
            } else {
                Symptom(.diskFull, .cluster(.diskNearlyFull(node, space)), .notice, nodes: [node])
            }
        }
    }
}
