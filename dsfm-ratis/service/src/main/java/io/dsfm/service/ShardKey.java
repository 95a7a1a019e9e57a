package io.dsfm.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the field of an rpc's request that selects its shard. A shard rejects a request whose key belongs to another.
 *
 * <pre>{@code
 * @ShardKey("from")
 * public TransferReply transfer(TransferRequest request, Context context) { ... }
 * }</pre>
 *
 * <p>Once one handler has this annotation, the handler of every rpc needs it. Equal values select the same shard in all
 * methods. A later version cannot give a method another key. Without a shard map, the service runs as one group that owns
 * all keys.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ShardKey {

    /** The method has no key. Every shard accepts it, and the caller must name one. */
    String NONE = "";

    /**
     * The field's name in the .proto file, or {@link #NONE}. The field must be an integer, a string or bytes. It cannot be
     * repeated, be part of a oneof, or declare a default. An absent key counts as zero or empty.
     */
    String value();
}
