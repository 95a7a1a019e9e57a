package io.dsfm.service.testkit.workflows;

import com.google.protobuf.Empty;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** A service that keeps entities under ids that no generator could guess. An entity's kind changes along its workflow. */
public abstract class Workflow {

    static final Empty DONE = Empty.getDefaultInstance();

    final Table<String, Entity> entities;

    Workflow(State state) {
        entities = state.table("entities", Keys.STRING, Entity.getDefaultInstance());
    }

    static void require(boolean condition) {
        if (!condition) {
            throw new Rejection(Code.FAILED_PRECONDITION, "not possible");
        }
    }

    static String secret(Context context) {
        return String.valueOf(context.random().nextLong() >>> 1);
    }

    /** Returns the new id, which is a decimal {@code long}. */
    String create(String kind, String text, long number, Context context) {
        String id = secret(context);
        entities.put(
                id,
                Entity.newBuilder()
                        .setKind(kind)
                        .setOwner(context.caller())
                        .setText(text)
                        .setNumber(number)
                        .build());
        return id;
    }

    Entity find(String kind, String id) {
        Entity entity = entities.get(id);
        if (entity == null || !entity.getKind().equals(kind)) {
            throw new Rejection(Code.NOT_FOUND, "no such " + kind);
        }
        return entity;
    }

    /** Removes an entity, which only its creator may do. */
    Entity take(String kind, String id, Context context) {
        Entity entity = find(kind, id);
        require(entity.getOwner().equals(context.caller()));
        entities.delete(id);
        return entity;
    }
}
