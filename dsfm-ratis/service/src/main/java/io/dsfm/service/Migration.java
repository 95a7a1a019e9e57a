package io.dsfm.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method that converts another version's state. New fields, tables, indexes and rpcs need no migration. Use one
 * to move rows to a table with another name, key type or row type:
 *
 * <pre>{@code
 * @Migration
 * public void migrate(int fromVersion, MigrationContext context) {
 *     if (fromVersion < 2) {
 *         for (var row : context.table("accounts", Keys.LONG, Account.getDefaultInstance()).scan()) {
 *             accountsByCode.put("A" + row.key(), row.value());
 *         }
 *         context.drop("accounts");
 *     }
 * }
 * }</pre>
 *
 * <p>The {@link MigrationContext} is optional. The method runs when this version takes over from any other, earlier or
 * later, but not when a new group starts. Results wait until it returns. It must be deterministic, and also runs in
 * shadows and trial runs. If it throws, this version refuses the state, which stays unchanged.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Migration {}
