package io.dsfm.service.testkit.workflows;

import com.google.protobuf.Empty;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** An issue tracker with twenty methods. Several need the ids of two unrelated entities. */
@Service(application = "tracker", proto = TrackerProto.class, name = "Tracker")
public final class Tracker extends Workflow {

    public Tracker(State state) {
        super(state);
    }

    public User createUser(CreateUserRequest request, Context context) {
        String id = create("user", request.getName(), 0, context);
        return User.newBuilder().setId(id).setName(request.getName()).build();
    }

    public Project createProject(CreateProjectRequest request, Context context) {
        find("user", request.getOwnerId());
        String id = create("project", request.getName(), 0, context);
        return Project.newBuilder().setId(id).setName(request.getName()).build();
    }

    public Label createLabel(CreateLabelRequest request, Context context) {
        String id = create("label", request.getName(), 0, context);
        return Label.newBuilder().setId(id).setName(request.getName()).build();
    }

    public Issue createIssue(CreateIssueRequest request, Context context) {
        find("project", request.getProjectId());
        String id = create("issue", request.getTitle(), 0, context);
        return Issue.newBuilder().setId(id).setName(request.getTitle()).build();
    }

    public Comment createComment(CreateCommentRequest request, Context context) {
        find("issue", request.getIssueId());
        find("user", request.getAuthorId());
        String id = create("comment", request.getAuthorId(), 0, context);
        return Comment.newBuilder().setId(id).setName(request.getText()).build();
    }

    public User getUser(GetUserRequest request) {
        String name = find("user", request.getId()).getText();
        return User.newBuilder().setId(request.getId()).setName(name).build();
    }

    public Project getProject(GetProjectRequest request) {
        String name = find("project", request.getId()).getText();
        return Project.newBuilder().setId(request.getId()).setName(name).build();
    }

    public Label getLabel(GetLabelRequest request) {
        String name = find("label", request.getId()).getText();
        return Label.newBuilder().setId(request.getId()).setName(name).build();
    }

    public Issue getIssue(GetIssueRequest request) {
        String name = find("issue", request.getId()).getText();
        return Issue.newBuilder().setId(request.getId()).setName(name).build();
    }

    public Comment getComment(GetCommentRequest request) {
        String name = find("comment", request.getId()).getText();
        return Comment.newBuilder().setId(request.getId()).setName(name).build();
    }

    public Empty renameUser(RenameUserRequest request, Context context) {
        find("user", request.getId());
        return DONE;
    }

    public Empty transferProject(TransferProjectRequest request, Context context) {
        find("project", request.getId());
        find("user", request.getNewOwner());
        return DONE;
    }

    public Empty deleteLabel(DeleteLabelRequest request, Context context) {
        take("label", request.getId(), context);
        return DONE;
    }

    public Empty assign(AssignRequest request, Context context) {
        find("issue", request.getIssueId());
        find("user", request.getUserId());
        return DONE;
    }

    public Empty addLabel(AddLabelRequest request, Context context) {
        find("issue", request.getIssueId());
        entities.put(request.getIssueId() + "/" + request.getLabelId(), find("label", request.getLabelId()));
        return DONE;
    }

    public Empty removeLabel(RemoveLabelRequest request, Context context) {
        require(entities.delete(request.getIssueId() + "/" + request.getLabelId()));
        return DONE;
    }

    public Empty closeIssue(CloseIssueRequest request, Context context) {
        entities.put(
                request.getId(),
                find("issue", request.getId()).toBuilder()
                        .setKind("closed issue")
                        .build());
        return DONE;
    }

    public Empty reopenIssue(ReopenIssueRequest request, Context context) {
        entities.put(
                request.getId(),
                find("closed issue", request.getId()).toBuilder()
                        .setKind("issue")
                        .build());
        return DONE;
    }

    public Empty editComment(EditCommentRequest request, Context context) {
        require(find("comment", request.getId()).getText().equals(request.getAuthorId()));
        return DONE;
    }

    public Empty deleteComment(DeleteCommentRequest request, Context context) {
        take("comment", request.getId(), context);
        return DONE;
    }
}
