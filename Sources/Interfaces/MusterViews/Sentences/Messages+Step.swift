package import MusterModel

extension Messages {
    /// What a step does.
    package static func progress(_ step: Step.Name) -> String {
        switch step {
        case .clear: "clearing the disk"
        case .seed: "copying the data"
        case .start: "starting the server"
        case .learner: "adding to the group"
        case .catchUp: "catching up"
        case .promote: "promoting to voter"
        case .transfer: "transferring the leadership"
        case .remove: "removing the member"
        case .stop: "stopping the server"
        case .demote: "demoting to learner"
        case .takeBack: "removing the new member"
        case .done: "done"
        }
    }

    /// What a step has achieved.
    package static func result(_ step: Step.Name) -> String {
        switch step {
        case .clear: "the disk is empty"
        case .seed: "the data is copied"
        case .start: "the server runs"
        // Some engines have no learners: there the step adds a voter.
        case .learner: "it is a member"
        case .demote: "it is a learner"
        case .catchUp: "it has caught up"
        case .promote: "it is a voter"
        case .transfer: "another node leads"
        case .remove: "the member is removed"
        case .stop: "the server is stopped"
        case .takeBack: "the new member is removed"
        case .done: "done"
        }
    }
}
