package io.dsfm.service.testkit.workflows;

import com.google.protobuf.Empty;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** Optimistic locking: every change needs the page's current etag or version, and replaces both. */
@Service(application = "pages", proto = ShopProto.class, name = "Pages")
public final class Pages extends Workflow {

    public Pages(State state) {
        super(state);
    }

    public Page create(CreatePageRequest request, Context context) {
        return page(create("page", secret(context), 0, context), request.getTitle());
    }

    public Page update(Page request, Context context) {
        require(find("page", request.getId()).getText().equals(request.getEtag()));
        return change(request.getId(), request.getTitle(), context);
    }

    public Page publish(PublishRequest request, Context context) {
        require(find("page", request.getPageId()).getNumber() == request.getExpectedVersion());
        return change(request.getPageId(), "published", context);
    }

    public Empty delete(DeletePageRequest request, Context context) {
        require(take("page", request.getId(), context).getText().equals(request.getIfMatch()));
        return DONE;
    }

    public ListPagesReply list(Empty request) {
        ListPagesReply.Builder reply = ListPagesReply.newBuilder();
        for (var row : entities.scan().limit(10)) {
            reply.addPages(page(row.key(), "listed"));
        }
        return reply.build();
    }

    private Page change(String id, String title, Context context) {
        entities.put(
                id,
                find("page", id).toBuilder()
                        .setText(secret(context))
                        .setNumber(context.sequence())
                        .build());
        return page(id, title);
    }

    private Page page(String id, String title) {
        Entity page = find("page", id);
        return Page.newBuilder()
                .setId(id)
                .setTitle(title)
                .setEtag(page.getText())
                .setVersion(page.getNumber())
                .build();
    }
}
